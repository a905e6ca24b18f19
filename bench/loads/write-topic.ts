/**
 * Four writers that cost almost nothing. Each has a connection to every leader, and repeats prepared requests on it, with five in
 * flight. A request has one batch for each of its partitions.
 */
import { FrameSplitter } from '@ottla/kafka-protocol';
import { asError } from '../lib/as-error.ts';
import { KafkaConnection } from '../lib/kafka-connection.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { produceErrorIn, produceFrame } from '../lib/produce-frames.ts';
import { serve } from '../lib/serve.ts';
import type { LoadOutcome } from './load.ts';

/** What to write, and where. */
export interface WriteLoad {
  readonly topic: string;
  readonly leaders: readonly { readonly port: number; readonly partitions: readonly number[] }[];
  readonly batchBytes: number;
  readonly recordBytes: number;
  readonly seconds: number;
}

interface Request {
  readonly frame: Buffer;
  readonly batches: number;
}

const writers = 4;
const inFlight = 5;
const batchesPerRequestMax = 20;
const requestBytesMax = 1024 * 1024;

serve(async ({ topic, leaders, batchBytes, recordBytes, seconds }: WriteLoad): Promise<LoadOutcome> => {
  const batch = prepareBatch(batchBytes, recordBytes);
  const perRequest = Math.max(1, Math.min(batchesPerRequestMax, Math.floor(requestBytesMax / batch.bytes.length)));
  const streams: { connection: KafkaConnection; requests: Request[] }[] = [];
  for (const { port, partitions } of leaders) {
    const requests = Array.from({ length: Math.ceil(partitions.length / perRequest) }, (_, index) => {
      const own = partitions.slice(index * perRequest, (index + 1) * perRequest);
      return { frame: produceFrame(topic, own, -1, batch.bytes), batches: own.length };
    });
    for (let writer = 0; writer < writers; writer += 1) {
      const first = writer % requests.length;
      const inTurn = [...requests.slice(first), ...requests.slice(0, first)];
      streams.push({ connection: await KafkaConnection.open(port), requests: inTurn });
    }
  }
  const startMs = performance.now();
  const sent = await Promise.all(
    streams.map((stream) => send(stream.connection, stream.requests, startMs + seconds * 1000)),
  );
  const tookSeconds = (performance.now() - startMs) / 1000;
  for (const { connection } of streams) connection.close();
  const batches = sent.reduce((sum, stream) => sum + stream.batches, 0);
  const requests = sent.reduce((sum, stream) => sum + stream.requests, 0);
  return { requests, records: batches * batch.records, bytes: batches * batch.bytes.length, seconds: tookSeconds };
});

/** Resolves when all requests that began before `endMs` are acknowledged. */
function send(
  connection: KafkaConnection,
  requests: readonly Request[],
  endMs: number,
): Promise<{ requests: number; batches: number }> {
  return new Promise((resolve, reject) => {
    const splitter = new FrameSplitter();
    const sent = { requests: 0, batches: 0 };
    let responded = 0;
    const fill = (): void => {
      while (sent.requests - responded < inFlight && performance.now() < endMs) {
        const { frame, batches } = requests[sent.requests % requests.length] as Request;
        connection.socket.write(frame);
        sent.requests += 1;
        sent.batches += batches;
      }
      if (responded === sent.requests) resolve(sent);
    };
    connection.onFailure(reject);
    connection.take = (bytes) => {
      try {
        for (const frame of splitter.push(bytes)) {
          const error = produceErrorIn(frame);
          if (error !== 0) throw new Error(`a produce request failed with error ${error}`);
          responded += 1;
        }
        fill();
      } catch (error) {
        reject(asError(error));
      }
    };
    fill();
  });
}
