/**
 * Runs the statements of an outbox one at a time, because the pool belongs to the application. While a migration locks the table, each
 * further statement would hold another connection, also after its timeout.
 */
import type { Timers } from '@ottla/base';
import { TimedOutError, within } from '@ottla/client-core';
import { stepMsMax } from './limits.ts';
import type { OutboxSettings } from './options.ts';

/** The processes that block a statement. It matches by prefix, because `pg_stat_activity` truncates long statements. */
const blockersSql = `select unnest(pg_blocking_pids(pid))::text as pid from pg_stat_activity
  where wait_event_type = 'Lock' and datname = current_database() and starts_with($1, query)`;

export class PoolQueries {
  readonly #settings: OutboxSettings;
  readonly #timers: Timers;
  /** Resolves when the last caller has its result or its timeout. Never rejects. */
  #last: Promise<unknown> = Promise.resolve();
  /** The statement that has no result yet. It is still set at the next turn only after a timeout. */
  #unfinished: { readonly text: string } | undefined;

  constructor(settings: OutboxSettings, timers: Timers) {
    this.#settings = settings;
    this.#timers = timers;
  }

  /** Resolves with the rows. The timeout includes the wait for earlier statements. */
  run(text: string, values?: unknown[]): Promise<unknown[]> {
    let isOver = false;
    const running = this.#last.then(async () => {
      if (!isOver) await this.#checkUnfinished();
      return isOver ? [] : this.#send(text, values);
    });
    const result = within(this.#timers, stepMsMax, running, () => {
      isOver = true;
      throw new TimedOutError(
        `a query of ${this.#settings.schema}.outbox had no result within ${stepMsMax} ms; check the database, and that the pool has a free connection`,
      );
    });
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #send(text: string, values?: unknown[]): Promise<unknown[]> {
    const statement = { text };
    this.#unfinished = statement;
    try {
      return (await this.#settings.pool.query(text, values)).rows;
    } finally {
      if (this.#unfinished === statement) this.#unfinished = undefined;
    }
  }

  /** Throws if a timed-out statement still waits for a lock. Otherwise that one is ignored, since a broken connection may never respond. */
  async #checkUnfinished(): Promise<void> {
    if (this.#unfinished === undefined) return;
    const { pool, schema } = this.#settings;
    const [blocker] = (await pool.query(blockersSql, [this.#unfinished.text])).rows as { pid: string }[];
    if (blocker === undefined) return;
    throw new TimedOutError(
      `a query of ${schema}.outbox waits for a lock that the database process ${blocker.pid} holds; let its transaction finish, or end it`,
    );
  }
}
