/** Where a request begins to read. */
import type { Consumer, TopicPartition } from '@ottla/consumer';
import { HttpError } from '../http-error.ts';
import { httpPartitionsMax, httpRecordsMsMax } from '../limits.ts';
import { list, partitionNumber, type Shape, text } from './operation.ts';

export interface Start {
  readonly partition?: readonly number[];
  readonly offset?: string;
  readonly time?: string;
  readonly cursor?: string;
}

export const startQuery: Readonly<Record<string, Shape>> = {
  'partition?': list(partitionNumber, 'Only this partition; may be repeated. Default: all.'),
  'offset?': text('Begin each partition at `earliest`, `latest`, an offset, or with -N that many before its end.'),
  'time?': text('Begin at this time: milliseconds since 1970, or ISO 8601, in UTC unless it has a zone.'),
  'cursor?': text('Continue behind an earlier answer or event. It overrides `offset` and `time`.'),
};

/** The next offset to read, by partition. */
export type Offsets = Map<number, number>;

export function cursorOf(offsets: Offsets): string {
  return [...offsets].map(([partition, offset]) => `${partition}:${offset}`).join(',');
}

/** The partitions that a request reads. */
export async function placesOf(reader: Consumer, topic: string, { partition }: Start): Promise<TopicPartition[]> {
  const { length } = await reader.partitionsFor(topic);
  const numbers = partition === undefined ? Array.from({ length }, (_, index) => index) : [...new Set(partition)];
  const missing = numbers.find((number) => number >= length);
  if (missing !== undefined)
    throw new HttpError(404, `topic ${topic} has no partition ${missing}; its last one is ${length - 1}`);
  if (numbers.length > httpPartitionsMax)
    throw new HttpError(400, `a request reads at most ${httpPartitionsMax} partitions; choose them with ?partition=`);
  return numbers.map((number) => ({ topic, partition: number }));
}

/** Assigns the partitions, and returns their first offsets to read and their ends. */
export async function begin(
  reader: Consumer,
  places: readonly TopicPartition[],
  start: Start & { readonly fallback: 'earliest' | 'latest' },
): Promise<{ readonly next: Offsets; readonly ends: Offsets }> {
  if (start.offset !== undefined && start.time !== undefined) throw new HttpError(400, 'give offset or time, not both');
  const lookUp = async (at: 'earliest' | 'latest' | { timestamp: number }): Promise<(number | undefined)[]> =>
    (await Promise.all(reader.lookUp(places, { at, timeoutMs: httpRecordsMsMax }))).map((found) => found?.offset);
  const cursor = start.cursor === undefined ? undefined : offsetsOf(start.cursor);
  const offset = offsetOf(start.offset ?? start.fallback);
  const at = start.time === undefined || cursor !== undefined ? 'earliest' : { timestamp: timeOf(start.time) };
  // The end is looked up first, so that no record is skipped that is written between the two answers.
  const lasts = await lookUp('latest');
  const firsts = await lookUp(at);
  const next: Offsets = new Map();
  const ends: Offsets = new Map();
  reader.assign(places);
  for (const [index, place] of places.entries()) {
    const end = lasts[index] ?? 0;
    const first = firsts[index] ?? end;
    const asked = at === 'earliest' ? Math.min(offset < 0 ? end + offset : offset, end) : first;
    // A partition that the cursor does not know was added later.
    const from = Math.max(first, cursor === undefined ? asked : (cursor.get(place.partition) ?? 0));
    reader.seek(place, from);
    next.set(place.partition, from);
    ends.set(place.partition, end);
  }
  return { next, ends };
}

function offsetsOf(cursor: string): Offsets {
  const pairs = cursor.split(',').map((pair) => /^(\d{1,9}):(\d{1,15})$/.exec(pair));
  if (pairs.includes(null)) throw new HttpError(400, 'the cursor is not one of an answer, such as 0:12,1:7');
  return new Map(pairs.map((pair) => [Number(pair?.[1]), Number(pair?.[2])]));
}

function offsetOf(given: string): number {
  if (given === 'earliest') return 0;
  if (given === 'latest') return Infinity;
  if (/^-?\d{1,15}$/.test(given)) return Number(given);
  throw new HttpError(400, 'offset must be earliest, latest or an integer; -10 is ten before the end');
}

/** Milliseconds since 1970. */
export function timeOf(given: string): number {
  if (/^(0|\d{12,14})$/.test(given)) return Number(given);
  // A plus sign that was not escaped arrives as a space.
  const [, day = '', clock = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:[\d:.]+)(Z|[-+ ]\d\d:\d\d)?)?$/.exec(given) ?? [];
  const time = Date.parse(`${day}T${clock}${zone.replace(' ', '+')}`);
  if (time >= 0 && new Date(day).toISOString().startsWith(day)) return time;
  throw new HttpError(
    400,
    'time must be a date such as 2030-01-31T12:00:00Z, or milliseconds (not seconds) since 1970',
  );
}
