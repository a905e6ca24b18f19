/**
 * Pages of records for people: in either direction, merged by time, decoded and filtered. A cursor has a position in each partition, and a
 * page has exactly the records between two cursors. So each record is on one page, whatever its timestamp.
 */

import type { Consumer, MissedOffsets } from '@ottla/consumer';
import {
  browseDecodedCharsMax,
  browseHeldBytes,
  browseHeldBytesMax,
  browseRecordsMax,
  httpReadBytesMax,
  httpRecordsMsMax,
  searchMsMax,
} from '../limits.ts';
import { type DecodedRecord, decoded, format } from './decoding.ts';
import { Gaps, missedShape } from './gaps.ts';
import type { RestInput, RestResponse } from './generated/rest-types.ts';
import { jsonBytes } from './json-text.ts';
import { type Call, choice, flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';
import { recordAt, type Scan, type StepOptions, step } from './partition-scan.ts';
import { parseFilter } from './record-filter.ts';
import { Search } from './record-search.ts';
import { bytesOf, recordJson, recordMembers, type StoredRecord } from './record-shape.ts';
import { type Beginning, begin, type Offsets, partitionsOf, startQuery, timeOf } from './start-offsets.ts';
import { internalRecords } from './topic-owners.ts';

type Browsing = RestInput<'browseRecords'>;

export const browseRecords: Operation = {
  id: 'browseRecords',
  method: 'get',
  path: '/topics/{topic}/browse',
  rights: ['read topic'],
  rightsNote: "Decoding needs `read` on a subject that has the schema, or on a stream application's topology topic.",
  summary:
    'Reads committed records before or behind a position, merged by time and decoded with their schemas. A search answers within about a second; continue at `to` while `remaining` is above 0.',
  query: {
    ...startQuery,
    'direction?': choice(['forward', 'backward'], 'Default: backward, from the end.'),
    'until?': text('A cursor at which to stop.'),
    'filter?': {
      ...text(
        'Conditions that must all hold: words or "phrases" anywhere in the record, and `key`, `value`, `value.a.b` or `header.name` with `=`, `!=`, `<`, `<=`, `>`, `>=` or `~` (contains). `or` separates alternatives, and brackets group them.',
      ),
      maxLength: 1_000,
    },
    'keyFormat?': format,
    'valueFormat?': format,
    'limit?': integer('Default: 50.', 1, browseRecordsMax),
    'count?': flag('Also count the records that are left in this direction.'),
  },
  response: members({
    records: list(members({ ...recordMembers, 'decodedKey?': decoded, 'decodedValue?': decoded })),
    from: text('The cursor at which this page begins. The other direction continues there.'),
    to: text('The cursor at which it ends.'),
    scanned: integer('Offsets between the two. Markers of transactions and removed records have offsets too.'),
    remaining: integer('Offsets that are left in this direction.'),
    'remainingRecords?': integer(
      'With `count`: the records among them that match. Absent if they are too many to read.',
    ),
    'undecoded?': members({
      count: integer('Records that the filter has passed over, and whose schema did not decode them. They may match.'),
      partition: partitionNumber,
      offset: integer('Of one such record.'),
      problem: text(),
    }),
    opposite: integer('Offsets in the other direction.'),
    'timeMs?': integer('The `time` of the request, in milliseconds since 1970.'),
    'missed?': missedShape,
  }),
  run: async (call) => {
    const { clients, node, pages } = call.c.var;
    const { filter = '', keyFormat: key = 'schema', valueFormat: value = 'schema' } = call.input;
    const matches = isSearch(call.input) ? parseFilter(filter) : undefined;
    const gaps = new Gaps();
    const reader = clients.openReader('read_committed', gaps.add);
    try {
      const partitions = await partitionsOf(reader, call.param('topic'), call.input);
      const internal = [key, value].includes('auto') ? await internalRecords(call.c, call.param('topic')) : undefined;
      const search = new Search(call.c, matches, { key, value, internal });
      const fallback = call.input.direction === 'forward' ? 'earliest' : 'latest';
      const beginning = await begin(reader, partitions, { ...call.input, fallback, gaps }, node);
      return await pages.with(2, async () => jsonBytes(await browse(reader, beginning, call, search)));
    } finally {
      await clients.closeReader(reader);
    }
  },
};

/**
 * A record that was read ahead. `record` is undefined if it exceeds the byte budget of its partition; it is then read again when needed.
 */
interface ReadAhead {
  readonly offset: number;
  readonly timestamp: number;
  readonly record: StoredRecord | undefined;
}

/** The scan of one partition, with the records that were read ahead. The next record for the page is the last one in `held`. */
interface BufferedScan extends Scan {
  held: ReadAhead[];
}

async function browse(
  reader: Consumer,
  beginning: Beginning,
  call: Call<Browsing>,
  search: Search,
): Promise<RestResponse<'browseRecords'>> {
  const { input } = call;
  const { partitions, next, ends, cursors, gaps } = beginning;
  const isBackward = input.direction !== 'forward';
  const firsts = await reader.beginningOffsets(partitions, httpRecordsMsMax);
  const until = input.until === undefined ? undefined : cursors.offsetsOf(input.until);
  const from: Offsets = new Map();
  const share = Math.ceil((2 * (input.limit ?? 50)) / partitions.length);
  const window = Math.min(stepRecords(input, partitions.length), isSearch(input) ? Infinity : share);
  let opposite = 0;
  const queues = partitions.map((topicPartition, index): BufferedScan => {
    const [first, end] = [firsts[index]?.offset ?? 0, ends.get(topicPartition.partition) ?? 0];
    const within = (offset: number): number => Math.min(Math.max(offset, first), end);
    const position = within(next.get(topicPartition.partition) ?? 0);
    const stop = within(until === undefined ? (isBackward ? first : end) : (until.get(topicPartition.partition) ?? 0));
    from.set(topicPartition.partition, position);
    // Records may have been deleted since `begin` ran.
    gaps.add({ ...topicPartition, offset: next.get(topicPartition.partition) ?? 0, continuesAt: position });
    opposite += Math.max(0, isBackward ? end - position : position - first);
    const goal = isBackward ? Math.min(stop, position) : Math.max(stop, position);
    return { topicPartition, position, goal, window, held: [] };
  });
  const page = await decodedPage(search, await merge(reader, queues, call, search), queues);
  const to = ({ held, position }: BufferedScan): number => {
    const nearest = held.at(-1);
    return nearest === undefined ? position : nearest.offset + Number(isBackward);
  };
  const sum = (of: (queue: BufferedScan) => number): number =>
    queues.reduce((total, one) => total + Math.abs(of(one)), 0);
  const rest = queues.map((queue) => ({ ...queue, position: to(queue) }));
  const stops: Offsets = new Map(rest.map(({ topicPartition, position }) => [topicPartition.partition, position]));
  const remaining = sum((queue) => queue.goal - to(queue));
  // A finished backward scan stops short of `until` if retention has deleted those records. Report that range as a gap.
  for (const { topicPartition, goal } of isBackward && remaining === 0 ? queues : [])
    gaps.add({
      ...topicPartition,
      offset: until === undefined ? goal : (until.get(topicPartition.partition) ?? 0),
      continuesAt: goal,
    });
  const missed = gaps.take((gap) => isOnPage(gap, from, stops));
  // Count only the undecoded records on this page. The next page reads those beyond the cursor again.
  const undecoded = search.undecoded
    .splice(0)
    .filter(({ partition, offset }) => offset >= (stops.get(partition) ?? 0) === isBackward);
  const remainingRecords = input.count === true ? await search.count(reader, rest) : undefined;
  const [example, count] = [undecoded[0] ?? search.undecoded[0], undecoded.length + search.undecoded.length];
  await cursors.checkTopic();
  return {
    records: page.map(({ record, ...rest }: DecodedRecord) => ({ ...recordJson(record, 'text'), ...rest })),
    from: cursors.textOf(from),
    to: cursors.textOf(stops),
    scanned: sum((queue) => to(queue) - (from.get(queue.topicPartition.partition) ?? 0)),
    remaining,
    remainingRecords,
    undecoded: example && { count, ...example },
    opposite,
    timeMs: input.time === undefined ? undefined : timeOf(input.time, call.c.var.node),
    missed: missed.length === 0 ? undefined : missed,
  };
}

/** Whether a gap touches this page. The scan reads ahead, and gaps beyond the page are left for a later one. */
function isOnPage({ partition, offset, continuesAt }: MissedOffsets, from: Offsets, to: Offsets): boolean {
  const bounds = [from.get(partition) ?? 0, to.get(partition) ?? 0];
  return offset < Math.max(...bounds) && continuesAt >= Math.min(...bounds);
}

/** Decoded values can be far larger than their bytes. The records that do not fit return to their queues, for the next page. */
async function decodedPage(
  search: Search,
  found: readonly StoredRecord[],
  queues: readonly BufferedScan[],
): Promise<DecodedRecord[]> {
  const page: DecodedRecord[] = [];
  for (let chars = 0; page.length < found.length && chars < browseDecodedCharsMax;) {
    for (const one of await search.decode(found.slice(page.length))) {
      page.push(one);
      for (const part of [one.decodedKey, one.decodedValue]) chars += part?.json?.length ?? 0;
    }
  }
  for (const record of found.slice(page.length).reverse()) {
    const { partition, offset, timestamp } = record;
    queues
      .find(({ topicPartition }) => topicPartition.partition === partition)
      ?.held.push({ offset, timestamp, record });
  }
  return page;
}

const isSearch = ({ filter = '' }: Browsing): boolean => filter.trim() !== '';

/** The most records to read from one partition in a step. A search reads more, because few of them match. */
function stepRecords(input: Browsing, partitions: number): number {
  const { limit = 50 } = input;
  return isSearch(input) ? Math.ceil(Math.max(limit, 4_000) / partitions) : limit;
}

/** Merges the partitions by timestamp. It picks a record only when every unfinished partition has a candidate in `held`. */
async function merge(
  reader: Consumer,
  queues: readonly BufferedScan[],
  { c, input }: Call<Browsing>,
  search: Search,
): Promise<StoredRecord[]> {
  const { clock } = c.var.node.platform;
  const startedMs = clock.monotonicMs();
  const isBackward = input.direction !== 'forward';
  const limits = { recordsMax: stepRecords(input, queues.length), bytesMax: browseHeldBytes / queues.length };
  const options = {
    ...limits,
    allBytesMax: browseHeldBytesMax,
    isBackward,
    clock,
    deadlineMs: startedMs + httpRecordsMsMax,
  };
  const found: StoredRecord[] = [];
  for (let bytes = 0, steps = 0; found.length < (input.limit ?? 50) && bytes < httpReadBytesMax;) {
    const empty = queues.filter(({ held, position, goal }) => held.length === 0 && position !== goal);
    if (empty.length > 0) {
      if (c.env.incoming.ended.aborted || (steps++ > 0 && clock.monotonicMs() - startedMs > searchMsMax)) break;
      await refill(reader, empty, search, options);
      continue;
    }
    const queue = nextOf(queues, isBackward);
    const isLate = found.length > 0 && clock.monotonicMs() - startedMs > searchMsMax;
    if (isLate && queue?.held.at(-1)?.record === undefined) break;
    const next = queue?.held.pop();
    if (queue === undefined || next === undefined) break;
    const record = next.record ?? (await recordAt(reader, queue.topicPartition, next.offset, options));
    if (record === undefined) continue;
    found.push(record);
    bytes += bytesOf(record);
  }
  return found;
}

/** Takes one step in each queue. */
async function refill(
  reader: Consumer,
  queues: readonly BufferedScan[],
  search: Search,
  options: StepOptions,
): Promise<void> {
  for (let waiting = queues; waiting.length > 0;) {
    const read = await step(reader, waiting, options);
    const matching = new Set(await search.among([...read.values()].flat()));
    for (const [queue, records] of read) {
      const kept = records.filter((record) => matching.has(record));
      queue.held = kept
        .map((record) => {
          const { offset, timestamp } = record;
          return { offset, timestamp, record: bytesOf(record) > options.bytesMax ? undefined : record };
        })
        .reverse();
    }
    waiting = waiting.filter((queue) => !read.has(queue));
  }
}

function nextOf(queues: readonly BufferedScan[], isBackward: boolean): BufferedScan | undefined {
  let best: { readonly queue: BufferedScan; readonly timestamp: number } | undefined;
  for (const queue of queues) {
    const timestamp = queue.held.at(-1)?.timestamp;
    if (timestamp !== undefined && (best === undefined || timestamp >= best.timestamp === isBackward))
      best = { queue, timestamp };
  }
  return best?.queue;
}
