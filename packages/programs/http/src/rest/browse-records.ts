/**
 * Pages of records for people: in either direction, merged by time, decoded and filtered. A cursor has a position in each partition, and a
 * page has exactly the records between two cursors. So each record is on one page, whatever its timestamp.
 */
import type { Consumer } from '@ottla/consumer';
import {
  browseHeldBytes,
  browseHeldBytesMax,
  browseRecordsMax,
  httpReadBytesMax,
  httpRecordsMsMax,
  searchMsMax,
} from '../limits.ts';
import { type DecodedRecord, decoded, decodeRecords } from './decoding.ts';
import { type Call, choice, integer, list, members, type Operation, text } from './operation.ts';
import { type Lane, step } from './partition-scan.ts';
import { type Filter, parseFilter } from './record-filter.ts';
import { bytesOf, recordJson, recordMembers, type StoredRecord } from './record-shape.ts';
import { begin, type Offsets, placesOf, type Start, startQuery } from './start-offsets.ts';

interface Browsing extends Start {
  readonly direction?: 'forward' | 'backward';
  readonly until?: string;
  readonly filter?: string;
  readonly limit?: number;
}

export const browseRecords: Operation<Browsing> = {
  id: 'browseRecords',
  method: 'get',
  path: '/topics/{topic}/browse',
  summary:
    'Reads committed records before or behind a position, merged by time and decoded with their schemas. A search answers within about a second; continue at `to` while `remaining` is above 0.',
  query: {
    ...startQuery,
    'direction?': choice(['forward', 'backward'], 'Default: backward, from the end.'),
    'until?': text('A cursor at which to stop.'),
    'filter?': {
      ...text(
        'Conditions that must all hold: words or "phrases" anywhere in the record, and `key`, `value`, `value.a.b` or `header.name` with `=`, `!=`, `<`, `<=`, `>`, `>=` or `~` (contains).',
      ),
      maxLength: 1_000,
    },
    'limit?': integer('Default: 50.', 1, browseRecordsMax),
  },
  answer: members({
    records: list(members({ ...recordMembers, 'decodedKey?': decoded, 'decodedValue?': decoded })),
    from: text('The cursor at which this page begins. The other direction continues there.'),
    to: text('The cursor at which it ends.'),
    scanned: integer('Offsets between the two. Markers of transactions and removed records have offsets too.'),
    remaining: integer('Offsets that are left in this direction.'),
    opposite: integer('Offsets in the other direction.'),
  }),
  run: async (call) => {
    const { clients } = call.c.var;
    const { filter = '' } = call.input;
    const matches = filter.trim() === '' ? undefined : parseFilter(filter);
    const reader = clients.openReader('read_committed');
    try {
      return await browse(reader, call, matches);
    } finally {
      await clients.closeReader(reader);
    }
  },
};

/** A lane with the records that were read and are on no page yet, the next one last. */
interface Queue extends Lane {
  held: StoredRecord[];
}

async function browse(reader: Consumer, call: Call<Browsing>, matches: Filter | undefined): Promise<object> {
  const { c, param, input } = call;
  const isBackward = input.direction !== 'forward';
  const places = await placesOf(reader, param('topic'), input);
  const { next, ends, cursors } = await begin(
    reader,
    places,
    { ...input, fallback: isBackward ? 'latest' : 'earliest' },
    c.var.node,
  );
  const firsts = await reader.beginningOffsets(places, httpRecordsMsMax);
  const until = input.until === undefined ? undefined : cursors.offsetsOf(input.until);
  const from: Offsets = new Map();
  let opposite = 0;
  const queues = places.map((place, index): Queue => {
    const [first, end] = [firsts[index]?.offset ?? 0, ends.get(place.partition) ?? 0];
    const within = (offset: number): number => Math.min(Math.max(offset, first), end);
    const position = within(next.get(place.partition) ?? 0);
    const stop = within(until === undefined ? (isBackward ? first : end) : (until.get(place.partition) ?? 0));
    from.set(place.partition, position);
    opposite += Math.max(0, isBackward ? end - position : position - first);
    const goal = isBackward ? Math.min(stop, position) : Math.max(stop, position);
    return { place, position, goal, window: stepRecords(input, places.length), held: [] };
  });
  const found = await merge(reader, queues, call, matches);
  const to = ({ held, position }: Queue): number => {
    const nearest = held.at(-1);
    return nearest === undefined ? position : nearest.offset + Number(isBackward);
  };
  const sum = (of: (queue: Queue) => number): number => queues.reduce((total, one) => total + Math.abs(of(one)), 0);
  const page = await decodeRecords(c, found);
  cursors.checkTopic();
  return {
    records: page.map(({ record, ...rest }: DecodedRecord) => ({ ...recordJson(record, 'text'), ...rest })),
    from: cursors.textOf(from),
    to: cursors.textOf(new Map(queues.map((queue) => [queue.place.partition, to(queue)]))),
    scanned: sum((queue) => to(queue) - (from.get(queue.place.partition) ?? 0)),
    remaining: sum((queue) => queue.goal - to(queue)),
    opposite,
  };
}

/** A search reads many records for each that it finds. */
function stepRecords({ filter = '', limit = 50 }: Browsing, partitions: number): number {
  return filter.trim() === '' ? limit : Math.ceil(Math.max(limit, 4_000) / partitions);
}

/** Takes the next record only when each partition has shown its own next one, or has none. */
async function merge(
  reader: Consumer,
  queues: readonly Queue[],
  { c, input }: Call<Browsing>,
  matches: Filter | undefined,
): Promise<StoredRecord[]> {
  const { clock } = c.var.node.platform;
  const startedMs = clock.monotonicMs();
  const isBackward = input.direction !== 'forward';
  const limits = { recordsMax: stepRecords(input, queues.length), bytesMax: browseHeldBytes / queues.length };
  const options = { ...limits, isBackward, clock, deadlineMs: startedMs + httpRecordsMsMax };
  const found: StoredRecord[] = [];
  for (let bytes = 0, steps = 0; found.length < (input.limit ?? 50) && bytes < httpReadBytesMax; ) {
    const empty = queues.filter(({ held, position, goal }) => held.length === 0 && position !== goal);
    if (empty.length > 0) {
      if (c.env.outgoing.destroyed || (steps++ > 0 && clock.monotonicMs() - startedMs > searchMsMax)) break;
      const read = await step(reader, empty, { ...options, allBytesMax: browseHeldBytesMax - heldBytes(queues) });
      const kept =
        matches && new Set((await decodeRecords(c, read.flat())).filter(matches).map(({ record }) => record));
      for (const [index, queue] of empty.entries())
        queue.held = (read[index] ?? []).filter((record) => kept?.has(record) ?? true).reverse();
      continue;
    }
    const record = nextOf(queues, isBackward)?.held.pop();
    if (record === undefined) break;
    found.push(record);
    bytes += bytesOf(record);
  }
  return found;
}

function nextOf(queues: readonly Queue[], isBackward: boolean): Queue | undefined {
  let best: { readonly queue: Queue; readonly timestamp: number } | undefined;
  for (const queue of queues) {
    const timestamp = queue.held.at(-1)?.timestamp;
    if (timestamp !== undefined && (best === undefined || timestamp >= best.timestamp === isBackward))
      best = { queue, timestamp };
  }
  return best?.queue;
}

function heldBytes(queues: readonly Queue[]): number {
  return queues.flatMap(({ held }) => held).reduce((sum, record) => sum + bytesOf(record), 0);
}
