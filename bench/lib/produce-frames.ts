/** Produce requests as complete frames, and their responses. */
import {
  ApiKey,
  decodeProduceResponse,
  encodeProduceRequest,
  encodeProduceResponse,
  FrameSplitter,
  openResponse,
  startRequest,
  startResponse,
} from '@ottla/kafka-protocol';
import { benchClientId, type KafkaConnection } from './kafka-connection.ts';

/** The version in use: the last one without flexible encoding that has topic names. Kafka 4 and Ottla support it. */
const version = 8;
const timeoutMs = 30_000;

/** A Produce request of one batch for each of the partitions. */
export function produceFrame(topic: string, partitions: readonly number[], acks: number, batch: Uint8Array): Buffer {
  const writer = startRequest({
    requestApiKey: ApiKey.Produce,
    requestApiVersion: version,
    correlationId: 7,
    clientId: benchClientId,
  });
  const partitionData = partitions.map((index) => ({ index, records: batch }));
  encodeProduceRequest(writer, { acks, timeoutMs, topicData: [{ name: topic, partitionData }] }, version);
  return Buffer.concat(writer.finishFrame());
}

/** The response of a server without a log to any of them. */
export function produceResponseFrame(topic: string): Buffer {
  const writer = startResponse({ key: ApiKey.Produce, version, correlationId: 7 });
  const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 0 }];
  encodeProduceResponse(writer, { responses: [{ name: topic, partitionResponses }] }, version);
  return Buffer.concat(writer.finishFrame());
}

/** The first error code in the response to a `produceFrame`. `frame` has no size field. */
export function produceErrorIn(frame: Uint8Array): number {
  const response = decodeProduceResponse(openResponse(frame, ApiKey.Produce, version).body, version);
  const partitions = response.responses[0]?.partitionResponses ?? [];
  return (partitions.find(({ errorCode }) => errorCode !== 0) ?? partitions[0])?.errorCode ?? -1;
}

/** Sends a `produceFrame`, and rejects if its response has an error. */
export async function sendProduce(connection: KafkaConnection, frame: Buffer): Promise<void> {
  const splitter = new FrameSplitter(1024 * 1024);
  const errorCode = await new Promise<number>((resolve, reject) => {
    connection.onFailure(reject);
    connection.take = (bytes) => {
      for (const response of splitter.push(Buffer.from(bytes))) resolve(produceErrorIn(response));
    };
    connection.socket.write(frame);
  });
  if (errorCode !== 0) throw new Error(`a write failed with error ${errorCode}`);
}
