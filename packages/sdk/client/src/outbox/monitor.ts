/**
 * Checks the table, and reports its state in the key `/ottla-outbox/ID/report`, which `ottla doctor` and the metrics of the nodes read.
 * Each process checks, because a relay that hangs or does not exist reports nothing. Hosted databases bill each query, so a table
 * that was empty is rarely checked until rows are expected again.
 */
import { messageOf } from '@ottla/base';
import type { ClientPlatform } from '@ottla/client-core';
import { type Coordination, textOf } from '@ottla/coordination';
import { Alarm } from './alarm.ts';
import { confirmCopies, relayKeyOf, separateCopy } from './copies.ts';
import type { DrillGuard } from './drill-guard.ts';
import { checkMs, errorLengthMax, idleCheckPolls, lateSeconds, stuckSeconds } from './limits.ts';
import { clusterName, type OutboxSettings } from './options.ts';
import type { Backlog, OutboxTable, TableIdentity } from './table.ts';

interface MonitorParts {
  readonly table: OutboxTable;
  readonly coordination: () => Coordination;
  readonly platform: ClientPlatform;
  readonly drillGuard: DrillGuard;
  readonly settings: OutboxSettings;
  readonly cluster: () => Promise<string>;
  /** Gets the identity of the table at each check of a process that is not the relay. */
  readonly identified: (identity: TableIdentity) => void;
}

function reportKeyOf({ id }: TableIdentity): string {
  return `/${clusterName}/${id}/report`;
}

export class Monitor {
  readonly #parts: MonitorParts;
  readonly #alarm: Alarm;
  /** The identity under which this process reports. */
  #identity: TableIdentity;
  #latestIdentity: TableIdentity;
  /** The table's previous identity after it has got a new one, until its report is deleted. */
  #replaced: TableIdentity | undefined;
  #isRelay = false;
  /** The last failure of this process's relay, until it has worked again. */
  #error: string | undefined;
  #hasNewError = false;
  /**
   * `changed`: rows were added or found since the last check, or that check failed. `empty`: it found no rows, but a transaction may
   * still commit some. `idle`: no transaction had rows either.
   */
  #tableState: 'changed' | 'empty' | 'idle' = 'idle';
  #tableCheckedMs = -Infinity;
  /** The result of that check. */
  #backlog: Backlog | undefined;
  /** The events whose warning is logged, until their cause is gone. */
  readonly #warned = new Set<string>();

  constructor(parts: MonitorParts, identity: TableIdentity) {
    this.#parts = parts;
    this.#identity = identity;
    this.#latestIdentity = identity;
    this.#alarm = new Alarm(parts.platform.timers);
  }

  /** The identity that the table had when this process last read it. */
  get latestIdentity(): TableIdentity {
    return this.#latestIdentity;
  }

  get isRelay(): boolean {
    return this.#isRelay;
  }

  elected(identity: TableIdentity): void {
    this.#adoptIdentity(identity);
    this.#isRelay = true;
    this.checkSoon();
  }

  resigned(): void {
    this.#isRelay = false;
  }

  failed(error: string): void {
    this.#error = error.slice(0, errorLengthMax);
    this.#hasNewError = true;
    this.checkSoon();
  }

