/**
 * Ottla without an SDK: writes and reads messages with only the proto files and @grpc/proto-loader. Works the same in
 * every language for which gRPC exists. Usage: `npx tsx examples/grpc/client.ts 127.0.0.1:9093`
 */
import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';

interface Message {
  readonly partition: number;
  readonly offset: string;
  readonly value: Buffer;
}

interface Messages {
  PublishBatch(request: object, callback: (error: Error | null, response: { results: object[] }) => void): void;
  Subscribe(request: object): AsyncIterable<{ readonly messages: readonly Message[] }>;
  close(): void;
}

const protoFolder = fileURLToPath(new URL('../../proto', import.meta.url));

/** Writes some values to a topic, which is created if it is missing, and returns all values of the topic. */
export async function writeAndRead(address: string, topic: string, values: readonly string[]): Promise<string[]> {
  const definition = loadSync('ottla/v1/messages.proto', { includeDirs: [protoFolder], longs: String, keepCase: true });
  const api = grpc.loadPackageDefinition(definition) as unknown as {
    ottla: { v1: { Messages: new (address: string, credentials: grpc.ChannelCredentials) => Messages } };
  };
  const messages = new api.ottla.v1.Messages(address, grpc.credentials.createInsecure());
  try {
    const records = values.map((value, id) => ({ id, topic, value: Buffer.from(value) }));
    await new Promise<void>((resolve, reject) => {
      messages.PublishBatch({ records }, (error) => (error === null ? resolve() : reject(error)));
    });
    const read: string[] = [];
    const request = { topic, start: { earliest: {} }, stop_at_end: true };
    for await (const response of messages.Subscribe(request))
      for (const { value } of response.messages) read.push(value.toString());
    return read;
  } finally {
    messages.close();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  console.log(await writeAndRead(process.argv[2] ?? '127.0.0.1:9093', 'greetings', ['hello', 'from Node']));
