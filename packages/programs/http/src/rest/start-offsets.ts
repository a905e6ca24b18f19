/** Where a request begins to read. */
import { isValidPosition, parseTime, type TopicLife } from '@ottla/base';
import { type Consumer, LastRecords, type PartitionRange, type TopicPartition } from '@ottla/consumer';
import { HttpError } from '@ottla/http-guards';
import { httpPartitionsMax, httpRecordsMsMax } from '../limits.ts';
import type { NodeAccess, TopicAccess } from '../node-access.ts';
import type { Gaps } from './gaps.ts';
import { list, partitionNumber, type Shape, text } from './operation.ts';

export interface Start {
  readonly partition?: readonly number[];
  readonly offset?: string;
  readonly time?: string;
  readonly cursor?: string;
}

export const startQuery: Readonly<Record<string, Shape>> = {
  'partition?': list(partitionNumber, 'Only this partition; may be repeated. Default: all.'),
  'offset?': text(
    'Begin each partition at `earliest`, `latest`, an offset, or with -N at its last N records (above 10,000: offsets).',
  ),
  'time?': text(
    'Begin at this time: a date, in UTC unless it has a zone, milliseconds since 1970, or an age such as `2h`.',
  ),
  'cursor?': text('Continue behind an earlier answer or event. It overrides `offset` and `time`.'),
};

/** The next offset to read, by partition. */
export type Offsets = Map<number, number>;

/**
 * Writes and reads the cursors of one topic. A cursor includes the id of the topic's incarnation (its life), because a topic that is
 * restored or created again has other records at the same offsets.
 */
export class Cursors {
  readonly #node: NodeAccess;
  readonly #topic: string;
  readonly #topicId: string;
  readonly #life: TopicLife;

  constructor(node: NodeAccess, topic: string, { topicId, life }: TopicAccess) {
    this.#node = node;
    this.#topic = topic;
    this.#topicId = topicId;
    this.#life = life;
  }

  textOf(offsets: Offsets): string {
    return `${this.#life.id}.${[...offsets].map(([partition, offset]) => `${partition}:${offset}`).join(',')}`;
  }

