/**
 * Repeats the catalog's review (which tables were migrated?) and its check (are settings and tables still usable?).
 * With thousands of tables they take seconds, so they run on a connection of their own
 * while the changes flow. The result of a review is applied between two batches.
 */
import { ConnectConfigError } from '@ottla/connect';
import { codeOf, type TableName } from '../database.ts';
import { catalogFailuresMax, catalogRestFactor, heartbeatsPerCheck, tableCheckMsMin } from '../limits.ts';
import type { Review } from './change-log.ts';
import { checkNames } from './names-check.ts';
import type { Parts } from './parts.ts';
import { eased, type Refusal } from './refusals.ts';

/** Runs one piece of work at a time, without being waited for. */
class Background {
  isRunning = false;
  startMs = 0;
  /** Unless something waits for it, the next run begins after this time, so that a large catalog causes no constant load. */
  restEndMs = 0;
  readonly #clock: Parts['context']['clock'];
  #errors: unknown[] = [];

  constructor(clock: Parts['context']['clock']) {
    this.#clock = clock;
    this.startMs = clock.monotonicMs();
  }

  get hasFailed(): boolean {
    return this.#errors.length > 0;
  }

  /** A query of the catalog may fail beside a migration, as for a table that is being dropped. Only repeated failures are thrown. */
  start(work: () => Promise<void>): void {
    if (this.#errors.length >= catalogFailuresMax) throw this.#errors[0];
    this.isRunning = true;
    this.startMs = this.#clock.monotonicMs();
    void this.#run(work);
  }

  async #run(work: () => Promise<void>): Promise<void> {
    try {
      await work();
      this.#errors = [];
    } catch (error) {
      // Lock timeouts (55P03) do not add up, because a migration may hold its locks for hours.
      this.#errors = codeOf(error) === '55P03' ? [error] : [...this.#errors, error];
    }
    const nowMs = this.#clock.monotonicMs();
    this.restEndMs = nowMs + catalogRestFactor * (nowMs - this.startMs);
    this.isRunning = false;
  }
}

export class CatalogMonitor {
  readonly #parts: Parts;
  readonly #isJoining: (table: TableName) => boolean;
  readonly #reviews: Background;
  readonly #checks: Background;
  /** Reviews are numbered from 1. `applied <= begun`, and one is due while `applied < wanted`. */
  readonly #numbers = { begun: 0, applied: 0, wanted: 0 };
  /** Applies the review that has ended. No other one begins before, because it would compare with the old shapes. */
  #apply: (() => void) | undefined;
  #isCheckDue = false;
  /** A check in the background has found that the source must stop. The next step throws it. */
  #refusal: ConnectConfigError | undefined;

  constructor(parts: Parts, isJoining: (table: TableName) => boolean) {
    this.#parts = parts;
    this.#isJoining = isJoining;
    this.#reviews = new Background(parts.context.clock);
    this.#checks = new Background(parts.context.clock);
  }

  /** Requests a new review. The returned function tells whether it has been applied. */
  awaitReview(): () => boolean {
    const wanted = this.#numbers.begun + 1;
    this.#numbers.wanted = wanted;
    return () => this.#numbers.applied >= wanted;
  }

  /** Checks the server and the tables, and shows the findings as warnings. With `isStart`, an error among them is thrown. */
  async check(isStart: boolean): Promise<void> {
    const { log, filter, watch, context } = this.#parts;
    this.#isCheckDue = false;
    const findings = await log.catalog.check();
    if (findings === undefined) return;
    const all: Refusal[] = [...findings, ...(await checkNames(log.catalog.database, filter))];
    if (!context.signal.aborted) watch.report(eased(all, context.positions), isStart);
    const damage = all.flatMap(({ damagesTopic, message }) => (damagesTopic === true ? message : []));
    if (damage.length > 0) this.#refusal = new ConnectConfigError(damage.join('\n'));
  }

  async reviewNow(): Promise<void> {
    await this.#review();
    this.#apply?.();
  }

  /** Applies the review that has ended, and begins the work that is due. */
  async step(): Promise<void> {
    const { log, config, context } = this.#parts;
    if (this.#refusal !== undefined) throw this.#refusal;
    this.#apply?.();
    const nowMs = context.clock.monotonicMs();
    const isDue = ({ startMs, restEndMs }: Background, heartbeats: number): boolean =>
      nowMs >= Math.max(restEndMs, startMs + Math.max(tableCheckMsMin, heartbeats * config['heartbeat.interval.ms']));
    const isWanted = this.#numbers.applied < this.#numbers.wanted;
    const { isReviewDue } = log.catalog;
    if (isReviewDue !== undefined) {
      if (isReviewDue || isWanted) await this.reviewNow();
    } else if (!this.#reviews.isRunning && (isWanted || isDue(this.#reviews, 1)))
      this.#reviews.start(() => this.#review());
    const heartbeats = this.#isCheckDue || this.#checks.hasFailed ? 0 : heartbeatsPerCheck;
    if (!this.#checks.isRunning && isDue(this.#checks, heartbeats)) this.#checks.start(() => this.check(false));
  }

  /** Warns, unless the table has no topic yet. `reason` continues a sentence that begins with the table. */
  differs(table: TableName, reason: string, recurs = false): void {
    if (!this.#isUnpublished(table)) this.#parts.watch.differs(table, reason, recurs);
  }

  #isUnpublished({ schema, name }: TableName): boolean {
    return this.#isJoining({ schema, name }) && !this.#parts.offsets.hasName({ schema, name });
  }

  async #review(): Promise<void> {
    const { log, watch, offsets } = this.#parts;
    const number = ++this.#numbers.begun;
    const logged = watch.loggedColumns;
    const reviews = await log.catalog.review({
      tables: watch.tables,
      shapeOf: (table) => watch.shapeOf(table),
      isYoung: (table) => (offsets.get(table) === undefined ? number > 1 : offsets.pointOf(table) === undefined),
    });
    this.#apply = (): void => {
      this.#apply = undefined;
      this.#numbers.applied = number;
      this.#isCheckDue ||= reviews !== undefined && number > 1;
      for (const review of reviews ?? []) this.#applyReview(review);
      // A column that is added, written and renamed between two reviews looks like a new and empty one.
      for (const [table, names] of logged) {
        const shape = watch.shapeOf(table);
        const [lost] = (shape && log.catalog.unknownColumns?.(names, shape)) ?? [];
        if (lost !== undefined) this.differs(table, `has had the column ${lost} for a short time`);
        watch.removeLoggedColumns(table, names);
      }
    };
  }

  #applyReview({ table, shape, reason }: Review): void {
    const { watch, offsets } = this.#parts;
    const wasGone = watch.isGone(table);
    const hadShape = watch.shapeOf(table) !== undefined;
    if (shape === undefined && !hadShape && (wasGone || !offsets.hasName(table))) return;
    watch.setShape(table, shape);
    watch.setGone(table, shape === undefined && !this.#isUnpublished(table));
    if (shape !== undefined && offsets.isReplaced(table)) watch.differs(table, 'was dropped and created again');
    else if (shape !== undefined && wasGone) watch.differs(table, 'is back after a time in which it was not captured');
    else if (reason !== undefined) this.differs(table, reason);
  }
}
