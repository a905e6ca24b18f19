/** Offsets alone do not tell whether a topic has records, because markers and aborted records have offsets too. */
import { Consumer, type PartitionPosition } from '@ottla/consumer';
import { pollMsMax } from '../limits.ts';
import type { InstanceParts } from './parts.ts';

/** Counts the committed records from `startOffset`, or the beginning, up to `offset`. It stops when it has found `enough`. */
export async function countCommitted(
  { settings, isClosing }: InstanceParts,
  ends: readonly (PartitionPosition & { readonly startOffset?: number })[],
  enough: number,
): Promise<number> {
  const consumer = new Consumer({ ...settings.reader, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  try {
    consumer.assign(ends.map(({ topic, partition }) => ({ topic, partition })));
    for (const { topic, partition, startOffset = -1 } of ends)
      if (startOffset >= 0) consumer.seek({ topic, partition }, startOffset);
    let count = 0;
    while (count < enough && !isClosing() && ends.some((end) => (consumer.positionNow(end) ?? 0) < end.offset))
      count += (await consumer.poll(pollMsMax)).length;
    return count;
  } finally {
    await consumer.close();
  }
}
