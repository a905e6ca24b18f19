/**
 * Checks the table, and reports its state in the key `/ottla-outbox/ID/report`, which `ottla doctor` and the metrics of the nodes read.
 * Each process checks, because a relay that hangs or does not exist reports nothing.
 */
import { messageOf } from '@ottla/base';
import type { ClientPlatform } from '@ottla/client-core';
import { type Coordination, textOf } from '@ottla/coordination';
import { Alarm } from './alarm.ts';
import { confirmCopies, relayKeyOf, separateCopy } from './copies.ts';
import type { DrillGuard } from './drill-guard.ts';
import { checkMs, errorLengthMax, lateSeconds, stuckSeconds } from './limits.ts';
import { clusterName } from './options.ts';
import type { Backlog, OutboxTable, TableIdentity } from './table.ts';

interface MonitorParts {
  readonly table: OutboxTable;
  readonly coordination: () => Coordination;
  readonly platform: ClientPlatform;
  readonly drillGuard: DrillGuard;
  readonly schema: string;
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
  #identity: TableIdentity;
  /** The tables before they were created again, until their report is deleted. */
  #replaced: TableIdentity | undefined;
  #isRelay = false;
  /** The last failure of this process's relay, until it has worked again. */
  #error: string | undefined;
  #hasNewError = false;
  /** The events whose warning is logged, until their cause is gone. */
  readonly #warned = new Set<string>();

  constructor(parts: MonitorParts, identity: TableIdentity) {
    this.#parts = parts;
    this.#identity = identity;
    this.#alarm = new Alarm(parts.platform.timers);
  }

  get isRelay(): boolean {
    return this.#isRelay;
  }

  elected(identity: TableIdentity): void {
    this.#follow(identity);
    this.#isRelay = true;
    this.#alarm.ring();
  }

  resigned(): void {
    this.#isRelay = false;
  }

  failed(error: string): void {
    this.#error = error.slice(0, errorLengthMax);
    this.#hasNewError = true;
    this.#alarm.ring();
  }

  worked(): void {
    if (this.#error !== undefined) this.#alarm.ring();
    this.#error = undefined;
  }

  checkSoon(): void {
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

  /** After `run`. An empty outbox that was closed needs no relay, so it leaves no report. */
  async finish(): Promise<void> {
    const { table, coordination, cluster } = this.#parts;
    const backlog = await table.backlog(await cluster());
    const rows = backlog.waiting + backlog.rejected + backlog.abandoned;
    if (rows === 0) await coordination().delete(reportKeyOf(this.#identity));
    else await this.#report(backlog);
  }

  async #check(): Promise<undefined> {
    const { table, coordination, drillGuard } = this.#parts;
    // This comes first, because a standby rejects the report.
    await drillGuard.checkForEnd();
    const cluster = await this.#parts.cluster();
    let backlog: Backlog | undefined;
    try {
      backlog = await table.backlog(cluster);
    } catch (error) {
      // The relay's error is the more useful when the database is down.
      if (this.#error === undefined) throw error;
    }
    if (backlog !== undefined) this.#warnOf(backlog);
    // If the former identity still has a relay, the report belongs to the original of this copy.
    if (this.#replaced !== undefined && (await coordination().get(relayKeyOf(this.#replaced))) === undefined)
      await coordination().delete(reportKeyOf(this.#replaced));
    this.#replaced = undefined;
    if (this.#isRelay || this.#hasNewError) await this.#report(backlog);
    else if ((backlog?.oldestSeconds ?? 0) >= stuckSeconds) {
      this.#follow(await table.open());
      await this.#report(backlog);
    }
    if (backlog !== undefined) await this.#checkForCopies();
    return undefined;
  }

  async #checkForCopies(): Promise<void> {
    const { table, coordination, platform, identified, drillGuard } = this.#parts;
    if (this.#isRelay) {
      await drillGuard.checkAgainIfEnded(coordination(), this.#identity);
      return confirmCopies(table, coordination(), this.#identity);
    }
    const identity = await table.identity();
    if (identity === undefined) return;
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
      schema: this.#parts.schema,
      ...backlog,
      ...(isLate ? {} : { waiting: 0, oldestSeconds: 0 }),
      ...(this.#isRelay || this.#hasNewError ? { error: this.#error } : {}),
    });
    this.#hasNewError = false;
    if (report !== stored) await coordination().put(path, report);
  }

  #follow(identity: TableIdentity): void {
    if (identity.id !== this.#identity.id) this.#replaced = this.#identity;
    this.#identity = identity;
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
