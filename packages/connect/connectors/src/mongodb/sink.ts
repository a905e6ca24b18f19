/**
 * The task of the sink. `put` resolves when a majority has the writes. Usually only the last write of each document is sent, in no order.
 * If the server refuses one, the writes of that document are repeated in order, and only the refused ones are rejected.
 */
import { forEachParallel, isError, messageOf } from '@ottla/base';
import {
  DataError,
  loadDriver,
  rethrow,
  type SinkContext,
  type SinkDryRun,
  type SinkRecord,
  type SinkTask,
} from '@ottla/connect';
import type { Collection, WriteError } from 'mongodb';
import { type Connection, connect, explained } from './client.ts';
import { collectionWritesMax } from './limits.ts';
import { type SinkConfig, sinkSettings } from './settings.ts';
import { type Write, Writes } from './writes.ts';

/** The codes of errors that concern one document: its values, names, id and size, a unique index, a validator, a geometry. */
const documentCodes: readonly number[] = [
  2, 9, 14, 15, 28, 40, 52, 53, 54, 56, 57, 61, 66, 121, 171, 10_334, 11_000, 16_755, 17_419, 17_420,
];
const pathNotViable = 28;

interface Refusal {
  readonly index: number;
  readonly code: number;
  readonly message: string;
}

export async function startSink(config: SinkConfig, context: SinkContext): Promise<SinkTask> {
  const connection = await connect(config['connection.uri'], context);
  const writes = new Writes(connection.driver, config);
  const database = connection.client.db(config.database, { writeConcern: { w: 'majority' } });
  return {
    needsKeyOrder: true,
    needsAllRecords: true,
    behindAdvice: 'If the server is far away, raise max.batch.size.',
    batchRecordsMax: config['max.batch.size'] || sinkSettings['max.batch.size'].default,
    put: async (records) => {
      const byCollection = new Map<string, Write[]>();
      for (const record of records) {
        const name = config['topic.override'][`${record.topic}.collection`] || config.collection || record.topic;
        const list = byCollection.getOrInsert(name, []);
        try {
          list.push(...writes.of(record));
        } catch (thrown) {
          await reject(context, record, messageOf(thrown));
        }
      }
      await forEachParallel([...byCollection], collectionWritesMax, ([name, list]) =>
        new Batch(connection, database.collection(name), context).write(list),
      );
    },
    stop: connection.close,
  };
}

export async function dryRunOf(config: SinkConfig): Promise<SinkDryRun> {
  const writes = new Writes(await loadDriver('mongodb', () => import('mongodb').catch(rethrow)), config);
  return { tryRecord: (record) => void writes.of(record) };
}

const reject = (context: SinkContext, record: SinkRecord, reason: string): Promise<void> =>
  context.reject(record, new DataError(`MongoDB cannot store the record: ${reason}`));

class Batch {
  readonly #connection: Connection;
  readonly #collection: Collection;
  readonly #context: SinkContext;

  constructor(connection: Connection, collection: Collection, context: SinkContext) {
    this.#connection = connection;
    this.#collection = collection;
    this.#context = context;
  }

  async write(writes: readonly Write[]): Promise<void> {
    const last = [...new Map(writes.map((write) => [write.key, write])).values()];
    const ordered = new Set(last.filter(({ kind }) => kind === 'update').map(({ key }) => key));
    // Deletions come first, because they free the values of unique indexes.
    for (const kind of ['delete', 'replace']) {
      const part = await this.#insertNew(last.filter((write) => write.kind === kind));
      const refusals = await this.#send(part, false);
      for (const index of typeof refusals === 'string' ? part.keys() : refusals.map((one) => one.index))
        ordered.add(part[index]?.key ?? '');
    }
    await this.#writeInOrder(writes.filter(({ key }) => ordered.has(key)));
  }

  /** Inserts the documents that are probably new, which is several times faster than an upsert. Returns the writes that remain. */
  async #insertNew(writes: readonly Write[]): Promise<Write[]> {
    const inserts = writes.flatMap((write) =>
      write.isNew === true && 'replaceOne' in write.operation
        ? [{ ...write, operation: { insertOne: { document: write.operation.replaceOne.replacement } } }]
        : [],
    );
    const refusals = await this.#send(inserts, false);
    const done = new Set(typeof refusals === 'string' ? [] : inserts.map(({ key }) => key));
    if (typeof refusals !== 'string') for (const { index } of refusals) done.delete(inserts[index]?.key ?? '');
    return writes.filter(({ key }) => !done.has(key));
  }

  async #writeInOrder(writes: readonly Write[]): Promise<void> {
    for (let rest = writes; rest.length > 0;) {
      const refusals = await this.#send(rest, true);
      if (typeof refusals === 'string' && rest.length > 1) {
        await this.#writeInOrder(rest.slice(0, rest.length >> 1));
        rest = rest.slice(rest.length >> 1);
        continue;
      }
      const [refusal] = typeof refusals === 'string' ? [{ index: 0, code: 0, message: refusals }] : refusals;
      const write = refusal && rest[refusal.index];
      if (refusal === undefined || write === undefined) return;
      // After a snapshot or a restart, an update may meet a later state of its document, which lacks the path.
      if (write.kind === 'update' && refusal.code === pathNotViable)
        this.#context.logger.warn('mongodb.update.skipped', { ...write.record.origin });
      else await reject(this.#context, write.record, refusal.message);
      rest = rest.slice(refusal.index + 1);
    }
  }

  /** Returns the writes that the server has refused, or the reason why the driver cannot encode one, which it does not name. */
  async #send(writes: readonly Write[], ordered: boolean): Promise<readonly Refusal[] | string> {
    if (writes.length === 0) return [];
    const { driver } = this.#connection;
    try {
      await this.#collection.bulkWrite(
        writes.map(({ operation }) => operation),
        { ordered, forceServerObjectId: true },
      );
      return [];
    } catch (thrown) {
      const isBulk = thrown instanceof driver.MongoBulkWriteError;
      const errors =
        isBulk && thrown.result.getWriteConcernError() === undefined ? [thrown.writeErrors as WriteError[]].flat() : [];
      if (errors.length > 0 && errors.every(({ code }) => documentCodes.includes(code)))
        return errors.map(({ index, code, errmsg = `error ${code}` }) => ({ index, code, message: errmsg }));
      const cause: unknown = isBulk ? thrown.errorResponse : thrown;
      if (
        driver.BSON.BSONError.isBSONError(cause) ||
        cause instanceof driver.MongoInvalidArgumentError ||
        (isError(cause) && cause.name === 'RangeError')
      )
        return cause.message;
      throw explained(thrown);
    }
  }
}
