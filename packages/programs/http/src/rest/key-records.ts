/** The records of one key in a topic with an index: the last one, pages of the history, and conditional appends. */

import { silentLogger } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import {
  ConflictError,
  IdReusedError,
  KeyedTopic,
  type KeyRecord,
  OttlaClientError,
  SplitKeyError,
  StalePositionError,
  serdes,
} from '@ottla/keys';
import { browseDecodedCharsMax, httpReadBytesMax, httpRecordsMax, httpRecordsMsMax } from '../limits.ts';
import { routeRefusalOf } from '../refusal.ts';
import { decoded, decodeRecords, format } from './decoding.ts';
import type { RestInput, RestResponse } from './generated/rest-types.ts';
import { type JsonBytes, jsonBytes, partsOf } from './json-text.ts';
import { keyInQuery, keyMembers } from './named-key.ts';
import {
  type Call,
  choice,
  flag,
  integer,
  list,
  members,
  type Operation,
  partitionNumber,
  type Shape,
  text,
} from './operation.ts';
import { bytesOf, recordJson, recordMembers, type StoredRecord } from './record-shape.ts';
import { bytesFrom, contentMembers, recordOf, traceHeadersOf } from './write-records.ts';

type Bytes = Uint8Array | null;

type Reading = RestInput<'readLastOfKey'>;
type Paging = RestInput<'readHistoryOfKey'>;
type Page = RestResponse<'readHistoryOfKey'>;
type ShownRecord = Page['records'][number];

const readingQuery = {
  ...keyMembers,
  'encoding?': choice(['text', 'base64'], 'Of the records. Default: text, and base64 for bytes that are not UTF-8.'),
  'isolation?': choice(['read_committed', 'read_uncommitted'], 'Default: read_committed.'),
  'keyFormat?': format,
  'valueFormat?': format,
};

const positionOrNull = (description: string): Shape => ({ ...integer(description, 0), type: ['integer', 'null'] });

/** Members that a response gets while its request runs. */
interface Remarks {
  mayBeStale?: true;
  mayBeCut?: true;
}

const lifeOfResponse = text('The life of the topic. Store it beside a position.');
const lifeOfRequest: Shape = {
  ...text('The `lifeId` that came with the position. If that is stale, the code is `STALE_POSITION`.'),
  minLength: 1,
};
const mayBeStale = flag('The request had no `lifeId`, and a restore has used its position a second time.');

const keyRecord = members({
  ...recordMembers,
  position: integer('The same as `offset`.', 0),
  'decodedKey?': decoded,
  'decodedValue?': decoded,
});

async function readPage(topic: KeyedTopic<Bytes>, call: Call<Paging>, remarks: Remarks): Promise<JsonBytes<Page>> {
  const { partition, after, before, lifeId, skipDeleted, direction, limit = 100 } = call.input;
  const { pages, node } = call.c.var;
  const key = keyInQuery(call);
  const range = { partition, after, before, lifeId, skipDeleted, backwards: direction === 'backward' };
  // The record beyond the limit shows whether another page follows.
  const history = topic.history(key, { ...range, limit: limit + 1, onDeleted: () => (remarks.mayBeCut = true) });
  // A request that waits for a leader or an index must not hold up the pages of other topics.
  let next = await history.next();
  return pages.with(1, async () => {
    const { clock } = node.platform;
    const deadlineMs = clock.monotonicMs() + httpRecordsMsMax;
    const found: StoredRecord[] = [];
    let bytes = 0;
    let foundLifeId: string | undefined;
    while (next.done !== true && found.length < limit && bytes < httpReadBytesMax && clock.monotonicMs() < deadlineMs) {
      const record = storedOf(call, key, next.value);
      found.push(record);
      foundLifeId = next.value.lifeId;
      bytes += bytesOf(record);
      next = await history.next();
    }
    const records = await shown(call, found);
    return jsonBytes({
      records,
      isAtEnd: next.done === true && records.length === found.length,
      ...(foundLifeId !== undefined && { lifeId: foundLifeId }),
      ...remarks,
    });
  });
}

function storedOf({ param }: Call<Reading>, key: Uint8Array, record: KeyRecord<Bytes>): StoredRecord {
  return { ...record, topic: param('topic'), key, offset: record.position };
}

/** Converts a prefix of the records to JSON. Decoded values can be far larger than their bytes, so the rest may wait for the next page. */
async function shown({ c, input }: Call<Reading>, found: readonly StoredRecord[]): Promise<ShownRecord[]> {
  const formats = { key: input.keyFormat ?? 'schema', value: input.valueFormat ?? 'schema', internal: undefined };
  const page: ShownRecord[] = [];
  for (let chars = 0; page.length < found.length && chars < browseDecodedCharsMax;) {
    for (const { record, ...parts } of await decodeRecords(c, found.slice(page.length), formats)) {
      page.push({ ...recordJson(record, input.encoding ?? 'text'), position: record.offset, ...parts });
      chars += (parts.decodedKey?.json?.length ?? 0) + (parts.decodedValue?.json?.length ?? 0);
    }
  }
  return page;
}

