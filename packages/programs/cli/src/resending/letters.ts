/** Reads a range of dead letters, and decides where each one goes. */
import { deadLetters, messageOf, silentLogger } from '@ottla/base';
import { Consumer, type ConsumerOptions, type ConsumerRecord, type TopicPartition } from '@ottla/consumer';
import type { Bytes } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { Fault } from '../output/trouble.ts';
import { Reading } from '../reading/reading.ts';

export interface ReadLetter extends ConsumerRecord<Bytes, Bytes> {
  /** The offset after the previous letter. The offsets in between have no record, as with the markers of transactions. */
  readonly fromOffset: number;
}

export interface LetterRange {
  readonly partitions: readonly TopicPartition[];
  readonly offset: number | undefined;
  readonly timestamp: number | undefined;
}

/** The longest wait of one poll in milliseconds. */
const pollMs = 250;

/** Letters that are written between two commits. A command that is killed repeats at most these. */
const lettersPerCommit = 500;

/** Yields the letters that exist at the start. It also yields after an empty poll, so that the caller can stop. */
export async function* readLetters(
  client: ConsumerOptions<Bytes, Bytes>,
  { partitions, offset, timestamp }: LetterRange,
): AsyncGenerator<ReadLetter[]> {
  const consumer = new Consumer<Bytes, Bytes>({
    ...client,
    maxPollRecords: lettersPerCommit,
    logger: silentLogger,
  });
  const isFromStart = offset === undefined && timestamp === undefined;
  const nextOffsets = new Map<number, number>();
  const fault = new Fault(notice, 'read');
  try {
    const reading = new Reading(consumer, partitions, { offset, timestamp, exitAtEnd: true });
    while (!reading.isDone()) {
      const polled = await consumer.poll(pollMs);
      yield polled
        .filter((record) => reading.includes(record))
        .map((record) => {
          const fromOffset = nextOffsets.get(record.partition) ?? (isFromStart ? 0 : record.offset);
          nextOffsets.set(record.partition, record.offset + 1);
          return { ...record, fromOffset };
        });
      fault.check(consumer.unreachable());
      if (polled.length === 0) reading.failIfUnavailable();
    }
  } finally {
    await consumer.close();
  }
}

export interface Destination {
  readonly topic: string;
  /** Undefined unless the letter returns to its own topic, and names its partition. */
  readonly partition: number | undefined;
}

export function isHollow(record: ReadLetter): boolean {
  return record.value === null && deadLetters.isHollow(letterOf(record));
}

/** Throws if the letter cannot be resent. `target` replaces the topic in its headers. */
export function destinationOf(record: ReadLetter, target: string | undefined): Destination {
  const letter = letterOf(record);
  const origin = deadLetters.originOf(letter);
  try {
    const topic = deadLetters.checkConverted(letter, target ?? deadLetters.requiredOriginOf(letter));
    return { topic, partition: topic === origin ? deadLetters.originalPartitionOf(letter) : undefined };
  } catch (cause) {
    const queue = origin === undefined ? deadLetters.deadJobOf(letter)?.queue : undefined;
    const problem =
      queue === undefined
        ? `${messageOf(cause)}${origin === undefined ? ' with --to' : ''}`
        : `the record at offset ${record.offset} is a dead job; run it again with "ottla queue redrive ${queue}"`;
    throw new Error(`in ${record.topic}-${record.partition}, ${problem}`, { cause });
  }
}

/** The record as its producer wrote it. */
export function originalOf(record: ReadLetter): Pick<ReadLetter, 'key' | 'value' | 'headers'> & { timestamp?: number } {
  const { key, value, headers } = record;
  const timestamp = deadLetters.originalTimestampOf(letterOf(record));
  return { key, value, headers: deadLetters.originalHeadersOf(headers), ...(timestamp !== undefined && { timestamp }) };
}

function letterOf({
  offset,
  timestamp,
  value,
  headers,
}: ReadLetter): deadLetters.Letter & Pick<ReadLetter, 'offset' | 'timestamp'> {
  const textOf = (bytes: Bytes): string | null => bytes && Buffer.from(bytes).toString('latin1');
  return {
    offset,
    timestamp,
    value,
    headers: headers.map((header) => ({ key: header.key, value: textOf(header.value) })),
  };
}
