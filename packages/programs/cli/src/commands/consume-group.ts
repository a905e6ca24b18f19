/** `ottla consume --group`: prints records as a member of a consumer group, and commits the offsets of those that were written. */

import { partitionsText } from '@ottla/base';
import { Consumer, type ConsumerRecord, type OffsetToCommit } from '@ottla/consumer';
import type { Bytes, RecordFormat } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { stopWithOutput, written } from '../output/standard-streams.ts';
import { Fault } from '../output/trouble.ts';
import type { Decoding } from '../reading/decoding.ts';
import { GroupEnds } from '../reading/group-ends.ts';
import { GroupNotices } from '../reading/group-notices.ts';
import { UsageError } from '../usage-error.ts';
import { clientOptionsOf } from './client-options.ts';
import type { ConsumeFlags } from './consume-flags.ts';

/** The longest wait of one poll in milliseconds. */
const pollMs = 250;

const pollRecordsMax = 2000;

/** The time limit in milliseconds for a node to respond, and for the end of the membership. */
const requestTimeoutMs = 10_000;

/** With `--exit-at-end`: milliseconds after which a partition that cannot be read ends the command. */
const giveUpMs = 10_000;

export async function consumeAsMember(
  topic: string,
  flags: ConsumeFlags,
  format: RecordFormat,
  deserializers?: Decoding['deserializers'],
): Promise<void> {
  const group = flags.group ?? '';
  checkGroupFlags(group, flags);
  const notices = new GroupNotices(group, notice);
  const consumer = new Consumer<Bytes, Bytes>({
    ...clientOptionsOf(flags),
    ...deserializers,
    groupId: group,
    // A start at the end would be committed, and the group's application would then skip all stored records.
    autoOffsetReset: flags.offset === 'latest' ? 'latest' : 'earliest',
    isolationLevel: flags.isolationLevel,
    maxPollRecords: pollRecordsMax,
    requestTimeoutMs,
    logger: notices.logger,
  });
  const stopping = new AbortController();
  const stop = (): void => {
    stopping.abort();
    consumer.wakeup();
  };
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  stopWithOutput(stop);
  try {
    // Fails if there is no such topic. The group would wait for it.
    await consumer.partitionsFor(topic);
    const ends = new GroupEnds(consumer, flags.exitAtEnd === true);
    consumer.subscribe([topic], ends);
    await print(consumer, { flags, format, notices, ends, isStopped: () => stopping.signal.aborted });
  } finally {
    await consumer.close();
    stopWithOutput(undefined);
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

interface Printing {
  readonly flags: ConsumeFlags;
  readonly format: RecordFormat;
  readonly notices: GroupNotices;
  readonly ends: GroupEnds;
  readonly isStopped: () => boolean;
}

async function print(consumer: Consumer<Bytes, Bytes>, how: Printing): Promise<void> {
  const fault = new Fault(notice, 'read');
  let left = how.flags.maxMessages ?? Infinity;
  while (left > 0 && !how.isStopped() && !how.ends.areReached()) {
    const polled = await consumer.poll(pollMs).catch(nothingAfterWakeup);
    const printed = polled.slice(0, left);
    left -= printed.length;
    if (printed.length > 0) {
      const isWritten = await written(Buffer.concat(printed.map((record) => how.format(record))));
      if (!isWritten) return;
      // The last records of a poll that are not printed go to the next member.
      if (printed.length < polled.length) {
        await consumer.commit(offsetsAfter(printed));
        return;
      }
    }
    how.notices.check(consumer.groupMetadata().generationId);
    fault.check(consumer.unreachable());
    if (polled.length === 0 && how.flags.exitAtEnd === true) failIfUnreachable(consumer);
  }
  await consumer.commit();
}

function nothingAfterWakeup(error: unknown): readonly never[] {
  if (error instanceof Error && 'code' in error && error.code === 'wakeup') return [];
  throw error;
}

/** The next offset of each partition. */
function offsetsAfter(records: readonly ConsumerRecord<Bytes, Bytes>[]): OffsetToCommit[] {
  const offsets = new Map(
    records.map(({ topic, partition, offset, leaderEpoch }) => [
      partition,
      { topic, partition, offset: offset + 1, leaderEpoch },
    ]),
  );
  return [...offsets.values()];
}

function failIfUnreachable(consumer: Consumer<Bytes, Bytes>): void {
  const lost = consumer.unreachable().filter(({ forMs }) => forMs >= giveUpMs);
  if (lost.length > 0) throw new Error(`not read to the end: ${partitionsText(lost)}: ${lost[0]?.reason ?? ''}`);
}

function checkGroupFlags(group: string, { partition, offset, time }: ConsumeFlags): void {
  if (group === '') throw new UsageError('--group needs a name');
  if (partition.length > 0)
    throw new UsageError('--partition does not fit to --group: the group assigns the partitions to its members');
  if (typeof offset === 'number' || time !== undefined)
    throw new UsageError(
      `--offset and --time do not fit to --group: a group continues at its committed offsets. ottla group reset-offsets ${group} changes them`,
    );
}
