/** A sink that writes each batch and its offsets in one transaction, so that each record takes effect once. */
import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  type EarlierOffset,
  type Finding,
  type PartitionOffset,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
  warn,
} from '@ottla/connect';
import { bytesOf, fullName } from '../database.ts';
import { batchesOfBacklog, encodedRowsPerTurn, smallBatchBytesMax } from '../limits.ts';
import type { SinkConfig } from '../settings.ts';
import { Migrations } from './migrations.ts';
import { type Offsets, offsetsTableOf, TakenOverError } from './offsets.ts';
import { Postponed } from './postponed.ts';
import { type Row, Rows } from './rows.ts';
import { contentOf } from './shapes.ts';
import { type Step, stepsOf } from './steps.ts';
import type { Writer } from './writer.ts';

const foreignKeyAdvice = 'Topics keep no order between tables. Set foreign.keys to ignore.';

/** Records that were rejected or change nothing have no row, but their offsets are stored too. */
interface Batch {
  readonly records: SinkRecord[];
  readonly rows: Row[];
}

export class TableSink implements SinkTask {
  readonly batchRecordsMax: number;
  readonly needsKeyOrder: boolean;
  readonly needsAllRecords = true;
  readonly behindAdvice = 'If the database is far away, raise batch.size.';
  /** Another task would write rows of the old form after this one has changed the table. */
  readonly needsWholeTopics: boolean;
  readonly #writer: Writer;
  readonly #offsets: Offsets;
  readonly #context: SinkContext;
  readonly #rows: Rows;
  /** Whether an error only postpones the records of its topic. Otherwise it fails the task. */
  readonly #postponesErrors: boolean;
  /** The topics whose records are skipped now and read again later. Undefined if the settings never postpone any. */
  readonly #postponed: Postponed | undefined;
  /** The part of the current `put` that is not sent. */
  #batch: Batch = { records: [], rows: [] };
  /** The table of the last statement in the open transaction. */
  #lastTable: string | undefined;
  /** The topics that had stored offsets at an assignment. */
  readonly #resumed = new Set<string>();
  /** The transaction of the last batch. Unless that is small, it runs while the next batch is decoded. */
  #writing: Promise<void> = Promise.resolve();
  #batchesSinceFull = Infinity;

