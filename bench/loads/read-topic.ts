/**
 * Reads all partitions of a topic from their start, with the limits of Kafka's Java consumer and without a session. It looks
 * only at the headers of the batches, so it costs little more than the copy out of the socket.
 */
import { once } from 'node:events';
import net from 'node:net';
import { ApiKey, decodeFetchResponse, encodeFetchRequest, openResponse, startRequest } from '@ottla/kafka-protocol';
import { batchBaseOffset, batchEndOffset, forEachBatch } from '@ottla/record-batch';
import { benchClientId } from '../lib/kafka-connection.ts';
import { serve } from '../lib/serve.ts';

/** The reader ends when it has these many records. */
export interface TopicLoad {
  readonly port: number;
  readonly topic: string;
  readonly partitions: number;
  readonly records: number;
}

const version = 11;
const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * 1024 * 1024 };
const partitionMaxBytes = 1024 * 1024;
const sizeBytes = 4;
const frame = Buffer.alloc(limits.maxBytes + 2 * partitionMaxBytes, 1);

serve(readTopic);

async function readTopic({ port, topic, partitions, records }: TopicLoad): Promise<void> {
  const { exchange, close } = await connect(port);
  const offsets = new Array<number>(partitions).fill(0);
  // Like Kafka's consumers, it begins behind the last partition that has brought records.
  for (let read = 0, first = 0; read < records;) {
    const wanted = offsets.map((_, index) => (first + index) % partitions);
    const response = decodeFetchResponse(
      openResponse(await exchange(request(topic, wanted, offsets)), ApiKey.Fetch, version).body,
      version,
    );
    for (const { partitionIndex, errorCode, records: batches } of response.responses[0]?.partitions ?? []) {
      if (errorCode !== 0) throw new Error(`a fetch of partition ${partitionIndex} failed with error ${errorCode}`);
      if (batches === null) continue;
      forEachBatch(batches, (at) => {
        const [start, end] = [batchBaseOffset(batches, at), batchEndOffset(batches, at)];
        if (start !== offsets[partitionIndex])
          throw new Error(`partition ${partitionIndex} continues at offset ${start}`);
        offsets[partitionIndex] = end;
        read += end - start;
        first = partitionIndex + 1;
      });
    }
  }
  close();
}

function request(topic: string, wanted: readonly number[], offsets: readonly number[]): Buffer {
  const header = { requestApiKey: ApiKey.Fetch, requestApiVersion: version, correlationId: 7, clientId: benchClientId };
  const writer = startRequest(header);
  const partitions = wanted.map((partition) => ({
    partition,
    fetchOffset: offsets[partition] ?? 0,
    partitionMaxBytes,
  }));
  encodeFetchRequest(writer, { ...limits, topics: [{ topic, partitions }], forgottenTopicsData: [] }, version);
  return Buffer.concat(writer.finishFrame());
}

/** One request at a time. The socket reads each response to its position in `frame`. */
async function connect(port: number): Promise<{ exchange: (request: Buffer) => Promise<Buffer>; close: () => void }> {
  let filled = 0;
  const callback = (count: number): boolean => {
    filled += count;
    if (filled < sizeBytes || filled < sizeBytes + frame.readInt32BE(0)) return true;
    socket.emit('response', frame.subarray(sizeBytes, filled));
    filled = 0;
    return true;
  };
  const onread = { buffer: () => frame.subarray(filled), callback };
  const socket = net.connect({ port, host: '127.0.0.1', noDelay: true, onread });
  socket.on('end', () => socket.destroy(new Error('the server closed the connection')));
  await once(socket, 'connect');
  return {
    exchange: async (bytes) => {
      socket.write(bytes);
      return ((await once(socket, 'response')) as [Buffer])[0];
    },
    close: () => socket.destroy(),
  };
}
