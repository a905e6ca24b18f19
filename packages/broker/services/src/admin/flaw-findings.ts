/** The rows of `ottla doctor` for batches whose records do not match their header. They are warnings, because the cluster works. */
import { FLAWED_BATCHES_MAX, type FlawedBatch } from '@ottla/log';
import type { Partition } from '@ottla/partitions';
import { damagedReplicasShownMax } from '../limits.ts';
import type { NodeFinding } from './node-finding.ts';

const check = 'flawed batches';

/** One row for each partition and flaw. A row ends when its batches are deleted. */
export function flawFindings(partitions: readonly Partition[]): NodeFinding[] {
  const rowsFor = (flaw: FlawedBatch['flaw']): NodeFinding[] =>
    partitions.flatMap((partition) => {
      const { log, records } = partition;
      const batches = log.flawedBatches.filter((one) => one.flaw === flaw && one.endOffset > records.startOffset);
      const [first] = batches;
      return first === undefined ? [] : findingOf(partition, first, batches.length);
    });
  const rows = [...rowsFor('unreadable'), ...rowsFor('wrongTime')];
  if (rows.length <= damagedReplicasShownMax) return rows;
  const found = `${rows.length - damagedReplicasShownMax} more rows are not shown`;
  const remedy = 'the events log.batch_unreadable and log.batch_time_wrong of the node list their batches';
  return [...rows.slice(0, damagedReplicasShownMax), { level: 'warning', check, found, remedy }];
}

function findingOf({ topicName: topic, index }: Partition, first: FlawedBatch, count: number): NodeFinding {
  const { flaw, offset, endOffset, reason } = first;
  const others = count === 1 ? '' : `, and ${count >= FLAWED_BATCHES_MAX ? 'at least ' : ''}${count - 1} more`;
  const what = flaw === 'unreadable' ? 'an unreadable batch' : 'a batch with a wrong maximum timestamp';
  const effect =
    flaw === 'unreadable'
      ? `consumers fail there; stop the group, and move it past the batch with "ottla group reset-offsets GROUP --topic ${topic}:${index} --to ${endOffset} --execute"`
      : 'retention and lookups by time use that timestamp';
  return {
    level: 'warning',
    check,
    found: `partition ${index} of ${topic} has ${what} at offsets ${offset} to ${endOffset - 1}${others}. ${reason}`,
    remedy: `${effect}. Fix the producer, or let the brokers check its batches with "ottla config set topic ${topic} batch.validation=strict". See "ottla manual an-unreadable-batch"`,
  };
}
