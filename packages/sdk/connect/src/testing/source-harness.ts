/** Runs one source task without a cluster. Committed records and positions survive `stop`, as they do in a topic. */
import type { Timer } from '@ottla/base';
import { harnessWaitMsMax } from '../limits.ts';
import { type ContextOptions, createPluginContext } from '../main.ts';
import { configOf } from '../parse-config.ts';
import type { PluginContext, SnapshotProgress, SourceBatch, SourceConnector, SourceTask } from '../plugin.ts';
import { type ConnectRecord, isFormerKey, type SourcePosition, sourcePartitionKey } from '../record.ts';
import type { RawConfig } from '../settings.ts';

export interface HarnessOptions extends Omit<ContextOptions, 'signal'> {
  /** Whether `reject` skips the record, as with `errors.tolerance: all`. Default: it throws. */
  readonly tolerant?: boolean | undefined;
}

export class SourceHarness {
  /** The committed records. */
  readonly records: ConnectRecord[] = [];
  /** The records that the task has rejected, with their errors. */
  readonly rejected: { readonly record: ConnectRecord; readonly error: unknown }[] = [];
  /** Those of the running task. */
  warnings: readonly string[] = [];
  readonly #requests = new Map<string, { readonly id: string; readonly force: boolean }>();
  readonly #positions = new Map<string, SourcePosition>();
  readonly #connector: SourceConnector;
  readonly #raw: RawConfig;
  readonly #options: HarnessOptions;
  #uncommitted: SourceBatch[] = [];
  #running: { readonly task: SourceTask; readonly context: PluginContext; readonly abort: AbortController } | undefined;

  constructor(connector: SourceConnector, config: RawConfig, options: HarnessOptions = {}) {
    this.#connector = connector;
    this.#raw = config;
    this.#options = options;
  }

  /** The committed positions. */
  get positions(): SourcePosition[] {
    return [...this.#positions.values()];
  }

  /** Starts a task at the committed positions. */
  async start(): Promise<void> {
    const abort = new AbortController();
    const warned = (warnings: readonly string[], waiting: ReadonlyMap<string, string>): void => {
      this.warnings = warnings;
      this.#options.warned?.(warnings, waiting);
    };
    this.warnings = [];
    const context = createPluginContext({ ...this.#options, signal: abort.signal, warned });
    const { records } = this;
    const known = new Map(this.#positions);
    const task = await this.#connector.start(configOf(this.#connector, this.#raw, context), {
      ...context,
      task: 0,
      taskCount: 1,
      positions: this.positions,
      position: (partition) => known.get(sourcePartitionKey(partition))?.offset ?? undefined,
      snapshotRequests: () => [...this.#requests].map(([table, request]) => ({ table, ...request })),
      published: async function* ({ topic, keySchema }, { withFormerKeys = false } = {}) {
        const own = records.filter((record) => record.topic === topic);
        if (own.length > 0)
          yield own.map((one) =>
            withFormerKeys && isFormerKey(one.key, keySchema, one.keySchema) ? { ...one, hasFormerKey: true } : one,
          );
      },
      reject: (record, error) => {
        if (this.#options.tolerant !== true) throw error;
        this.rejected.push({ record, error });
      },
    });
    this.#running = { task, context, abort };
  }

  /** Takes one batch and does not commit it. */
  async poll(): Promise<SourceBatch> {
    if (this.#running === undefined) throw new Error('The task is not running. Call start first.');
    const { task, context } = this.#running;
    let timer: Timer | undefined;
    const late = new Promise<never>((_resolve, reject) => {
      timer = context.timers.after(harnessWaitMsMax, () => reject(new Error('The source returned no batch in time.')));
    });
    const batch = await Promise.race([task.poll(), late]).finally(() => timer?.cancel());
    this.#uncommitted.push(batch);
    if (batch.records.length === 0) await context.sleep(1);
    return batch;
  }

  /** Commits the polled batches, except those that continue. With `acknowledge: false` the task is not told, as in a crash right after the commit. */
  async commit({ acknowledge = true }: { readonly acknowledge?: boolean } = {}): Promise<void> {
    const batches = this.#uncommitted.splice(0, this.#uncommitted.findLastIndex((one) => one.continues !== true) + 1);
    for (const { records, positions = [] } of batches) {
      for (const record of records) this.records.push(record);
      for (const position of JSON.parse(JSON.stringify(positions)) as SourcePosition[]) {
        const key = sourcePartitionKey(position.partition);
        if (position.offset === null) this.#positions.delete(key);
        else this.#positions.set(key, position);
      }
    }
    if (acknowledge) for (const batch of batches) await batch.committed?.();
  }

  /** Polls and commits until there are that many committed records, or until the condition holds. */
  async readUntil(goal: number | (() => boolean | Promise<boolean>)): Promise<ConnectRecord[]> {
    const { clock } = createPluginContext();
    const deadlineMs = clock.monotonicMs() + harnessWaitMsMax;
    while (!(typeof goal === 'number' ? this.records.length >= goal : await goal())) {
      if (clock.monotonicMs() > deadlineMs) throw new Error(`The source has only ${this.records.length} records.`);
      await this.poll();
      await this.commit();
    }
    return this.records;
  }

  /** Asks for a snapshot as `ottla connect snapshot` does, and polls until it has ended. */
  async snapshot(table: string, { force = false }: { readonly force?: boolean } = {}): Promise<SnapshotProgress> {
    const id = String(Number(this.#requests.get(table)?.id ?? 0) + 1);
    const progress = (): SnapshotProgress =>
      (this.#positions.get(sourcePartitionKey({ snapshot: table }))?.offset ?? {}) as unknown as SnapshotProgress;
    this.#requests.set(table, { id, force });
    await this.readUntil(() => progress().id === id && ['done', 'refused'].includes(progress().state));
    return progress();
  }

  /** Stops the task and drops the batches that were not committed. */
  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    this.#uncommitted = [];
    running?.abort.abort();
    await running?.task.stop?.();
  }
}