const append: Operation = {
  id: 'appendToKey',
  method: 'post',
  path: '/topics/{topic}/key/records',
  rights: ['write topic'],
  rightsNote:
    'If the topic has several partitions and the request specifies none, `read` is also needed to find the key.',
  summary:
    'Stores all records or none, if the key has the expected position. Otherwise the code is `CONFLICT`, and the failure has the current `position`. A failure has `mayBeStored` if the result is unknown.',
  body: members({
    ...keyMembers,
    expected: positionOrNull("The position of the key's last record; null if the key must have none."),
    'lifeId?': lifeOfRequest,
    'id?': { ...text('With the same id and the same `expected`, a repetition gets the first result.'), minLength: 1 },
    'deduplicate?': {
      ...text(
        'For this time, such as `24h` or milliseconds, the id is recognised whatever `expected` is. With other records, the code is `ID_REUSED`.',
      ),
      type: ['string', 'integer'],
    },
    records: { ...list(members(contentMembers)), minItems: 1, maxItems: httpRecordsMax },
  }),
  response: members({
    partition: partitionNumber,
    position: integer('Of the last record of the append.', 0),
    isRepeated: flag('Whether an earlier attempt had stored the records.'),
    lifeId: lifeOfResponse,
    'mayBeStale?': mayBeStale,
  }),
  run: (call) => {
    const { c, param, input } = call;
    const { expected, lifeId, id, deduplicate, partition } = input;
    const key = bytesFrom(input.key, input.keyEncoding, 'key') as Buffer;
    const texts = [...partsOf(partsOf(call.text).get('records') ?? '').values()];
    const common = { topic: param('topic'), trace: traceHeadersOf(c, texts.length) };
    const records = input.records.map((given, index) =>
      recordOf(common, given, texts[index] ?? '', `records/${index}/`),
    );
    return withTopic(call, async (topic, remarks) => {
      const appended = await topic.append(key, records, { expected, lifeId, id, deduplicate, partition });
      return { ...appended, ...remarks };
    });
  },
};

/** Runs `use` with a new client. That client cannot know where a position came from, so it only flags an ambiguous one as `mayBeStale`. */
async function withTopic<Result>(
  { c, param, input }: Call<Reading>,
  use: (topic: KeyedTopic<Bytes>, remarks: Remarks) => Promise<Result>,
): Promise<Result> {
  const remarks: Remarks = {};
  const warn = (event: string): void => {
    if (event === 'keys.position.ambiguous') remarks.mayBeStale = true;
  };
  const topic = new KeyedTopic(param('topic'), {
    ...c.var.clients.options,
    serde: serdes.bytes,
    onAmbiguousPosition: 'warn',
    logger: { ...silentLogger, warn },
    isolationLevel: input.isolation ?? 'read_committed',
    requestTimeoutMs: httpRecordsMsMax / 2,
    timeoutMs: httpRecordsMsMax,
  });
  c.env.incoming.ended.addEventListener('abort', () => void topic.close(0));
  try {
    return await use(topic, remarks);
  } catch (error) {
    throw keyRefusalOf(error, c.req.method === 'POST') ?? error;
  } finally {
    await topic.close(0);
  }
}

function keyRefusalOf(error: unknown, isAppend: boolean): HttpError | undefined {
  const refusal = routeRefusalOf(error);
  if (refusal === undefined || !(error instanceof OttlaClientError)) return refusal;
  const { status, message, code } = refusal;
  const more = isAppend && error.outcome === 'unknown' ? { mayBeStored: true } : {};
  if (error instanceof ConflictError)
    return new HttpError(409, message, { more: { position: error.position, ...more } });
  if (error instanceof IdReusedError)
    return new HttpError(422, message, { code: 'ID_REUSED', more: { position: error.position } });
  if (error instanceof SplitKeyError)
    return new HttpError(409, message, { code: 'SPLIT_KEY', more: { partitions: error.partitions } });
  if (error instanceof StalePositionError) return new HttpError(409, message, { code: 'STALE_POSITION' });
  if (code === 'OFFSET_OUT_OF_RANGE')
    return new HttpError(409, message.replace('skipDeleted: true', 'skipDeleted=true'), { code });
  return new HttpError(status, message, { code, more });
}

export const keyRecordOperations: readonly Operation[] = [
  {
    id: 'readLastOfKey',
    method: 'get',
    path: '/topics/{topic}/key',
    rights: ['read topic'],
    summary: 'Reads the last record of a key. The topic needs the config `key.index.enable`.',
    query: readingQuery,
    response: members({
      position: positionOrNull('Null if the key has no record.'),
      'record?': keyRecord,
      'lifeId?': lifeOfResponse,
    }),
    run: async (call) => {
      const key = keyInQuery(call);
      const last = await withTopic(call, (topic) => topic.last(key, { partition: call.input.partition }));
      if (last === undefined) return { position: null };
      const [record] = await shown(call, [storedOf(call, key, last)]);
      return { position: last.position, record, lifeId: last.lifeId };
    },
  },
  {
    id: 'readHistoryOfKey',
    method: 'get',
    path: '/topics/{topic}/key/records',
    rights: ['read topic'],
    summary:
      'Reads a page of the records of a key. For the next page, pass the position of its last record as `after`, or backward as `before`.',
    query: {
      ...readingQuery,
      'direction?': choice(['forward', 'backward'], 'Default: forward, with the oldest record first.'),
      'after?': integer('Only records after this position.', 0),
      'before?': integer('Only records before this position.', 0),
      'lifeId?': lifeOfRequest,
      'limit?': integer('Default: 100.', 1, httpRecordsMax),
      'skipDeleted?': flag('Continue if offsets beyond `after` are deleted. Default: the status is 409.'),
    },
    response: members({
      records: list(keyRecord),
      isAtEnd: flag('Whether the range has no further record.'),
      'lifeId?': lifeOfResponse,
      'mayBeStale?': mayBeStale,
      'mayBeCut?': flag('Older offsets are deleted, so the key may have had more records.'),
    }),
    run: (call) => withTopic(call, (topic, remarks) => readPage(topic, call, remarks)),
  },
  append,
];
