/** Prepared writes that fill the topics of the other work. */
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { KafkaConnection } from '../lib/kafka-connection.ts';
import { sleep } from '../lib/pace.ts';
import { valueOf } from '../lib/prepared-batches.ts';
import { produceFrame, sendProduce } from '../lib/produce-frames.ts';
import type { Candidate } from '../versus/candidate.ts';

const keysPerBatch = 500;

/** Sends all frames `times` times, one at a time. With `everyMs`, no repetition begins before its time. */
export async function sendRepeatedly(
  { port }: Candidate,
  frames: readonly Buffer[],
  times: number,
  everyMs = 0,
): Promise<void> {
  const connection = await KafkaConnection.open(port);
  const startMs = performance.now();
  for (let count = 0; count < times; count += 1) {
    const earlyMs = startMs + count * everyMs - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    for (const frame of frames) await sendProduce(connection, frame);
  }
  connection.close();
}

/** Requests for partition 0 with a record of 100 bytes for each key from `key-0` on. */
export function keyedFrames(topic: string, keys: number): Buffer[] {
  const value = valueOf(100);
  const compression = createNodeCompression();
  return Array.from({ length: keys / keysPerBatch }, (_, batch) => {
    const builder = new RecordBatchBuilder();
    for (let key = batch * keysPerBatch; key < (batch + 1) * keysPerBatch; key += 1)
      builder.tryAppend({ key: Buffer.from(`key-${key}`), value, timestampMs: Date.now() });
    return produceFrame(topic, [0], -1, builder.build(compression, nodeCrc32c));
  });
}
