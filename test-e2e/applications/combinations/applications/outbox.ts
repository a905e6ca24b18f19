import { equal } from 'node:assert/strict';
import { type Client, connect, type OutboxPool } from '@ottla/client';
import { Queue } from '@ottla/queue';
import pg from 'pg';
import type { Application, Installation, Instance, Process, Surroundings } from '../application.ts';
import type { Input } from '../ledger.ts';

const topic = 'receipts';
/** The data of the jobs that are rolled back. The ledger has no such input. */
const rolledBack = -1;

export const outbox: Application = {
  name: 'outbox',
  description:
    'A service adds jobs in PostgreSQL transactions, and rolls every second transaction back. While it is stopped, its backlog waits in the outbox table. Each committed job must run once, no other job may run, and the table must become empty.',
  topic,
  helperTopic: 'ottla-outbox',
  setUp: [],
  needsDatabase: true,
  holdsTime: true,
  install: async (surroundings) => {
    await surroundings.standStill(surroundings.database!.query('drop schema if exists ottla cascade'));
    return new Checkout(surroundings);
  },
};

class Checkout implements Installation {
  readonly remedies: Installation['remedies'] = {
    'unfinished jobs': () => undefined,
    'queue stays behind': () => this.#drain(),
    'abandoned rows': ([, sql]) => this.#query(sql!),
  };
  readonly #surroundings: Surroundings;
  readonly #pool: pg.Pool;
  readonly #handled: number[] = [];
  readonly #query: OutboxPool['query'] = (text, values) =>
    this.#surroundings.standStill(this.#pool.query(text, values));

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
    this.#pool = new pg.Pool({ host: '127.0.0.1', port: surroundings.database!.port, user: 'postgres' });
    // The server may stop while the ended pool still closes its connections.
    this.#pool.on('error', () => undefined);
  }

  open({ client: options, own }: Process): Instance {
    const open = async (relay: boolean): Promise<Queue<number>> => {
      const client: Client = own(await connect({ ...options, env: {} }));
      const receipts = await this.#surroundings.standStill(client.queue<number>(topic));
      // The first call loads the code of the outbox, for which time must stand still. Without a pool it does nothing else.
      await this.#surroundings.standStill(Promise.allSettled([client.outbox({} as never)]));
      await client.outbox({ pool: { totalCount: 0, query: this.#query }, relay, pollInterval: '1s' });
      return receipts;
    };
    let receipts: Queue<number> | undefined;
    return {
      write: async (input) => {
        receipts ??= await open(false);
        await this.#surroundings.standStill(this.#order(receipts, input));
      },
      start: async () => {
        receipts = await open(true);
        receipts.work(({ data }) => void this.#handled.push(data));
      },
      check: async () => {
        // The database has the real clock, by which rows would never get old or be tried again.
        const { rows } = await this.#query(
          "update ottla.outbox set added_at = added_at - interval '10 s', retry_at = retry_at - interval '1 h' returning id",
        );
        equal(rows.length, 0, 'rows wait in the table');
        this.#surroundings.ledger.expectOnce('handled', this.#handled, 'outside');
      },
    };
  }

  uninstall(): Promise<void> {
    return this.#surroundings.standStill(this.#pool.end());
  }

  async #order(receipts: Queue<number>, { id, key }: Input): Promise<void> {
    const db = await this.#pool.connect();
    try {
      await db.query('begin');
      await receipts.add(rolledBack, { db, key });
      await db.query('rollback; begin');
      await receipts.add(id, { db, key });
      await db.query('commit');
    } finally {
      db.release();
    }
  }

  /** All unfinished jobs are still in the table, so none must be added again. */
  async #drain(): Promise<void> {
    const receipts = new Queue(topic, this.#surroundings.client());
    await receipts.drain({ delayed: true }).finally(() => receipts.close());
  }
}
