/** Reads records: those that exist as one response, or live as server-sent events. */

import { messageOf } from '@ottla/base';
import { type Consumer, CorruptBatchError, type MissedOffsets, type TopicPartition } from '@ottla/consumer';
import { HttpError } from '@ottla/http-guards';
import { eventsQuietMs, httpReadBytesMax, httpRecordsMax, httpRecordsMsMax } from '../limits.ts';
import { routeRefusalOf } from '../refusal.ts';
import { Gaps, missedShape } from './gaps.ts';
import type { RestInput, RestResponse } from './generated/rest-types.ts';
import { jsonBytes } from './json-text.ts';
import { type Call, choice, flag, integer, list, members, type Operation, text } from './operation.ts';
import { bytesOf, recordJson, shownRecord } from './record-shape.ts';
import { type Beginning, begin, partitionsOf, startQuery } from './start-offsets.ts';

type Reading = RestInput<'readRecords'>;
type Page = RestResponse<'readRecords'>;

const query = {
  ...startQuery,
  'encoding?': choice(['text', 'base64'], 'Default: text, and base64 for bytes that are not UTF-8.'),
  'isolation?': choice(['read_committed', 'read_uncommitted'], 'Default: read_committed.'),
};

/** Markers and aborted records move a position without ending a poll, so the end is checked this often. */
export const pollMs = 50;

async function readPage(
  reader: Consumer,
  { partitions, next, ends, cursors }: Beginning,
  { c, input }: Call<Reading>,
): Promise<Page> {
  const { clock } = c.var.node.platform;
  const deadlineMs = clock.monotonicMs() + httpRecordsMsMax;
  // Reject a cursor beyond the end of a partition, because it would skip the records that are written up to it.
  const [beyond] = [...next].find(([partition, offset]) => offset > (ends.get(partition) ?? 0)) ?? [];
  if (beyond !== undefined && input.cursor !== undefined)
    throw new HttpError(409, `the cursor is beyond the end of partition ${beyond}; begin without it`);
  const isBeforeEnd = (partition: number, offset = 0): boolean => offset < (ends.get(partition) ?? 0);
  const unread = (): TopicPartition[] =>
    partitions.filter(({ partition }) => isBeforeEnd(partition, next.get(partition)));
  const records: Page['records'][number][] = [];
  let bytes = 0;
  const isFull = (): boolean => records.length >= (input.limit ?? 100) || bytes >= httpReadBytesMax;
  const page = (): Page => ({ records, cursor: cursors.textOf(next), isAtEnd: unread().length === 0 });
  for (let left = unread(); left.length > 0 && !isFull() && !c.env.incoming.ended.aborted; left = unread()) {
    if (clock.monotonicMs() > deadlineMs) {
      if (records.length > 0) break;
      const reason = reader.unreachable()[0]?.reason ?? 'no answer';
      throw new HttpError(504, `partition ${left[0]?.partition ?? 0} could not be read: ${reason}`);
    }
    reader.assign(left);
    const polled = await reader.poll(pollMs).catch((error: unknown) => {
      if (!(error instanceof CorruptBatchError)) throw error;
      // The records before the batch are returned first, so that a client which skips the batch does not lose them.
      if (records.length === 0) throw unreadableRefusal(error, { next, cursors });
    });
    if (polled === undefined) break;
    for (const record of polled) {
      if (!isBeforeEnd(record.partition, record.offset)) continue;
      if (isFull()) return page();
      records.push(recordJson(record, input.encoding ?? 'text'));
      bytes += bytesOf(record);
      next.set(record.partition, record.offset + 1);
    }
    for (const topicPartition of left) {
      const position = reader.positionNow(topicPartition) ?? next.get(topicPartition.partition) ?? 0;
      next.set(topicPartition.partition, Math.min(position, ends.get(topicPartition.partition) ?? 0));
    }
  }
  return page();
}

/** Has a cursor that continues after the batch, and keeps the positions in the other partitions. */
function unreadableRefusal(
  error: CorruptBatchError,
  { next, cursors }: Pick<Beginning, 'next' | 'cursors'>,
): HttpError {
  const cursor = cursors.textOf(new Map(next).set(error.partition, error.endOffset));
  return new HttpError(422, `${error.message}. Over HTTP, skip it with the cursor in this error`, { more: { cursor } });
}

/** Text of the stream that is written at once. */
const chunkCharsMax = 64 * 1024;

