/**
 * The task of the source. The change stream begins before the snapshot, which reads chunks in the order of `_id`. A chunk is never older
 * than the changes before it, and all later changes follow it, so the last event of each document is its current state.
 *
 * It stores three kinds of position: the stream's, one for each collection that is not fully copied, and the filter settings. If those
 * change, the added collections are copied. A collection that is created later needs no copy, because the stream has all its documents.
 */
import {
  ConnectConfigError,
  type ConnectRecord,
  type JsonObject,
  type SourceBatch,
  type SourceContext,
  type SourcePosition,
  type SourceTask,
  warn,
} from '@ottla/connect';
import type { ChangeStream, ClientSession, Document, Timestamp } from 'mongodb';
import { BsonText } from './bson-text.ts';
import { bsonOfText } from './bson-values.ts';
import { Capture, nameOf, structuralChanges } from './capture.ts';
import { type Connection, codeOf, connectSource, explained, operationTimeOf } from './client.ts';
import { type Change, Events, type Namespace, Topics } from './events.ts';
import { isEventLost, type LastEvent, lastEventOf } from './last-event.ts';
import { batchBytesMax, snapshotStreamPauseMs } from './limits.ts';
import { type SourceConfig, sourceSettings } from './settings.ts';

/** The stored position. The stream continues behind `resume_token`, or else behind the time `sec` and `ord`. */
type Offset = {
  readonly resume_token: string | null;
  readonly sec: number;
  readonly ord: number;
  readonly last_event: LastEvent | null;
};

/** A collection that is not fully copied. */
interface Uncopied {
  readonly ns: Namespace;
  /** The last `_id` that was read, as Extended JSON. */
  afterId: string | null;
}

/** For `ChangeStreamHistoryLost` and `ChangeStreamFatalError`. */
const lostPositionReasons = new Map<unknown, string>([
  [
    286,
    "MongoDB's oplog does not have the changes behind the stored position any more. Deletions in the gap are missed. A larger oplog prevents this.",
  ],
  [
    280,
    'MongoDB cannot find the event at the stored position. The database may have been restored from a backup, or changed settings exclude that event. Documents that are gone stay in their topics.',
  ],
]);

const restoredReason =
  'MongoDB is missing a change that the source has already published, so it was probably restored from a backup. Documents that are gone stay in their topics.';

/** `BSONObjectTooLarge`. */
const tooLargeCode = 10_334;

export async function startSource(config: SourceConfig, context: SourceContext): Promise<SourceTask> {
  const capture = new Capture(config);
  const partition = { server_id: config['topic.prefix'] };
  const stored = context.position(partition);
  const connection = await connectSource(config, context);
  try {
    const time = await operationTimeOf(connection);
    const { versionArray } = await connection.client.db('admin').command({ buildInfo: 1 });
    const [major = 0, minor = 0, patch = 0] = versionArray as number[];
    const splits = major > 6 || (major === 6 && minor === 0 && patch >= 9);
    const offset = stored === undefined ? offsetAt(time) : offsetOf(stored);
    const topics = new Topics(config, (message) => {
      throw new ConnectConfigError(message);
    });
    const source = new MongoSource({ config, context, connection, capture, partition, splits, topics }, offset, time);
    // A user who only follows changes may lack the right to list collections.
    for (const warning of await capture.warnings(connection.client).catch(() => [])) warn(context, warning);
    for (const ns of await capture.collections(connection.client).catch(() => [])) topics.claim(ns);
    await source.planSnapshot(stored === undefined);
    return source;
  } catch (thrown) {
    await connection.close();
    throw explained(thrown);
  }
}

function offsetAt({ t, i }: Timestamp): Offset {
  return { resume_token: null, sec: t, ord: i, last_event: null };
}

