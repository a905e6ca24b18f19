/** The table through which `add` and `send` join a transaction of PostgreSQL, and its relay. */
import { counted, messageOf, ThrottledLog } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  type ClientOptions,
  type ClientPlatform,
  ClosedError,
  Connection,
  checkCallOptions,
  closeWithClient,
  type Duration,
  durationOption,
  OttlaClientError,
  type OutboxDestination,
  type OutboxRecord,
  type OutboxWriter,
  platformOf,
  RequestFailedError,
  resolveClientOptions,
  TimedOutError,
  timeoutArgument,
  wait,
  warnOfUnknownOptions,
  within,
} from '@ottla/client-core';
import { Coordination, textOf } from '@ottla/coordination';
import { AddedIds } from './added-ids.ts';
import { DrillGuard } from './drill-guard.ts';
import { Inserter } from './inserter.ts';
import { busyPollMs, drainMsMax, firstContactMsMax, flushMsDefault, lookupMsMax } from './limits.ts';
import { Monitor } from './monitor.ts';
import {
  clusterName,
  type OutboxOptions,
  type OutboxSettings,
  outboxOptionNames,
  resolveOutboxOptions,
} from './options.ts';
import { Relay } from './relay.ts';
import { withRightsAdvice } from './rights.ts';
import { rowOf } from './row.ts';
import { type Backlog, type Database, type JobName, OutboxTable, type TableIdentity } from './table.ts';
import { Waker } from './wake-ups.ts';

/** The client of an outbox. */
interface OutboxHolder {
  readonly client: ClientOptions['client'];
  /** The parts of the client use this writer from now on. */
  readonly opened: (writer: OutboxWriter) => void;
  readonly closed: () => void;
}

interface OutboxParts {
  readonly settings: OutboxSettings;
  readonly clientOptions: ClientOptions;
  readonly holder: OutboxHolder;
  readonly table: OutboxTable;
  readonly identity: TableIdentity;
  readonly database: Database;
}

/** The rows that a `flush` has left in the table. Any process may have added them. */
export interface FlushResult {
  /** Rows that the cluster has rejected. `ottla doctor` shows why. */
  readonly rejected: number;
  /** Rows that wait for a rejected row with their key. */
  readonly blocked: number;
}

const flushNames = { event: outboxOptionNames.event, of: 'flush', names: { timeout: true, signal: true } } as const;