async function* eventsOf(
  reader: Consumer,
  { next, cursors, gaps }: Beginning,
  call: Call<Reading>,
): AsyncGenerator<Uint8Array, undefined> {
  const { c, param, input } = call;
  const { clock } = c.var.node.platform;
  let checkedMs = clock.monotonicMs();
  let chunk = '';
  // The text must not stay in the heap while a slow client reads it.
  const taken = (): Uint8Array => {
    const bytes = Buffer.from(chunk === '' ? ':\n\n' : chunk);
    chunk = '';
    return bytes;
  };
  const missedEvent = (gap: MissedOffsets): string => {
    next.set(gap.partition, gap.continuesAt);
    return `event: missed\nid: ${cursors.textOf(next)}\ndata: ${JSON.stringify(gap)}\n\n`;
  };
  // A client that reconnects with the id of `start` must be told of the gaps again.
  for (const { partition, offset } of gaps.all) next.set(partition, offset);
  yield Buffer.from(`event: start\nid: ${cursors.textOf(next)}\ndata: {}\n\n${gaps.take().map(missedEvent).join('')}`);
  try {
    while (true) {
      const records = await reader.poll(eventsQuietMs);
      await cursors.checkTopic();
      for (const record of records) {
        // The consumer may have met the gap before or after these records.
        for (const gap of gaps.take((one) => one.partition === record.partition && one.offset < record.offset))
          chunk += missedEvent(gap);
        next.set(record.partition, record.offset + 1);
        chunk += `id: ${cursors.textOf(next)}\ndata: ${JSON.stringify(recordJson(record, input.encoding ?? 'text'))}\n\n`;
        if (chunk.length >= chunkCharsMax) yield taken();
      }
      chunk += gaps.take().map(missedEvent).join('');
      yield taken();
      if (clock.monotonicMs() - checkedMs < eventsQuietMs) continue;
      checkedMs = clock.monotonicMs();
      const partitions = await partitionsOf(reader, param('topic'), input);
      reader.assign(partitions);
      // A new partition starts at offset 0, so that records which it has lost already are a gap.
      for (const topicPartition of partitions.filter(({ partition }) => !next.has(partition))) {
        next.set(topicPartition.partition, 0);
        reader.seek(topicPartition, 0);
      }
    }
  } catch (error) {
    const unreadable = error instanceof CorruptBatchError ? unreadableRefusal(error, { next, cursors }) : undefined;
    const code = routeRefusalOf(error)?.code ?? 'INTERNAL_ERROR';
    const failure = { error: messageOf(unreadable ?? error), code, ...unreadable?.details.more };
    yield Buffer.from(`event: failure\ndata: ${JSON.stringify(failure)}\n\n`);
  }
}

export const readOperations: readonly Operation[] = [
  {
    id: 'readRecords',
    method: 'get',
    path: '/topics/{topic}/records',
    rights: ['read topic'],
    summary: 'Reads the records that exist, by default from the earliest. Those of a partition are in order.',
    query: { ...query, 'limit?': integer('Default: 100.', 1, httpRecordsMax) },
    response: members({
      records: list(shownRecord),
      cursor: text('Continues behind these records.'),
      isAtEnd: flag('Whether no further record existed when the request began.'),
      'missed?': missedShape,
    }),
    run: async (call) => {
      const { clients, node, pages } = call.c.var;
      const gaps = new Gaps();
      const reader = clients.openReader(call.input.isolation ?? 'read_committed', gaps.add);
      try {
        const partitions = await partitionsOf(reader, call.param('topic'), call.input);
        const beginning = await begin(reader, partitions, { ...call.input, fallback: 'earliest', gaps }, node);
        return await pages.with(1, async () => {
          const page = await readPage(reader, beginning, call);
          // The consumer reads ahead. The next page reports a gap that the cursor has not passed.
          const missed = gaps.take(({ partition, offset }) => offset < (beginning.next.get(partition) ?? 0));
          return jsonBytes(missed.length === 0 ? page : { ...page, missed });
        });
      } finally {
        await clients.closeReader(reader);
      }
    },
  },
  {
    id: 'followRecords',
    method: 'get',
    path: '/topics/{topic}/events',
    rights: ['read topic'],
    summary:
      'Follows a topic, by default from its end. Each record is an event whose id is a cursor, so `Last-Event-ID` resumes on any node. The first event is named `start`; one named `missed` has offsets that were deleted before they could be read; one named `failure` ends the stream.',
    query,
    response: shownRecord,
    isStream: true,
    run: async (call) => {
      const { c, param, input } = call;
      const gaps = new Gaps();
      const reader = c.var.clients.openReader(input.isolation ?? 'read_committed', gaps.add);
      const close = (): void => void c.var.clients.closeReader(reader);
      c.env.incoming.ended.addEventListener('abort', close);
      if (c.env.incoming.ended.aborted) close();
      const cursor = c.req.header('last-event-id') ?? input.cursor;
      const partitions = await partitionsOf(reader, param('topic'), input);
      const start = { ...input, ...(cursor === undefined ? {} : { cursor }), fallback: 'latest', gaps } as const;
      const events = eventsOf(reader, await begin(reader, partitions, start, c.var.node), call);
      const body = new ReadableStream<Uint8Array>({
        pull: async (controller) => {
          const { value } = await events.next();
          if (value === undefined || c.var.hasSessionEnded?.() === true) controller.close();
          else controller.enqueue(value);
        },
      });
      return c.body(body, 200, { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' });
    },
  },
];