function offsetOf(stored: JsonObject): Offset {
  const token = typeof stored['resume_token'] === 'string' ? stored['resume_token'] : null;
  const { sec = 0, ord = 0 } = stored;
  if (typeof sec !== 'number' || typeof ord !== 'number' || !/^(?:[\da-f]{2})+$/i.test(token ?? (sec > 0 ? '00' : '')))
    throw new ConnectConfigError(
      'The stored offset needs a hexadecimal resume_token, or the numbers sec and ord. Correct or delete it.',
    );
  return { resume_token: token, sec, ord, last_event: lastEventOf(stored) };
}

interface Parts {
  readonly config: SourceConfig;
  readonly context: SourceContext;
  readonly connection: Connection;
  readonly capture: Capture;
  readonly partition: JsonObject;
  /** Whether the server can send an event above 16 MB in parts. */
  readonly splits: boolean;
  readonly topics: Topics;
}

class MongoSource implements SourceTask {
  readonly #parts: Parts;
  readonly #text: BsonText;
  readonly #events: Events;
  /** Makes each chunk wait until a majority has all writes up to the last change that was read. */
  readonly #session: ClientSession;
  #offset: Offset;
  #stream: ChangeStream<Document, Change> | undefined;
  /** Set at the start, and when a cursor closes: the driver then resumes by itself, perhaps on a restored server. */
  #isRestoreCheckDue = true;
  #uncopied: Uncopied[] = [];
  /** The snapshot and settings positions to store with the next batch. */
  #positions: SourcePosition[] = [];
  /** When the snapshot must next pause for the stream (monotonic). 0 after a restart, because its position may soon leave the oplog. */
  #streamDueMs = 0;
  #positionDueMs = 0;

  constructor(parts: Parts, offset: Offset, time: Timestamp) {
    this.#parts = parts;
    this.#offset = offset;
    this.#text = new BsonText(parts.connection.driver);
    this.#events = new Events(parts.config, this.#text, parts.topics);
    this.#session = parts.connection.client.startSession({ causalConsistency: true });
    this.#session.advanceOperationTime(time);
  }

