/** A sink that writes each batch and its offsets in one transaction, so that each record takes effect once. */
import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  type Finding,
  type PartitionOffset,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
  warn,
} from '@ottla/connect';
import { fullName } from '../database.ts';
import type { SinkConfig } from '../settings.ts';
import { type Offsets, offsetsTableOf } from './offsets.ts';
import { type Row, Rows } from './rows.ts';
import { contentOf } from './shapes.ts';
import { type Step, stepsOf } from './steps.ts';
import type { Writer } from './writer.ts';

const foreignKeyAdvice = 'Topics keep no order between tables. Set foreign.keys to ignore.';

export class TableSink implements SinkTask {
  readonly batchRecordsMax: number;
  readonly #writer: Writer;
  readonly #offsets: Offsets;
  readonly #context: SinkContext;
  readonly #rows: Rows;
  readonly #truncates: boolean;
  /** The topics that had stored offsets at an assignment. */
  readonly #resumed = new Set<string>();
  /** The transaction of the last batch. The server works on it while the next batch is decoded. */
  #writing: Promise<void> = Promise.resolve();

  constructor(config: SinkConfig, writer: Writer, offsets: Offsets, context: SinkContext) {
    this.batchRecordsMax = config['batch.size'];
    this.#truncates = config['truncate.enabled'];
    this.#writer = writer;
    this.#offsets = offsets;
    this.#context = context;
    this.#rows = new Rows(config, writer, {
      untilIdle: () => this.#writing,
      warn: (message) => warn(context, message),
      written: this.#resumed,
    });
  }

  async open(partitions: readonly TopicPartition[]): Promise<PartitionOffset[]> {
    const further = this.#truncates ? partitions.find(({ partition }) => partition > 0) : undefined;
    if (further !== undefined)
      throw new ConnectConfigError(
        `${further.topic} has several partitions, so a TRUNCATE could delete later rows. Set truncate.enabled to false.`,
      );
    await this.#writing;
    const stored = await this.#offsets.assign(partitions);
    for (const topic of await this.#offsets.writtenTopics()) this.#resumed.add(topic);
    return stored;
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const rows: Row[] = [];
    for (const record of records)
      try {
        const made = this.#rows.of(record);
        const row = made instanceof Promise ? await made : made;
        if (row !== undefined) rows.push(row);
      } catch (error) {
        await this.#writing;
        if (!(error instanceof DataError)) throw error;
        await this.#context.reject(record, error);
      }
    const steps = stepsOf(rows);
    await this.#writing;
    if (records.length === 0) return;
    await new Promise<void>((sent) => {
      this.#writing = this.#commit(rows, steps, endsOf(records), sent);
      // The next call reports an error.
      this.#writing.then(sent, () => sent());
    });
  }

  flush(): Promise<void> {
    return this.#writing;
  }

  stop(): Promise<void> {
    return this.#writer.database.close();
  }

  async #commit(
    rows: readonly Row[],
    steps: readonly Step[],
    ends: readonly PartitionOffset[],
    sent: () => void,
  ): Promise<void> {
    await this.#offsets.begin(ends);
    await this.#write(rows, steps, sent);
    for (const statement of this.#writer.commit) await this.#writer.database.query(statement);
  }

  /** If the server refuses a value, each half is tried in turn, until only the bad rows are left. */
  async #write(rows: readonly Row[], steps: readonly Step[] = stepsOf(rows), sent?: () => void): Promise<void> {
    const { database } = this.#writer;
    const [first] = rows;
    if (first === undefined) return;
    await database.query('savepoint batch');
    let refusal: unknown;
    try {
      // TRUNCATE would commit MySQL's transaction.
      for (const step of steps)
        if (step.action === 'truncate') await database.query(`delete from ${step.target.table}`);
        else await this.#writer.write(step.action, step.target, step.rows, step === steps.at(-1) ? sent : undefined);
    } catch (error) {
      if (!this.#writer.isDataError(error)) throw error;
      refusal = error;
      await database.query('rollback to savepoint batch');
    }
    await database.query('release savepoint batch');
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

/** Turns foreign keys off for the connection, or returns a warning about those that there are. */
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