/** The outbox that `client.outbox` returns. States: open → closing → closed. */
export class Outbox {
  readonly #parts: OutboxParts;
  readonly #platform: ClientPlatform;
  #coordination: Coordination;
  readonly #drillGuard: DrillGuard;
  readonly #inserter: Inserter;
  readonly #monitor: Monitor;
  readonly #waker: Waker;
  readonly #relay: Relay | undefined;
  readonly #stopRelay = new AbortController();
  readonly #stopMonitor = new AbortController();
  readonly #leaveClient: () => void;
  readonly #addedIds = new AddedIds();
  readonly #skippedLookups: ThrottledLog;
  /** The polls keep an idle connection in the pool. Without a listener, its error would crash the process when the database stops. */
  readonly #connectionLost = (error: Error): void =>
    this.#platform.logger.warn('outbox.connection.lost', {
      outbox: this.#parts.identity.name,
      error: messageOf(error),
    });
  #relaying: Promise<void> | undefined;
  #monitoring: Promise<void> | undefined;
  /** The cluster for which this process adds rows. Undefined until it has responded; any relay takes the rows from that time. */
  #cluster: string | undefined;
  #hasAdded = false;
  #closing: Promise<void> | undefined;

  private constructor(parts: OutboxParts) {
    const { settings, clientOptions, table, identity, database } = parts;
    this.#parts = parts;
    this.#platform = platformOf(clientOptions);
    this.#skippedLookups = new ThrottledLog(this.#platform.logger, this.#platform.clock);
    // Handlers have finished by then, and the parts that the relay uses are still open.
    this.#leaveClient = closeWithClient(clientOptions, 'transactions', this);
    this.#coordination = new Coordination(clientOptions);
    const cluster = (): Promise<string> => this.#readCluster();
    const coordination = (): Coordination => this.#openCoordination();
    this.#drillGuard = new DrillGuard(clientOptions);
    const shared = { table, coordination, platform: this.#platform, cluster, drillGuard: this.#drillGuard };
    const identified = (current: TableIdentity): void => this.#relay?.follow(current);
    this.#inserter = new Inserter({ table, schema: settings.schema, platform: this.#platform }, database);
    this.#monitor = new Monitor({ ...shared, settings, identified }, identity);
    this.#waker = new Waker({
      ...shared,
      identity: () => this.#monitor.latestIdentity,
      stop: this.#stopMonitor.signal,
    });
    if (settings.relay) this.#relay = new Relay({ ...shared, settings, clientOptions, monitor: this.#monitor });
  }

  /** @internal */
  static async open(options: OutboxOptions, holder: OutboxHolder): Promise<Outbox> {
    const settings = resolveOutboxOptions(options);
    // The rows have the trace headers of their `add` or `send`, and a poll is not worth a span.
    const clientOptions = { client: holder.client, openTelemetry: undefined };
    const platform = platformOf(clientOptions);
    warnOfUnknownOptions(platform.logger, options, outboxOptionNames);
    const table = new OutboxTable(settings, platform);
    const identity = await table.open();
    const database = await table.database();
    const outbox = new Outbox({ settings, clientOptions, holder, table, identity, database });
    await outbox.#start();
    return outbox;
  }

  /**
   * Resolves when the relay, in any process, has published all rows that were committed before this call. Rows that
   * the cluster has rejected are counted in the result instead. Rejects after `timeout` (default: 30 seconds).
   *
   * @example
   * await outbox.flush();
   * const job = await queue.getJob('welcome-ada');
   */
  async flush(options: AbortOptions & { readonly timeout?: Duration } = {}): Promise<FlushResult> {
    checkCallOptions(this.#platform.logger, options, flushNames);
    const timeoutMs = durationOption('timeout', options.timeout ?? flushMsDefault, 0);
    if (this.#closing !== undefined) throw closedError();
    const {
      waiting,
      rejected,
      blocked,
      rejection = '',
    } = await abortable(options.signal, () => this.#drain(timeoutMs, options.signal));
    const { name } = this.#parts.identity;
    if (waiting > 0)
      throw new TimedOutError(
        `outbox ${name} still has ${counted(waiting, 'row')} after ${timeoutMs} ms, which a relay will publish later; "ottla doctor" shows whether one runs`,
      );
    // The table is shared, so an error would fail every request that flushes until an operator has removed the row.
    if (rejected > 0)
      this.#platform.logger.warn('outbox.rows.rejected', { outbox: name, rows: rejected, error: rejection });
    return { rejected, blocked };
  }

  /**
   * Stops accepting new rows, waits up to five seconds for the committed ones to be published, and hands the relay over
   * to another process. It does not end the pool. `client.close` calls this for you.
   */
  async close(timeout: Duration = drainMsMax): Promise<void> {
    this.#closing ??= this.#close(Math.min(timeoutArgument('timeout', timeout), drainMsMax));
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #start(): Promise<void> {
    const { holder, settings, identity } = this.#parts;
    // oxlint-disable-next-line ottla/contained-callbacks -- the listener only logs
    settings.pool.on?.('error', this.#connectionLost);
    try {
      const contact = this.#readCluster().then(() => this.#drillGuard.protects(this.#openCoordination(), identity));
      await within<unknown>(this.#platform.timers, firstContactMsMax, contact, () => undefined);
    } catch (error) {
      if (!(error instanceof OttlaClientError && error.retriable)) {
        await this.close(0);
        throw withRightsAdvice(error);
      }
    }
    if (this.#closing !== undefined) throw closedError();
    holder.opened({
      isOpen: () => this.#closing === undefined,
      insert: (db, records, destination) => this.#insert(db, records, destination),
      hasAdded: (topic, customId) => this.#addedIds.has({ topic, customId }),
      published: (topic, customId, waiting) => this.#published({ topic, customId }, waiting),
    });
    this.#relaying = this.#relay?.run(this.#stopRelay.signal);
    this.#monitoring = this.#monitor.run(this.#stopMonitor.signal);
  }

  async #insert(db: unknown, records: readonly OutboxRecord[], destination: OutboxDestination): Promise<void> {
    if (this.#closing !== undefined) throw closedError();
    this.#drillGuard.throwIfRefused();
    const rows = records.map((record) => rowOf(record, destination));
    await this.#inserter.insert(db, rows, this.#cluster);
    this.#hasAdded = true;
    this.#addedIds.remember(records);
    this.#expectRows();
  }

  /** Ends the back-off of the relay, in whichever process it runs, and that of this process's monitor. */
  #expectRows(): void {
    this.#monitor.expectRows();
    if (this.#monitor.isRelay) this.#relay?.expectRows();
    else this.#waker.wakeRelay();
  }

  async #published(job: JobName, waiting: Parameters<OutboxWriter['published']>[2]): Promise<void> {
    const { timeoutMs = flushMsDefault, signal } = waiting;
    const mayBeOwn = this.#addedIds.mayHave(job);
    if (!mayBeOwn && !(await this.#findsRow(job, Math.min(lookupMsMax, Math.ceil(timeoutMs / 2))))) return;
    const left = await this.#drain(timeoutMs, signal, job);
    const subject = `job ${job.customId} is still in outbox ${this.#parts.identity.name}`;
    if (left.waiting > 0)
      throw new TimedOutError(`${subject} after ${timeoutMs} ms; "ottla doctor" shows whether a relay runs`);
    if (left.rejected > 0)
      throw new RequestFailedError(`${subject}, because the cluster has rejected it: ${left.rejection}`);
    if (left.blocked > 0)
      throw new RequestFailedError(`${subject}, behind a rejected row with its key; "ottla doctor" shows what to do`);
  }

  /** Whether the job is still in the table. False if the database is silent: a job that never used the outbox must not depend on it. */
  async #findsRow(job: JobName, timeoutMs: number): Promise<boolean> {
    const { table, identity } = this.#parts;
    try {
      const rows = await within(this.#platform.timers, timeoutMs, table.backlog(this.#cluster, undefined, job), () => {
        throw new TimedOutError(`the database has not answered within ${timeoutMs} ms`);
      });
      return rows.waiting + rows.rejected + rows.blocked > 0;
    } catch (error) {
      this.#skippedLookups.warn('lookup', 'outbox.lookup.skipped', {
        outbox: identity.name,
        error: messageOf(error),
        advice: 'result uses the latest published job with its id, even if another process has committed a newer one',
      });
      return false;
    }
  }

  /** A `Coordination` closes itself at a fault of its background work, and the relay must outlive that. */
  #openCoordination(): Coordination {
    if (this.#coordination.isClosed && this.#closing === undefined)
      this.#coordination = new Coordination(this.#parts.clientOptions);
    return this.#coordination;
  }

  /** The cluster id that labels new rows. It is kept in a key, which a standby copies, so that it can publish its primary's rows. */
  async #readCluster(): Promise<string> {
    const path = `/${clusterName}/cluster`;
    for (;;) {
      const key = await this.#openCoordination().get(path);
      if (key !== undefined) return (this.#cluster = textOf(key));
      const connection = new Connection(resolveClientOptions(this.#parts.clientOptions), this.#platform);
      const { clusterId } = await connection
        .readMetadata({ topics: [], allTopics: false, allowAutoCreate: false })
        .finally(() => connection.close());
      await this.#openCoordination().compareAndSet(path, undefined, clusterId);
    }
  }

  /** Resolves with the rest of the rows that are committed now, when none of them waits or the time is over. */
  async #drain(timeoutMs: number, signal?: AbortSignal, job?: JobName): Promise<Backlog> {
    const { table } = this.#parts;
    const { clock, timers } = this.#platform;
    const untilMs = clock.monotonicMs() + timeoutMs;
    if (job === undefined) this.#relay?.pollNow();
    const lastSeq = await table.lastSeq();
    for (let pauseMs = busyPollMs; ; pauseMs = Math.min(1.5 * pauseMs, 1_000)) {
      const backlog = await table.backlog(this.#cluster, lastSeq, job);
      const leftMs = untilMs - clock.monotonicMs();
      if (backlog.waiting === 0 || leftMs <= 0 || signal?.aborted === true) return backlog;
      if (this.#stopRelay.signal.aborted) throw closedError();
      // The rows may come from a process that does not wake the relay.
      this.#expectRows();
      await wait(timers, Math.ceil(Math.min(pauseMs, leftMs)), signal);
    }
  }

  async #close(timeoutMs: number): Promise<void> {
    const { clock, timers, logger } = this.#platform;
    const untilMs = clock.monotonicMs() + timeoutMs;
    const inTime = <Result>(work: Promise<Result>): Promise<Result | undefined> =>
      within<Result | undefined>(timers, Math.max(0, Math.ceil(untilMs - clock.monotonicMs())), work, () => undefined);
    if (this.#hasAdded || this.#monitor.isRelay) {
      const left = await inTime(this.#drain(timeoutMs)).catch((error: unknown) => messageOf(error));
      if (typeof left !== 'object' || left.waiting > 0)
        logger.warn('outbox.rows.left', {
          outbox: this.#parts.identity.name,
          reason: typeof left === 'string' ? left : `no relay has published them within ${timeoutMs} ms`,
          advice: 'committed rows stay in the table until a relay runs; end the pool only after client.close()',
        });
    }
    this.#stopMonitor.abort();
    const finish = this.#monitor.isRelay ? () => this.#monitor.finish() : undefined;
    // The report is only for operators, and the next relay replaces it.
    await inTime(Promise.resolve(this.#monitoring).then(finish)).catch(() => undefined);
    this.#stopRelay.abort();
    await inTime(Promise.resolve(this.#relaying));
    await this.#relay?.abandon();
    this.#drillGuard.close();
    await this.#coordination.close();
    this.#parts.settings.pool.off?.('error', this.#connectionLost);
    this.#leaveClient();
    this.#parts.holder.closed();
  }
}

function closedError(): ClosedError {
  return new ClosedError('the outbox is closed; close the client after the last transaction');
}
