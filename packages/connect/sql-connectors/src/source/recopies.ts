/**
 * Copies tables to their topics again while the source runs, one at a time and in chunks. The requests of `ottla connect snapshot` go
 * first, then the automatic copies. Each copy stores its progress with the source's offsets, so that it continues after a restart.
 */
import type { JsonObject } from '@ottla/connect';
import { fullName, nameKeyOf, type TableName } from '../database.ts';
import { chunkPauseMs } from '../limits.ts';
import { CopyGate } from './copy-gate.ts';
import { restMsAfter } from './copy-rules.ts';
import type { Parts } from './parts.ts';
import { type Progress, publicationObstacleOf, Recopy } from './recopy.ts';

interface Job {
  readonly table: TableName;
  readonly progress: Progress;
  /** Undefined for an automatic copy. `table` is the name as the user has written it. */
  readonly request?: { readonly table: string; readonly id: string; readonly force?: boolean };
}

interface Running {
  readonly job: Job;
  readonly recopy: Recopy;
  readonly isCommitted: () => boolean;
  readonly startMs: number;
  nextStepMs: number;
}

const fresh: Progress = { state: 'deleting', copied: 0, deleted: 0 };

export class Recopies {
  readonly #parts: Parts;
  readonly #gate: CopyGate;
  /** The id of the last request that was begun or found finished, by the table name in it. */
  readonly #handledRequestIds = new Map<string, string>();
  /** By `nameKeyOf`: the automatic copies that have a position. They run to their end, whatever `snapshot.auto` says. */
  readonly #unfinished = new Map<string, Job>();
  /** By `nameKeyOf`: the earliest time of the next automatic copy. */
  readonly #nextCopyMs = new Map<string, number>();
  #running: Running | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#gate = new CopyGate(parts);
    for (const { partition, offset } of parts.context.positions) {
      const { schema, recopy: name } = partition;
      if (typeof schema !== 'string' || typeof name !== 'string' || offset === null) continue;
      const job = { table: { schema, name }, progress: offset as Progress };
      this.#store(job, parts.filter.hasTable(job.table) ? job.progress : null);
    }
  }

  get isBusy(): boolean {
    return this.#gate.isBusy;
  }

  isCopying(table: TableName): boolean {
    return this.#running !== undefined && nameKeyOf(this.#running.job.table) === nameKeyOf(table);
  }

  /** Queues the first copy of a table. `mayBeShared`: its topic has records that this source does not know as its own. */
  async add(table: TableName, mayBeShared: boolean): Promise<void> {
    if (this.isCopying(table) && this.#running?.job.request === undefined) await this.close();
    const progress = { ...fresh, mayBeShared };
    this.#store({ table, progress }, progress);
    this.#parts.watch.setWarning(table, copyingWarning(table));
  }

  /** Starts the next copy if none runs. Otherwise advances the running one by a step, unless its rate limit or first commit is pending. */
  async step(): Promise<void> {
    const { context, config } = this.#parts;
    const running = this.#running;
    if (running === undefined) {
      const job = await this.#gate.next(this.#jobs());
      if (job !== undefined) await this.#begin(job);
      return;
    }
    const { job, recopy } = running;
    const nowMs = context.clock.monotonicMs();
    if (!running.isCommitted() || nowMs < running.nextStepMs) return;
    const before = recopy.progress;
    const rowsBefore = recopy.rowsRead;
    if (!(await recopy.step())) running.nextStepMs = nowMs + chunkPauseMs;
    else if (job.request === undefined)
      running.nextStepMs = nowMs + (1_000 * (recopy.rowsRead - rowsBefore)) / config['snapshot.auto.rows.per.second'];
    if (recopy.obstacle !== undefined && job.request === undefined) return this.close();
    if (recopy.progress !== before) this.#store(job, recopy.progress);
    if (recopy.progress.state === 'done' || recopy.progress.state === 'refused') await this.#end(running);
  }

  async close(): Promise<void> {
    const recopy = this.#running?.recopy;
    this.#running = undefined;
    await recopy?.close();
  }

  /** The copies that wait, by priority: requests, unfinished automatic copies, then tables that are due for one. */
  *#jobs(): Generator<Job> {
    const { context, watch } = this.#parts;
    for (const request of context.snapshotRequests?.() ?? []) {
      if (this.#handledRequestIds.get(request.table) === request.id) continue;
      const stored = context.position({ snapshot: request.table }) as Progress | undefined;
      const progress = stored?.['id'] === request.id ? stored : { ...fresh, id: request.id };
      if (progress.state === 'done' || progress.state === 'refused')
        this.#handledRequestIds.set(request.table, request.id);
      // An unknown name passes the gate too, whose review may find the table.
      else yield { table: this.#find(request.table) ?? { schema: '', name: request.table }, progress, request };
    }
    yield* this.#unfinished.values();
    for (const table of watch.dueTables)
      if (context.clock.monotonicMs() >= (this.#nextCopyMs.get(nameKeyOf(table)) ?? 0))
        yield { table, progress: fresh };
  }

  /** `ottla connect rebuild` names a table by its topic. */
  #find(written: string): TableName | undefined {
    const { watch, filter } = this.#parts;
    return watch.find(written) ?? watch.tables.find((table) => filter.topicOf(table) === written);
  }

  /**
   * Starts or resumes a copy, and decides how many vanished keys it may delete. Delays a blocked automatic copy; rejects an unknown table.
   */
  async #begin(job: Job): Promise<void> {
    const { watch, context, config, heals } = this.#parts;
    const { table, request } = job;
    const obstacle = request === undefined ? await this.#obstacleOf(table) : undefined;
    if (obstacle !== undefined) {
      this.#gate.delay(table, `The copy of ${fullName(table)} waits. ${obstacle}`);
      return;
    }
    this.#gate.release(table);
    if (request !== undefined) this.#handledRequestIds.set(request.table, request.id);
    if (table.schema === '') {
      const [example] = watch.tables;
      const message = `${table.name} is not one of the captured tables. Write it as SCHEMA.TABLE${example ? `, like ${fullName(example)}` : ''}.`;
      this.#store(job, { ...job.progress, state: 'refused', message });
      return;
    }
    let { progress } = job;
    if (progress['hasBegun'] !== true) {
      progress = {
        ...progress,
        hasBegun: true,
        earlier: watch.alertOf(table),
        wasTruncated: watch.takeTruncated(table),
      };
      watch.setWarning(table, copyingWarning(table));
    }
    const isShared = watch.isShared(table) || progress['mayBeShared'] === true;
    const mayDelete = request !== undefined || config['snapshot.vanished.keys'] === 'delete' || (heals && !isShared);
    const recopy = new Recopy(this.#parts, table, progress, {
      percentMax: request?.force === true ? 100 : mayDelete ? config['snapshot.delete.max.percent'] : 0,
      refuses: request !== undefined,
      advice: `If they should be deleted, run: ${watch.commandFor(table)} --force`,
    });
    const startMs = context.clock.monotonicMs();
    this.#running = { job, recopy, isCommitted: this.#parts.awaitCommit(), startMs, nextStepMs: startMs };
    this.#store(job, progress);
  }

  async #obstacleOf(table: TableName): Promise<string | undefined> {
    const { log } = this.#parts;
    const obstacle = publicationObstacleOf(log, table);
    if (obstacle !== undefined && (await log.database.describe(table)) !== undefined) return obstacle;
    return log.access.obstacleOf(table);
  }

  /** Updates the table's warning from the result of its copy. After an automatic copy, also sets the earliest time of the next. */
  async #end({ job, recopy, startMs }: Running): Promise<void> {
    const { watch, context, config } = this.#parts;
    const { table, request } = job;
    const { state, message, earlier = {}, copied, deleted } = recopy.progress;
    const problem = typeof message === 'string' ? message : undefined;
    // A warning that has come during the copy is about rows that it had passed, so it stays.
    if (watch.warningOf(table) === copyingWarning(table)) {
      if (state === 'done') watch.setWarning(table, recopy.isGone ? undefined : problem);
      else if (request !== undefined) watch.setAlert(table, earlier as JsonObject);
      else
        watch.setWarning(
          table,
          `${fullName(table)} may differ from its topic, and cannot be copied again. ${problem ?? ''}`,
        );
    }
    if (recopy.isGone) {
      watch.setGone(table, true);
      context.logger.warn('a table is gone, and its topic stays as it is', { table: fullName(table) });
    } else if (state === 'done') context.logger.info('table copied', { table: fullName(table), copied, deleted });
    if (request !== undefined && state === 'done') watch.setShared(table, false);
    if (job.progress['mayBeShared'] === true && problem !== undefined) watch.setShared(table, true);
    if (request === undefined) {
      const nowMs = context.clock.monotonicMs();
      this.#nextCopyMs.set(nameKeyOf(table), nowMs + restMsAfter(nowMs - startMs, config['snapshot.auto.interval.ms']));
      this.#store(job, null);
    }
    await this.close();
  }

  #store({ table, request }: Job, progress: Progress | null): void {
    const partition = request ? { snapshot: request.table } : { schema: table.schema, recopy: table.name };
    this.#parts.store({ partition, offset: progress });
    if (request !== undefined) return;
    if (progress === null) this.#unfinished.delete(nameKeyOf(table));
    else this.#unfinished.set(nameKeyOf(table), { table, progress });
  }
}

function copyingWarning(table: TableName): string {
  return `${fullName(table)} is being copied again. Until that is done, its topic may differ from it.`;
}
