/**
 * Moves committed rows from the table to their topics, while this process holds the lock of the outbox. After any failure it releases
 * the lock, so that a process with a working connection can take over, and queues up again.
 */
import { backoffMs, chanceOf, messageOf } from '@ottla/base';
import { abortable, type ClientOptions, type ClientPlatform, wait, whenAborted } from '@ottla/client-core';
import type { Coordination, Lock, Session } from '@ottla/coordination';
import { Alarm } from './alarm.ts';
import { type BatchSteps, publishBatch } from './batch.ts';
import { relayKeyOf } from './copies.ts';
import { type DrillGuard, withoutPermission } from './drill-guard.ts';
import { batchRowsMax, restartPauses } from './limits.ts';
import type { Monitor } from './monitor.ts';
import { clusterName, type OutboxSettings } from './options.ts';
import { PollSchedule } from './poll-schedule.ts';
import { Publisher } from './publisher.ts';
import { withRightsAdvice } from './rights.ts';
import type { OutboxTable, TableIdentity } from './table.ts';
import { IdleKey } from './wake-ups.ts';

interface RelayParts {
  readonly settings: OutboxSettings;
  readonly clientOptions: ClientOptions;
  readonly platform: ClientPlatform;
  readonly table: OutboxTable;
  readonly coordination: () => Coordination;
  readonly monitor: Monitor;
  readonly drillGuard: DrillGuard;
  readonly cluster: () => Promise<string>;
}

/** What a relay has while it holds the lock. */
interface Term {
  readonly identity: TableIdentity;
  readonly lock: Lock;
  readonly publisher: Publisher;
  readonly idleKey: IdleKey;
}

/** Milliseconds for the abort of a failed transaction. Otherwise the next relay aborts it. */
const abortMs = 1_000;

export class Relay {
  readonly #parts: RelayParts;
  readonly #alarm: Alarm;
  readonly #schedule: PollSchedule;
  #publisher: Publisher | undefined;
  /** Set while this process waits for the lock of that identity. */
  #candidacy: { readonly id: string; readonly withdrawal: AbortController } | undefined;
  /** The number of failures since the last batch that was handled. */
  #failures = 0;

  constructor(parts: RelayParts) {
    this.#parts = parts;
    this.#alarm = new Alarm(parts.platform.timers);
    this.#schedule = new PollSchedule(parts.platform.clock, parts.settings.pollMs);
  }

  /** A process has added a row, which is probably committed in a moment. */
  expectRows(): void {
    if (!this.#schedule.isBusy) this.#alarm.ring();
    this.#schedule.expectRows();
    this.#parts.monitor.expectRows();
  }

  /** Somebody waits for the rows that are committed now. */
  pollNow(): void {
    this.#alarm.ring();
  }

  /** Stops waiting for the lock if the table has a new identity. The relay of another database may hold the old one for ever. */
  follow({ id }: TableIdentity): void {
    if (this.#candidacy?.id !== id) this.#candidacy?.withdrawal.abort();
  }

  /** Resolves after `stop`, when the batch in flight has ended. Never rejects. */
  async run(stop: AbortSignal): Promise<void> {
    const { platform, monitor, settings } = this.#parts;
    while (!stop.aborted) {
      try {
        await this.#serveTerm(stop);
      } catch (thrown) {
        if (stop.aborted as boolean) return;
        const error = messageOf(withRightsAdvice(thrown));
        this.#failures += 1;
        platform.logger.warn('outbox.relay.failed', { schema: settings.schema, error });
        monitor.failed(withoutPermission(thrown));
        await wait(platform.timers, backoffMs(restartPauses, this.#failures, chanceOf(platform.randomness)), stop);
      }
    }
  }

  /** Fails the batch in flight. */
  async abandon(): Promise<void> {
    await this.#publisher?.close(0);
  }

  async #serveTerm(stop: AbortSignal): Promise<void> {
    const { table, monitor, settings, clientOptions, platform } = this.#parts;
    const { id } = await table.open();
    const coordination = this.#parts.coordination();
    const session = await coordination.openSession({ timeoutMs: settings.lockMs, signal: stop });
    try {
      const lock = await this.#lock(session, id, stop);
      if (lock === undefined) return;
      // The wait for the lock may have outlasted the server, or the identity.
      const identity = await table.identity();
      if (identity?.id !== id) return;
      await abortable(stop, () => this.#parts.drillGuard.admitRelay(coordination, identity));
      await coordination.put(relayKeyOf(identity), identity.server, { session, signal: stop });
      monitor.elected(identity);
      platform.logger.info('outbox.relay.started', { outbox: identity.name });
      const publisher = new Publisher(clientOptions, identity.id);
      this.#publisher = publisher;
      await table.delete(await publisher.takeOver());
      const idleKey = new IdleKey({ coordination, session, identity, woken: () => this.expectRows() }, platform.timers);
      await this.#relayRows({ identity, lock, publisher, idleKey }, stop).finally(() => idleKey.close());
    } finally {
      monitor.resigned();
      await this.#publisher?.close(abortMs);
      this.#publisher = undefined;
      // Without a response, the session ends at its timeout.
      await session.close().catch(() => undefined);
    }
  }

  /** Resolves with undefined if the table has got another identity, or the relay is stopped. */
  async #lock(session: Session, id: string, stop: AbortSignal): Promise<Lock | undefined> {
    stop.throwIfAborted();
    const withdrawal = new AbortController();
    this.#candidacy = { id, withdrawal };
    const forget = whenAborted(this.#parts.platform.timers, stop, () => withdrawal.abort());
    try {
      return await session.lock(`${clusterName}-${id}`, { signal: withdrawal.signal });
    } catch (error) {
      if (withdrawal.signal.aborted) return undefined;
      throw error;
    } finally {
      forget();
      this.#candidacy = undefined;
    }
  }

  async #relayRows({ identity, lock, publisher, idleKey }: Term, stop: AbortSignal): Promise<void> {
    const { table, monitor } = this.#parts;
    const cluster = await this.#parts.cluster();
    const steps = this.#stepsOf(publisher, identity);
    // In this order, a row is either seen by the query, or its process finds the key and wakes the relay.
    const mayBackOff = async (): Promise<boolean> => {
      await idleKey.create(stop);
      return !(await table.hasUncommittedRows());
    };
    // The schedule may still be idle from an earlier term, whose key is gone.
    this.#schedule.expectRows();
    while (!stop.aborted && lock.isHeld) {
      const rows = await table.next(identity, cluster);
      if (rows.length > 0) monitor.expectRows();
      await publishBatch(rows, steps);
      this.#failures = 0;
      monitor.worked();
      if (rows.length >= batchRowsMax) continue;
      await this.#alarm.sleep(await this.#schedule.pauseMsAfter(rows.length, mayBackOff), stop);
    }
  }

  #stepsOf(publisher: Publisher, { name }: TableIdentity): BatchSteps {
    const { table, monitor, platform } = this.#parts;
    return {
      publish: async (rows) => {
        const rejection = await publisher.publish(rows);
        if (rejection === undefined) await table.delete(rows);
        return rejection;
      },
      setAside: async (rows, error) => {
        await table.reject(rows, error);
        monitor.checkSoon();
        const fresh = rows.filter((row) => row.error !== error);
        if (fresh[0] === undefined) return;
        const { topic, seq } = fresh[0];
        platform.logger.error('outbox.rows.rejected', { outbox: name, topic, rows: fresh.length, seq, error });
      },
    };
  }
}
