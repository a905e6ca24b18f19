/** The servers of the suite, and what each case gets of them: a database of its own, clients, and ways to check the result. */
import type { Finding } from '@ottla/admin';
import type { LogFields, Logger } from '@ottla/base';
import { type Client, type ConnectOptions, connect } from '@ottla/client';
import type { ConsumerRecord } from '@ottla/consumer';
import pg from 'pg';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import type { Postgres } from '../../support/programs/postgres.ts';
import type { Found } from '../../support/requirements.ts';
import { sleep, until } from '../../support/wait.ts';

export type Cases = Readonly<Record<string, (trial: Trial) => Promise<void>>>;

/** Then a case fails, because something hangs. */
export const waitMsMax = 90_000;

export const nodeEnv = { OTTLA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: '1', OTTLA_OFFSETS_TOPIC_NUM_PARTITIONS: '1' };

export interface Stage {
  readonly postgres: Postgres;
  readonly node: SingleNode;
}

/** One case. Its database and its topic have its name. */
export class Trial {
  readonly stage: Stage;
  readonly name: string;
  readonly pool: pg.Pool;
  /** The fixture of that name. */
  readonly need: <Value>(requirement: Found<Value>) => Value;
  /** The warnings and errors of its clients. */
  readonly logged: string[] = [];
  readonly #cleanUps: (() => unknown)[] = [];
  #operator: Promise<Client> | undefined;

  constructor(stage: Stage, name: string, need: Trial['need']) {
    this.need = need;
    this.stage = stage;
    this.name = name;
    this.pool = this.newPool();
  }

  urlOf(database = this.name, user = 'postgres'): string {
    return `postgresql://${user}@127.0.0.1:${this.stage.postgres.port}/${database}`;
  }

  newPool(connectionString = this.urlOf()): pg.Pool {
    const pool = new pg.Pool({ connectionString });
    // The next query reports a broken connection.
    pool.on('error', () => undefined);
    this.atEnd(() => pool.end());
    return pool;
  }

  async connect(options: ConnectOptions = {}): Promise<Client> {
    const keep = (event: string, fields?: LogFields): void =>
      void this.logged.push(`${event} ${JSON.stringify(fields)}`);
    const logger: Logger = {
      debug: () => undefined,
      info: () => undefined,
      warn: keep,
      error: keep,
      child: () => logger,
    };
    const client = await connect({ bootstrapServers: this.stage.node.bootstrap(), env: {}, logger, ...options });
    this.atEnd(() => client.close('2s'));
    return client;
  }

  /** A client without an outbox. */
  operator(): Promise<Client> {
    this.#operator ??= this.connect();
    return this.#operator;
  }

  /** Runs `work` in a transaction of `pg`. */
  async commit<Result>(work: (db: pg.PoolClient) => Promise<Result>, pool = this.pool): Promise<Result> {
    const db = await pool.connect();
    try {
      await db.query('begin');
      const result = await work(db);
      await db.query('commit');
      return result;
    } catch (error) {
      await db.query('rollback');
      throw error;
    } finally {
      db.release();
    }
  }

  async rowCount(): Promise<number> {
    return (await this.pool.query('select from ottla.outbox')).rows.length;
  }

  /** All records of a topic. */
  async records(
    topic = this.name,
    client?: Client,
    isolationLevel: 'read_committed' | 'read_uncommitted' = 'read_committed',
  ): Promise<ConsumerRecord<Uint8Array | null, Uint8Array | null>[]> {
    const options = { isolationLevel, autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 } as const;
    const reader = client ?? (await this.operator());
    await using consumer = await reader.consumer(options);
    await using admin = await reader.admin();
    const partitions = await consumer.partitionsFor(topic);
    const ends = await admin.listOffsets(partitions, 'latest');
    consumer.assign(partitions);
    const records: Awaited<ReturnType<Trial['records']>> = [];
    await this.until(`${topic} is read`, async () => {
      records.push(...(await consumer.poll(50)));
      return partitions.every((partition, at) => (consumer.positionNow(partition) ?? 0) >= (ends[at]?.offset ?? 0));
    });
    return records;
  }

  /** Their values, which are JSON. */
  async values(topic = this.name, client?: Client): Promise<unknown[]> {
    return (await this.records(topic, client)).map(({ value }) => JSON.parse(textOf(value)) as unknown);
  }

  /** Waits for a finding of `ottla doctor` about the outbox of this case. */
  async finding(pattern: RegExp): Promise<Finding> {
    await using admin = await (await this.operator()).admin();
    let own: Finding[] = [];
    const match = (): Finding | undefined => own.find(({ found }) => pattern.test(found));
    await this.until(`doctor says ${pattern}`, async () => {
      own = (await admin.diagnose()).filter(({ found }) => found.includes(`${this.name}.ottla`));
      if (match() === undefined) await sleep(500);
      return match() !== undefined;
    }).catch((cause: unknown) => {
      throw new Error(`doctor does not say ${pattern}, but ${JSON.stringify(own)}`, { cause });
    });
    return match() as Finding;
  }

  /** The value of a metric of this case's outbox. */
  async metric(name: string, label = ''): Promise<number> {
    const response = await fetch(`http://${this.stage.node.at('http')}/metrics`);
    const lines = (await response.text()).split('\n');
    const line = lines.find(
      (one) => one.startsWith(`${name}{`) && one.includes(`"${this.name}.ottla"`) && one.includes(label),
    );
    return Number(line?.split(' ').at(-1));
  }

  until(sentence: string, condition: () => boolean | Promise<boolean>): Promise<unknown> {
    return until(sentence, condition, waitMsMax);
  }

  /** The last one runs first. */
  atEnd(cleanUp: () => unknown): void {
    this.#cleanUps.unshift(cleanUp);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cleanUp of this.#cleanUps) await cleanUp();
  }
}

export function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