  /** Parses and validates a cursor. One without a life id, as a user may write it, belongs to the current incarnation. */
  offsetsOf(cursor: string): Offsets {
    const [, lifeId = this.#life.id, positions = ''] = /^(?:([\w-]+)\.)?(.*)$/s.exec(cursor) ?? [];
    const pairs = positions.split(',').map((pair) => /^(\d{1,9}):(\d{1,15})$/.exec(pair));
    if (pairs.includes(null))
      throw new HttpError(400, 'the cursor is neither one of an answer, nor partitions with offsets such as 0:12,1:7');
    const offsets = new Map(pairs.map((pair) => [Number(pair?.[1]), Number(pair?.[2])]));
    const isRelated = [this.#life, ...this.#life.continues].some(({ id }) => id === lifeId);
    if (
      isRelated &&
      [...offsets].every(([partition, endOffset]) => isValidPosition(this.#life, { lifeId, partition, endOffset }))
    )
      return offsets;
    throw new HttpError(
      409,
      `the cursor is of another topic, or ${this.#topic} was created again or restored to an earlier point; begin without it`,
    );
  }

  /** Throws if the topic has been deleted or replaced since the request began. */
  async checkTopic(): Promise<void> {
    if ((await this.#node.topicId(this.#topic)) !== this.#topicId)
      throw new HttpError(404, `topic ${this.#topic} was deleted`, { code: 'UNKNOWN_TOPIC_OR_PARTITION' });
  }
}

/** The partitions that a request reads. */
export async function partitionsOf(reader: Consumer, topic: string, { partition }: Start): Promise<TopicPartition[]> {
  const { length } = await reader.partitionsFor(topic);
  const numbers = partition === undefined ? Array.from({ length }, (_, index) => index) : [...new Set(partition)];
  const missing = numbers.find((number) => number >= length);
  if (missing !== undefined)
    throw new HttpError(404, `topic ${topic} has no partition ${missing}; its last one is ${length - 1}`);
  if (numbers.length > httpPartitionsMax)
    throw new HttpError(400, `a request reads at most ${httpPartitionsMax} partitions; choose them with ?partition=`);
  return numbers.map((number) => ({ topic, partition: number }));
}

export interface Beginning {
  readonly partitions: readonly TopicPartition[];
  /** The first offsets to read. */
  readonly next: Offsets;
  readonly ends: Offsets;
  readonly cursors: Cursors;
  readonly gaps: Gaps;
}

/** Assigns the partitions, and sets their positions. If the request asks for offsets that are deleted, it adds them to `gaps`. */
export async function begin(
  reader: Consumer,
  partitions: readonly TopicPartition[],
  start: Start & { readonly fallback: 'earliest' | 'latest'; readonly gaps: Gaps },
  node: NodeAccess,
): Promise<Beginning> {
  if (start.offset !== undefined && start.time !== undefined) throw new HttpError(400, 'give offset or time, not both');
  const lookUp = async (at: 'earliest' | 'latest' | { timestamp: number }): Promise<(number | undefined)[]> =>
    (await Promise.all(reader.lookUp(partitions, { at, timeoutMs: httpRecordsMsMax }))).map((found) => found?.offset);
  // `partitionsOf` has checked the caller's right to see the topic.
  const topic = partitions[0]?.topic ?? '';
  const cursors = new Cursors(node, topic, await node.topicAccess(topic, [], false));
  const cursor = start.cursor === undefined ? undefined : cursors.offsetsOf(start.cursor);
  const offset = offsetOf(start.offset ?? start.fallback);
  const at = start.time === undefined || cursor !== undefined ? 'earliest' : { timestamp: timeOf(start.time, node) };
  // The end is looked up first, so that no record is skipped that is written between the two responses.
  const lasts = await lookUp('latest');
  const firsts = await lookUp(at);
  const ranges = partitions.map((topicPartition, index) => ({
    ...topicPartition,
    startOffset: firsts[index] ?? 0,
    endOffset: lasts[index] ?? 0,
  }));
  const tails = offset < 0 && cursor === undefined ? await startsOfLast(reader, ranges, -offset, node) : [];
  const next: Offsets = new Map();
  const ends: Offsets = new Map();
  const { gaps } = start;
  // Only a cursor or an explicit offset can miss deleted records. `earliest`, `-10` and a time select among those that are left.
  const namesOffsets = cursor !== undefined || /^\d/.test(start.offset ?? '');
  reader.assign(partitions);
  for (const [index, topicPartition] of partitions.entries()) {
    const end = lasts[index] ?? 0;
    const first = firsts[index] ?? end;
    const asked = at === 'earliest' ? Math.min(tails[index] ?? offset, end) : first;
    // A partition that the cursor does not know was added later.
    const wanted = cursor === undefined ? asked : (cursor.get(topicPartition.partition) ?? 0);
    const from = Math.max(first, wanted);
    if (namesOffsets) gaps.add({ ...topicPartition, offset: wanted, continuesAt: from });
    reader.seek(topicPartition, from);
    next.set(topicPartition.partition, from);
    ends.set(topicPartition.partition, end);
  }
  return { partitions, next, ends, cursors, gaps };
}

function startsOfLast(
  reader: Consumer,
  ranges: readonly PartitionRange[],
  count: number,
  node: NodeAccess,
): Promise<number[]> {
  const { clock } = node.platform;
  const deadlineMs = clock.monotonicMs() + httpRecordsMsMax;
  const lastRecords = new LastRecords(reader);
  return Promise.all(ranges.map((range) => lastRecords.startOf(range, count, () => clock.monotonicMs() > deadlineMs)));
}

function offsetOf(given: string): number {
  if (given === 'earliest') return 0;
  if (given === 'latest') return Infinity;
  if (/^-?\d{1,15}$/.test(given)) return Number(given);
  throw new HttpError(400, 'offset must be earliest, latest or an integer; -10 begins with the last ten records');
}

/** Milliseconds since 1970. */
export function timeOf(given: string, node: NodeAccess): number {
  // A plus sign that was not escaped arrives as a space.
  const time = parseTime(given.replace(/(T[\d:.]+) (?=\d)/, '$1+'), node.platform.clock.wallMs());
  if ('problem' in time) throw new HttpError(400, `time ${given.slice(0, 100)} ${time.problem}`);
  if (time.doubt !== undefined) throw new HttpError(400, `time ${given} ${time.doubt}`);
  return Math.max(0, time.timeMs);
}
