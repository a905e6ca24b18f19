import { fail, ok } from 'node:assert/strict';
import type { ClientOptions } from '@ottla/client-core';
import { requestRebuild, runConnectors } from '@ottla/connect-worker';
import type { Postgres, Session } from '../../../support/programs/postgres.ts';
import {
  type Application,
  type Installation,
  type Instance,
  type Process,
  restart,
  type Surroundings,
} from '../application.ts';

const tables = ['orders', 'customers'];
const topic = 'shop.public.orders';

export const connectors: Application = {
  name: 'connectors',
  description:
    '`postgres-source` and `sql-sink` copy two tables while rows are inserted, updated and deleted. The copies must match the original tables.',
  topic,
  helperTopic: 'connect-offsets.shop',
  setUp: [],
  needsDatabase: true,
  install: async (surroundings) => new Shop(surroundings, await emptyDatabase(surroundings.database!)),
};

class Shop implements Installation {
  readonly remedies: Installation['remedies'] = {
    'expired id': restart,
    'sink lacks records': () => {
      this.#sinkOnce = { 'on.missed.records': 'warn' };
      this.#rebuildsAfterCopy = true;
    },
    rebuild: ([, named]) => requestRebuild('reports', named!, this.#request()),
    'slot ahead': () => {
      this.#source['snapshot.vanished.keys'] = 'delete';
      this.#resetsOffsets = true;
      this.#rebuildsAfterCopy = true;
    },
  };
  readonly #surroundings: Surroundings;
  readonly #session: Session;
  readonly #source: Record<string, string>;
  readonly #sink: Record<string, string>;
  /** Settings for the next start of the sink. */
  #sinkOnce: Record<string, string> = {};
  #resetsOffsets = false;
  #rebuildsAfterCopy = false;
  #hasDeclared = false;

  constructor(surroundings: Surroundings, session: Session) {
    const { port } = surroundings.database!;
    this.#surroundings = surroundings;
    this.#session = session;
    this.#source = {
      name: 'shop',
      'connector.class': 'postgres-source',
      'database.hostname': '127.0.0.1',
      'database.port': String(port),
      'database.user': 'postgres',
      'database.dbname': 'postgres',
      'table.include.list': 'public.orders,public.customers',
      'topic.prefix': 'shop',
      'drill.enable': 'true',
    };
    this.#sink = {
      name: 'reports',
      'connector.class': 'sql-sink',
      'drill.enable': 'true',
      topics: `${topic},shop.public.customers`,
      'connection.url': `postgresql://postgres@127.0.0.1:${port}/postgres`,
      'table.name.format': 'copy_${source.table}',
    };
  }

  open({ client, signal, background }: Process): Instance {
    const options = { client, signal, logger: client.logger };
    const startSource = (): void => {
      background(runConnectors([this.#source], { ...options, resetOffsets: this.#resetsOffsets }));
      this.#resetsOffsets = false;
    };
    return {
      // Each change is the last one of its row, so that no later change hides its loss.
      write: ({ id, key }) =>
        this.#session.query(`
          insert into orders values (${3 * id}, 0), (${3 * id + 1}, 0), (${3 * id + 2}, 0);
          update orders set version = ${id} where id = ${3 * (id - 4)};
          delete from orders where id = ${3 * (id - 4) + 1};
          insert into customers values ('${key}${id}', 0)`),
      // The backlog must be in the topic, where an operation can meet it.
      publisher: { start: startSource, check: () => this.#checkPublished() },
      start: () => {
        startSource();
        background(runConnectors([{ ...this.#sink, ...this.#sinkOnce }], options));
        this.#sinkOnce = {};
      },
      check: async () => {
        await this.#checkDeclared();
        if (this.#rebuildsAfterCopy) {
          await this.#checkPublished();
          this.#rebuildsAfterCopy = false;
          await this.#rebuildAll();
        }
        for (const table of tables) {
          const rows = await this.#rowsOf(table);
          const copied = await this.#rowsOf(`copy_${table}`);
          const missing = rows.filter((row) => !copied.includes(row));
          const surplus = copied.filter((row) => !rows.includes(row));
          ok(
            missing.length === 0 && copied.length === rows.length,
            `the copy of ${table} lacks [${missing.join()}], and has [${surplus.join()}] too`,
          );
        }
      },
    };
  }

  giveUpHelperTopic(refusal: string): void {
    if (refusal.includes('set snapshot.vanished.keys to delete')) this.#source['snapshot.vanished.keys'] = 'delete';
  }

  uninstall(): Promise<void> {
    return this.#session.close();
  }

  async #rebuildAll(): Promise<void> {
    for (const table of tables) await requestRebuild('reports', `shop.public.${table}`, this.#request());
  }

  /** For the call behind `ottla connect rebuild`. The command itself would end this process. */
  #request(): { client: ClientOptions; signal: AbortSignal; execute: true } {
    return { client: this.#surroundings.client(), signal: AbortSignal.timeout(300_000), execute: true };
  }

  /** Connectors declare a new topic within two seconds of real time. The first operation must not come earlier. */
  async #checkDeclared(): Promise<void> {
    if (this.#hasDeclared) return;
    const { uses } = await this.#surroundings.withAdmin((admin) => admin.uses.list([topic]));
    this.#hasDeclared = uses.filter(({ kind }) => kind === 'connector').length === 2;
    ok(this.#hasDeclared, `the connectors have not both declared ${topic}`);
  }

  async #checkPublished(): Promise<void> {
    const { ledger, read } = this.#surroundings;
    const { id, key } = ledger.inputs.at(-1)!;
    const records = await read('shop.public.customers');
    ok(
      records.some((record) => record.key.includes(`"${key}${id}"`)),
      `input ${id} is not published`,
    );
  }

  /** The sink creates its tables with their first records. */
  #rowsOf(table: string): Promise<string[]> {
    return this.#session.query<{ row: string }>(`select id || '=' || version as row from ${table} order by id`).then(
      (rows) => rows.map(({ row }) => row),
      (error: unknown) => fail(String(error)),
    );
  }
}

async function emptyDatabase(database: Postgres): Promise<Session> {
  const session = await database.session();
  await session.query('select pg_terminate_backend(active_pid, 60000) from pg_replication_slots');
  await session.query('select pg_drop_replication_slot(slot_name) from pg_replication_slots');
  for (const { pubname } of await session.query<{ pubname: string }>('select pubname from pg_publication'))
    await session.query(`drop publication "${pubname}"`);
  await session.query(`
    drop schema public cascade;
    create schema public;
    create table orders (id int primary key, version int);
    create table customers (id text primary key, version int)`);
  return session;
}
