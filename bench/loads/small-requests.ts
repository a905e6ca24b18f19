/**
 * Produce requests with one record each, at the least cost for the client. It sends many prepared requests with one write, and only
 * counts the bytes of the responses. So the caller must check that the topic has the records.
 */
import { KafkaConnection } from '../lib/kafka-connection.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { produceFrame, produceResponseFrame } from '../lib/produce-frames.ts';
import { serve } from '../lib/serve.ts';
import type { LoadOutcome } from './load.ts';

export interface SmallRequestsLoad {
  readonly topic: string;
  /** Each has a connection to the port of its leader. */
  readonly partitions: readonly { readonly partition: number; readonly port: number }[];
  readonly recordBytes: number;
  readonly seconds: number;
}

/** Two such writes are in flight on a connection, which is what a broker reads ahead. */
const requestsPerWrite = 50;

serve(async (load: SmallRequestsLoad): Promise<LoadOutcome> => {
  const batch = prepareBatch(2 * load.recordBytes, load.recordBytes);
  const startedMs = performance.now();
  const counts = load.partitions.map(async ({ partition, port }) => {
    const request = produceFrame(load.topic, [partition], -1, batch.bytes);
    const connection = await KafkaConnection.open(port);
    const endMs = startedMs + load.seconds * 1000;
    return send(connection, request, produceResponseFrame(load.topic).length, endMs).finally(() => connection.close());
  });
  const requests = (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
  const seconds = (performance.now() - startedMs) / 1000;
  return { requests, records: requests * batch.records, bytes: requests * batch.bytes.length, seconds };
});

/** Resolves with the number of requests when all have a response. */
function send(connection: KafkaConnection, request: Buffer, responseBytes: number, endMs: number): Promise<number> {
  const requests = Buffer.concat(Array.from({ length: requestsPerWrite }, () => request));
  let sent = 0;
  let receivedBytes = 0;
  return new Promise((resolve, reject) => {
    connection.onFailure(reject);
    connection.take = ({ length }) => {
      receivedBytes += length;
      const responded = receivedBytes / responseBytes;
      for (; sent - responded <= requestsPerWrite && performance.now() < endMs; sent += requestsPerWrite)
        connection.socket.write(requests);
      if (responded >= sent) resolve(sent);
    };
    connection.take(Buffer.alloc(0));
  });
}