  constructor(config: SinkConfig, writer: Writer, offsets: Offsets, context: SinkContext) {
    this.batchRecordsMax = config['batch.size'];
    const migrates = config['auto.migrate'];
    this.needsKeyOrder = config['primary.key.mode'] !== 'none';
    this.needsWholeTopics = migrates;
    this.#postponed =
      migrates || config['truncate.enabled']
        ? new Postponed((message, topic) => warn(context, message, topic))
        : undefined;
    this.#postponesErrors = migrates;
    this.#writer = writer;
    this.#offsets = offsets;
    this.#context = context;
    this.#rows = new Rows(config, writer, {
      untilIdle: () => this.#writing,
      warn: (message) => warn(context, message),
      logger: context.logger,
      written: this.#resumed,
      migrations: migrates ? new Migrations(writer, context, config['delete.enabled']) : undefined,
      beforeMigration: async ({ origin }) => {
        await this.#drain();
        if (this.#postponed?.drops(origin) === true) throw new Error('Earlier records of the topic wait.');
        await offsets.checkOwner([origin]);
      },
    });
  }

  async open(partitions: readonly TopicPartition[]): Promise<PartitionOffset[]> {
    await this.#writing;
    const stored = await this.#offsets.assign(partitions);
    for (const topic of await this.#offsets.writtenTopics()) this.#resumed.add(topic);
    return stored;
  }

  earlierOffsets(partitions: readonly TopicPartition[]): Promise<EarlierOffset[]> {
    return this.#offsets.earlier(partitions);
  }

  /**
   * Turns the records into rows and starts their transaction. It waits for the commit only if the batch is small and there is no backlog.
   */
  async put(records: readonly SinkRecord[]): Promise<void> {
    this.#batch = { records: [], rows: [] };
    for (const record of records) {
      if (this.#postponed?.drops(record.origin) === true) continue;
      try {
        const made = this.#rows.of(record);
        const row = made instanceof Promise ? await made : made;
        if (row?.action === 'truncate') await this.#truncateOrPostpone(row);
        else if (row !== undefined) this.#batch.rows.push(row);
      } catch (error) {
        await this.#rejectOrPostpone(record, error);
      }
      if (this.#batch.records.push(record) % encodedRowsPerTurn === 0)
        await new Promise<void>((resolve) => this.#context.timers.soon(resolve));
    }
    // A batch that is taken during a short transaction would be small too, and would only wait for its end.
    // On a backlog, the next batch may be full: the merge of partitions cuts some short while it waits for a fetch.
    this.#batchesSinceFull = records.length >= this.batchRecordsMax ? 0 : this.#batchesSinceFull + 1;
    await (this.#batchesSinceFull > batchesOfBacklog && this.#isSmall(this.#batch) ? this.#drain() : this.#send());
  }

  flush(): Promise<void> {
    return this.#writing;
  }

  /** The offsets to read again. Forgets the cached tables, because someone may fix one before its records return. */
  takePostponed(): PartitionOffset[] {
    if (this.#postponed?.isEmpty !== false) return [];
    this.#rows.forgetTables();
    return this.#postponed.take();
  }

  async close(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#postponed === undefined) return;
    await this.#writing;
    this.#postponed.resolve(partitions);
  }

  stop(): Promise<void> {
    return this.#writer.database.close();
  }

  /** Partitions have no common order, so a TRUNCATE in one could delete later rows of another, or miss earlier ones. */
  async #truncateOrPostpone(row: Row): Promise<void> {
    const { topic, partition } = row.record.origin;
    if (((await this.#context.partitionCountOf?.(topic)) ?? partition + 1) === 1) {
      this.#batch.rows.push(row);
      return;
    }
    await this.#drain();
    // The advice has --force, because the new copy must delete all truncated keys, which exceeds its usual limit.
    const command = this.#context.rebuildCommandOf?.(topic) ?? 'ottla connect rebuild';
    this.#postponed?.add(
      topic,
      `The topic has several partitions, so its TRUNCATE could delete later rows. To fill the table from a new copy, run: ${command} --force`,
    );
  }

  async #rejectOrPostpone(record: SinkRecord, cause: unknown): Promise<void> {
    await this.#writing;
    try {
      if (!(cause instanceof DataError)) throw cause;
      await this.#context.reject(record, cause);
    } catch (error) {
      if (!this.#postponesErrors || error instanceof TakenOverError) throw error;
      await this.#drain();
      // A lost connection concerns all tables, and only a restart mends it.
      await this.#writer.database.query('select 1');
      this.#postponed?.add(record.origin.topic, messageOf(error));
    }
  }

  #isSmall({ records, rows }: Batch): boolean {
    if (records.length >= this.batchRecordsMax / 2) return false;
    return rows.reduce((bytes, { values }) => bytes + bytesOf(values), 0) <= smallBatchBytesMax;
  }

  async #drain(): Promise<void> {
    await this.#send();
    await this.#writing;
  }

  /** Resolves when the transaction of the batch before has ended. */
  async #send(): Promise<void> {
    const batch = this.#batch;
    this.#batch = { records: [], rows: [] };
    const steps = stepsOf(batch.rows);
    await this.#writing;
    this.#writing = this.#commit(batch, steps);
    // The next call reports the error.
    this.#writing.catch(() => undefined);
  }

  /** If a table fails, its topics are postponed, and the transaction is repeated without them. */
  async #commit(batch: Batch, steps: readonly Step[]): Promise<void> {
    const postponed = this.#postponed;
    let { records, rows } = batch;
    if (postponed?.isEmpty === false) {
      records = records.filter(({ origin }) => !postponed.drops(origin));
      rows = rows.filter(({ record }) => !postponed.drops(record.origin));
    }
    if (records.length === 0) return;
    const ends = endsOf(records);
    await this.#offsets.begin(ends);
    try {
      await this.#write(rows, rows === batch.rows ? steps : stepsOf(rows));
    } catch (error) {
      const failed = rows.filter(({ target }) => target.table === this.#lastTable);
      if (!this.#postponesErrors || failed.length === 0) throw error;
      await this.#writer.end('rollback');
      for (const { record } of failed) postponed?.add(record.origin.topic, messageOf(error));
      return this.#commit(batch, steps);
    }
    await this.#offsets.commit(ends);
    postponed?.resolve(ends);
  }

  /** If the server refuses a value, each half is tried in turn, until only the bad rows are left. `whole` has the steps of a whole batch. */
  async #write(rows: readonly Row[], whole?: readonly Step[]): Promise<void> {
    const { database } = this.#writer;
    const [first] = rows;
    if (first === undefined) return;
    await database.query('savepoint batch');
    let refusal: unknown;
    try {
      // TRUNCATE would commit MySQL's transaction.
      for (const step of whole ?? stepsOf(rows)) {
        this.#lastTable = step.target.table;
        if (step.action === 'truncate') await database.query(`delete from ${step.target.table}`);
        else await this.#writer.write(step.action, step.target, step.rows);
      }
    } catch (error) {
      if (!this.#writer.isDataError(error)) throw error;
      refusal = error;
      await database.query('rollback to savepoint batch');
    }
    // The commit releases the savepoint of a whole batch.
    if (refusal !== undefined || whole === undefined) await database.query('release savepoint batch');
    if (refusal === undefined) return;
    if (rows.length === 1) return this.#reject(first, refusal);
    await this.#write(rows.slice(0, rows.length >> 1));
    await this.#write(rows.slice(rows.length >> 1));
  }

  async #reject({ record, target }: Row, cause: unknown): Promise<void> {
    const refusal = `${target.table} refuses the row: ${messageOf(cause)}`;
    if (!this.#writer.isForeignKeyError(cause)) return this.#context.reject(record, new DataError(refusal, { cause }));
    const message = `${refusal}. ${foreignKeyAdvice}`;
    try {
      await this.#context.reject(record, new DataError(message, { cause }));
    } catch (error) {
      // The row of a change event is good and has only come early, so the worker's advice to skip it would lose it.
      throw error instanceof DataError && contentOf(record).op !== '' ? new ConnectConfigError(message) : error;
    }
    warn(
      this.#context,
      `Rows of ${target.table} were skipped, because a foreign key has refused them. ${foreignKeyAdvice}`,
    );
  }
}

export async function checkSink(config: SinkConfig, writer: Writer): Promise<Finding[]> {
  const name = offsetsTableOf(config['offsets.table'], writer);
  const exists = (await writer.database.describe(name)) !== undefined;
  const problem = await writer.problemOf(name.schema, !exists);
  if (problem !== undefined) return [{ level: 'error', message: problem }];
  return [
    { level: 'ok', message: `The offsets ${exists ? 'are' : 'will be'} kept in ${fullName(name)}.` },
    ...(await applyForeignKeys(config, writer)).map((message) => ({ level: 'warning', message }) as const),
  ];
}

/** Turns foreign keys off for the sink's writes, or returns a warning about those that there are. */
export async function applyForeignKeys(config: SinkConfig, writer: Writer): Promise<string[]> {
  if (config['foreign.keys'] === 'ignore') return writer.ignoreForeignKeys().then(() => []);
  const parts = config['table.name.format'].replace(/\$\{[^}]*\}/g, '*').split('.');
  const [schema, table] = [parts.at(-2) ?? writer.database.defaultSchema, parts.at(-1) ?? ''];
  const referring = (await writer.referringTables(schema)).filter((one) => table.includes('*') || one === table);
  const message = `Tables of ${schema} have foreign keys: ${referring.join(', ')}. If the sink writes them, it can fail, or with errors.tolerance all lose rows. ${foreignKeyAdvice}`;
  return referring.length === 0 ? [] : [message];
}

/** The offsets behind the records. */
function endsOf(records: readonly SinkRecord[]): PartitionOffset[] {
  const ends = new Map<string, PartitionOffset>();
  let index = 0;
  for (const { origin } of records) {
    const next = records[++index]?.origin;
    if (next?.partition !== origin.partition || next.topic !== origin.topic)
      ends.set(`${origin.topic}/${origin.partition}`, {
        topic: origin.topic,
        partition: origin.partition,
        offset: origin.offset + 1,
      });
  }
  return [...ends.values()];
}