  worked(): void {
    if (this.#error !== undefined) this.checkSoon();
    this.#error = undefined;
  }

  /** The next checks read the table. */
  expectRows(): void {
    this.#tableState = 'changed';
  }

  checkSoon(): void {
    this.expectRows();
    this.#alarm.ring();
  }

  /** Never rejects. */
  async run(stop: AbortSignal): Promise<void> {
    for (;;) {
      await this.#alarm.sleep(checkMs, stop);
      if (stop.aborted) return;
      const failure = await this.#check().catch(messageOf);
      this.#warnWhile(failure !== undefined && !(stop.aborted as boolean), 'outbox.report.failed', {
        error: failure ?? '',
      });
    }
  }

  /** Writes the last report, after `run` has ended. An empty outbox needs no relay, so its report is deleted. */
  async finish(): Promise<void> {
    const { table, coordination, cluster } = this.#parts;
    const backlog = await table.backlog(await cluster());
    const rows = backlog.waiting + backlog.rejected + backlog.abandoned;
    if (rows === 0) await coordination().delete(reportKeyOf(this.#identity));
    else await this.#report(backlog);
  }

  async #check(): Promise<undefined> {
    // This comes first, because a standby rejects the report.
    await this.#parts.drillGuard.checkForEnd();
    if (!this.#isTableDue()) {
      await this.#checkInCluster();
      // Another process may have reported a failure, which this relay has outlived.
      if (this.#isRelay) await this.#report(this.#backlog);
      return undefined;
    }
    try {
      await this.#checkTable();
    } catch (error) {
      this.expectRows();
      throw error;
    }
    return undefined;
  }

  #isTableDue(): boolean {
    const { settings, platform, drillGuard } = this.#parts;
    // The guard must know the current identity of the table, to tell it from that of production.
    if (this.#tableState !== 'idle' || drillGuard.isInDrill) return true;
    return settings.relay && platform.clock.monotonicMs() - this.#tableCheckedMs >= idleCheckPolls * settings.pollMs;
  }

  /** The checks that normally need no query. */
  async #checkInCluster(): Promise<void> {
    const { table, coordination, drillGuard, cluster } = this.#parts;
    // A process that has started without its cluster learns here how to label its rows.
    await cluster();
    if (this.#isRelay) {
      await drillGuard.checkAgainIfEnded(coordination(), this.#identity);
      await confirmCopies(table, coordination(), this.#identity);
    } else await drillGuard.protects(coordination(), this.#latestIdentity);
  }

  async #checkTable(): Promise<void> {
    const { table, coordination } = this.#parts;
    const cluster = await this.#parts.cluster();
    let backlog: Backlog | undefined;
    try {
      backlog = await this.#readBacklog(cluster);
    } catch (error) {
      // The relay's error is the more useful when the database is down.
      if (this.#error === undefined) throw error;
      this.expectRows();
    }
    if (backlog !== undefined) this.#warnOf(backlog);
    // If the former identity still has a relay, the report belongs to the original of this copy.
    if (this.#replaced !== undefined && (await coordination().get(relayKeyOf(this.#replaced))) === undefined)
      await coordination().delete(reportKeyOf(this.#replaced));
    this.#replaced = undefined;
    if (this.#isRelay || this.#hasNewError) await this.#report(backlog);
    else if ((backlog?.oldestSeconds ?? 0) >= stuckSeconds) {
      this.#adoptIdentity(await table.open());
      await this.#report(backlog);
    }
    if (backlog === undefined) return;
    await (this.#isRelay ? this.#checkInCluster() : this.#checkWhetherCopy());
  }

  /** Also advances `#tableState`. It is set before each query, so that an `expectRows` during the query is not lost. */
  async #readBacklog(cluster: string): Promise<Backlog> {
    const { table, platform } = this.#parts;
    const before = this.#tableState;
    this.#tableState = before === 'changed' ? 'empty' : 'idle';
    this.#tableCheckedMs = platform.clock.monotonicMs();
    if (before === 'empty' && (await table.hasUncommittedRows())) this.expectRows();
    const backlog = await table.backlog(cluster);
    this.#backlog = backlog;
    // Only the relay keeps the report of rejected and abandoned rows up to date.
    if (backlog.waiting > 0 || (this.#isRelay && backlog.rejected + backlog.abandoned > 0)) this.expectRows();
    return backlog;
  }

  async #checkWhetherCopy(): Promise<void> {
    const { table, coordination, platform, identified, drillGuard } = this.#parts;
    const identity = await table.identity();
    if (identity === undefined) return;
    this.#latestIdentity = identity;
    identified(identity);
    // With a new identity, the relay on the primary would lose its marker, and could publish a batch twice.
    if (await drillGuard.protects(coordination(), identity)) return;
    if (!(await separateCopy(table, coordination(), identity))) return;
    platform.logger.warn('outbox.copy.separated', {
      outbox: identity.name,
      advice:
        'this database and a copy of it on another server use the same cluster. Each now has its own relay, and both publish to the same topics; give a staging system its own cluster',
    });
    this.checkSoon();
  }

  /** Writes only a changed report, so a healthy outbox does not change the metadata. */
  async #report(backlog: Backlog | undefined): Promise<void> {
    const { coordination } = this.#parts;
    const path = reportKeyOf(this.#identity);
    const key = await coordination().get(path);
    const stored = key === undefined ? '{}' : textOf(key);
    const isLate = backlog === undefined || backlog.oldestSeconds >= lateSeconds;
    const report = JSON.stringify({
      ...(JSON.parse(stored) as object),
      name: this.#identity.name,
      schema: this.#parts.settings.schema,
      ...backlog,
      ...(isLate ? {} : { waiting: 0, oldestSeconds: 0 }),
      ...(this.#isRelay || this.#hasNewError ? { error: this.#error } : {}),
    });
    this.#hasNewError = false;
    if (report !== stored) await coordination().put(path, report);
  }

  #adoptIdentity(identity: TableIdentity): void {
    if (identity.id !== this.#identity.id) this.#replaced = this.#identity;
    this.#identity = identity;
    this.#latestIdentity = identity;
  }

  #warnOf({ waiting, oldestSeconds, abandoned }: Backlog): void {
    this.#warnWhile(oldestSeconds >= stuckSeconds, 'outbox.rows.waiting', {
      rows: waiting,
      oldestSeconds,
      advice:
        'no relay publishes these rows in time; check that a process calls client.outbox without relay: false, and run "ottla doctor". A copy of a database that uses the same cluster needs a relay of its own: empty its table outbox_identity',
    });
    this.#warnWhile(abandoned > 0, 'outbox.rows.abandoned', {
      rows: abandoned,
      advice: 'these rows were added for another cluster; "ottla doctor" shows how to publish them in this one',
    });
  }

  #warnWhile(isTrue: boolean, event: string, fields: Readonly<Record<string, string | number>>): void {
    if (isTrue && !this.#warned.has(event))
      this.#parts.platform.logger.warn(event, { outbox: this.#identity.name, ...fields });
    if (isTrue) this.#warned.add(event);
    else this.#warned.delete(event);
  }
}