  /** Finds the collections to copy: all at the first start, and later the unfinished ones and those that the settings add. */
  async planSnapshot(isFirst: boolean): Promise<void> {
    const { capture, config, connection, context, partition } = this.#parts;
    const ofChoice = { ...partition, settings: 'capture' };
    const before = capture.with(context.position(ofChoice) ?? capture.choice);
    const isChanged = JSON.stringify(before.choice) !== JSON.stringify(capture.choice);
    const unfinished = context.positions.filter(
      (one) => 'collection' in one.partition && one.partition['server_id'] === partition['server_id'],
    );
    const hasSnapshot = config['snapshot.mode'] !== 'no_data' && config['snapshot.mode'] !== 'never';
    const mayCopy = hasSnapshot && (isFirst || isChanged || unfinished.length > 0);
    const collections = mayCopy ? await capture.collections(connection.client) : [];
    this.#uncopied = collections.flatMap((ns) => {
      const stored = context.position({ ...partition, collection: nameOf(ns) });
      if (isFirst || !before.has(ns)) return [{ ns, afterId: null }];
      return stored === undefined ? [] : [{ ns, afterId: typeof stored['id'] === 'string' ? stored['id'] : null }];
    });
    this.#positions = [
      { partition: ofChoice, offset: capture.choice },
      ...unfinished.map((one) => ({ partition: one.partition, offset: null })),
      ...this.#uncopied.map(({ ns, afterId }) => this.#positionOf(ns, { id: afterId })),
    ];
    if (isFirst) this.#streamDueMs = context.clock.monotonicMs() + snapshotStreamPauseMs;
    if (isFirst && hasSnapshot && collections.length === 0)
      context.logger.warn('mongodb.snapshot.empty', { reason: 'no collection matches the settings yet' });
  }

  async poll(): Promise<SourceBatch> {
    const { config, context, partition } = this.#parts;
    const isSnapshotOnly = config['snapshot.mode'] === 'initial_only';
    const nowMs = context.clock.monotonicMs();
    const [uncopied] = this.#uncopied;
    const takePositions = (): SourcePosition[] => [{ partition, offset: this.#offset }, ...this.#positions.splice(0)];
    if (isSnapshotOnly && uncopied === undefined) return { records: [], positions: takePositions(), done: true };
    const isChunkDue = uncopied !== undefined && (isSnapshotOnly || nowMs < this.#streamDueMs);
    const reading = isChunkDue ? this.#readChunk(uncopied) : this.#readChanges();
    const records = await reading.catch((thrown: unknown) => this.#recover(thrown));
    if (records.length === 0 && this.#positions.length === 0 && nowMs < this.#positionDueMs) return { records };
    this.#positionDueMs = nowMs + (config['heartbeat.interval.ms'] || sourceSettings['heartbeat.interval.ms'].default);
    return { records, positions: takePositions() };
  }

  stop(): Promise<void> {
    return this.#parts.connection.close();
  }

  #positionOf(ns: Namespace, offset: JsonObject | null): SourcePosition {
    return { partition: { ...this.#parts.partition, collection: nameOf(ns) }, offset };
  }

  async #readChunk(uncopied: Uncopied): Promise<ConnectRecord[]> {
    const { ns } = uncopied;
    const { documents, isLast } = await this.#find(ns, uncopied.afterId);
    const last = documents.at(-1);
    if (isLast) this.#uncopied.shift();
    else if (last !== undefined) uncopied.afterId = this.#text.id(last, 'strict');
    this.#positions.push(this.#positionOf(ns, isLast ? null : { id: uncopied.afterId }));
    return this.#events.ofDocuments(ns, documents, this.#parts.context.clock.wallMs());
  }

  /** Reads the next chunk after `afterId`. It uses `min` and not `$gt`, which finds only ids of the same type. */
  async #find({ db, coll }: Namespace, afterId: string | null): Promise<{ documents: Uint8Array[]; isLast: boolean }> {
    const { connection, config } = this.#parts;
    const limit = config['max.batch.size'] + (afterId === null ? 0 : 1);
    const cursor = connection.client
      .db(db)
      .collection(coll)
      .find<Uint8Array>(
        {},
        {
          ...{ sort: { _id: 1 }, hint: { _id: 1 }, limit, batchSize: limit, raw: true },
          ...{ session: this.#session, readConcern: { level: 'majority' } },
          ...(afterId === null ? {} : { min: { _id: bsonOfText(connection.driver, afterId) } }),
        },
      );
    const documents: Uint8Array[] = [];
    let [count, bytes] = [0, 0];
    try {
      while (bytes < batchBytesMax && (await cursor.hasNext())) {
        for (const document of cursor.readBufferedDocuments()) {
          count += 1;
          if (count === 1 && this.#text.id(document, 'strict') === afterId) continue;
          documents.push(document);
          bytes += document.length;
        }
      }
    } finally {
      await cursor.close();
    }
    return { documents, isLast: bytes < batchBytesMax && count < limit };
  }

  /** Takes one response of the server. */
  async #readChanges(): Promise<ConnectRecord[]> {
    const { capture, connection, context } = this.#parts;
    if (await this.#isRestored()) return this.#startOver(restoredReason);
    const { resume_token: token, sec, ord } = this.#offset;
    const startAtOperationTime = new connection.driver.Timestamp({ t: sec, i: ord + 1 });
    this.#stream ??= capture
      .watch(
        connection.client,
        token === null ? { startAtOperationTime } : { startAfter: { _data: token } },
        this.#parts.splits,
      )
      .on('close', () => {
        this.#isRestoreCheckDue = true;
      });
    const stream = this.#stream;
    const records: ConnectRecord[] = [];
    let last: Change | undefined;
    let lastEvent = this.#offset.last_event;
    do {
      let change = await stream.tryNext();
      if (change === null) break;
      while (change.splitEvent !== undefined && change.splitEvent.fragment < change.splitEvent.of)
        change = { ...change, ...(await stream.next()) };
      last = change;
      if (structuralChanges.includes(change.operationType)) this.#handleDropOrRename(change);
      const published = this.#events.ofChange(change, context.clock.wallMs());
      if (published.length > 0)
        lastEvent = { target: capture.target, sec: change.clusterTime.t, ord: change.clusterTime.i };
      records.push(...published);
    } while (stream.bufferedCount() > 0);
    if (await this.#isRestored()) return this.#startOver(restoredReason);
    // The server ends the stream if its database or collection is dropped.
    const isEnded = last?.operationType === 'invalidate';
    const resumeToken = (isEnded ? last?._id : stream.resumeToken) as Change['_id'] | null | undefined;
    const { t, i } = last?.clusterTime ?? { t: sec, i: ord };
    this.#offset = { resume_token: resumeToken?._data ?? token, sec: t, ord: i, last_event: lastEvent };
    if (last !== undefined) this.#session.advanceOperationTime(last.clusterTime);
    if (records.length < this.#parts.config['max.batch.size'])
      this.#streamDueMs = context.clock.monotonicMs() + snapshotStreamPauseMs;
    if (isEnded) await this.#closeStream();
    return records;
  }

  async #isRestored(): Promise<boolean> {
    if (!this.#isRestoreCheckDue) return false;
    const isLost = await isEventLost(this.#offset.last_event, this.#parts);
    this.#isRestoreCheckDue = isLost;
    return isLost;
  }

  /** MongoDB sends no events for the affected documents. So this warns, and copies a collection that was renamed to a captured name. */
  #handleDropOrRename({ operationType: operation, ns, to }: Change): void {
    const { capture, config, context } = this.#parts;
    if (capture.has(ns)) {
      context.logger.warn('mongodb.change.skipped', { operation, collection: nameOf(ns) });
      warn(context, `${nameOf(ns)} was ${to === undefined ? 'dropped' : 'renamed'}. Its documents stay in the topic.`);
    }
    if (to === undefined || !capture.has(to)) return;
    const copies = config['snapshot.mode'] !== 'no_data' && config['snapshot.mode'] !== 'never';
    const fate = copies ? 'Its documents are copied' : 'Its documents are not copied, because of snapshot.mode';
    warn(
      context,
      `A collection was renamed to ${nameOf(to)}. ${fate}. Documents that had that name before stay in the topic.`,
    );
    if (!copies) return;
    this.#uncopied = [...this.#uncopied.filter((one) => nameOf(one.ns) !== nameOf(to)), { ns: to, afterId: null }];
    this.#positions.push(this.#positionOf(to, { id: null }));
  }

  #recover(cause: unknown): Promise<ConnectRecord[]> {
    if (codeOf(cause) === tooLargeCode)
      throw new ConnectConfigError(
        'A change event is larger than 16 MB, and the server cannot split it. Upgrade to MongoDB 7, or set capture.mode to change_streams.',
        { cause },
      );
    const reason = lostPositionReasons.get(codeOf(cause));
    if (reason === undefined) throw explained(cause);
    return this.#startOver(reason, { cause });
  }

  /** Plans a new snapshot if `snapshot.mode` allows it, and throws otherwise. */
  async #startOver(reason: string, options?: ErrorOptions): Promise<ConnectRecord[]> {
    const { config, connection, context } = this.#parts;
    if (config['snapshot.mode'] !== 'when_needed')
      throw new ConnectConfigError(
        `${reason} For a new snapshot, delete the offsets of the connector (ottla connect run --reset-offsets), or set snapshot.mode to when_needed.`,
        options,
      );
    context.logger.warn('mongodb.snapshot.repeated', { reason });
    warn(context, `${reason} All collections are copied again.`);
    await this.#closeStream();
    const time = await operationTimeOf(connection);
    this.#session.advanceOperationTime(time);
    this.#offset = offsetAt(time);
    await this.planSnapshot(true);
    return [];
  }

  async #closeStream(): Promise<void> {
    await this.#stream?.close();
    this.#stream = undefined;
  }
}
