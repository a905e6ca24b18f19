/** `ottla connect verify`: compares the tables of a source with its topics, or the topics of a sink with its tables. It changes nothing. */
import {
  type ComparedRow,
  ConnectConfigError,
  type ConnectRecord,
  type PartitionOffset,
  type RawConfig,
  type SinkConnector,
  type SourceConnector,
} from '@ottla/connect';
import { pipelineOf } from '../config/pipeline.ts';
import { verifyNotesMax, verifyWaitMsDefault } from '../limits.ts';
import { type ConnectOptions, createRuntime } from '../runtime.ts';
import { readOffsets } from '../tasks/operations.ts';
import { rebuiltOffsets } from '../tasks/rebuilds.ts';
import { transformed } from '../tasks/snapshots.ts';
import { Stages, type StoredRecord } from '../tasks/stages.ts';
import { codeOf, TaskRun, traceOf } from '../tasks/task-run.ts';
import { offsetsOf, TopicReader } from '../tasks/topic-reader.ts';
import { readsTopic } from '../tasks/topics.ts';
import { Comparison, type Difference } from './comparison.ts';
import { rowOfEvent } from './event-rows.ts';

export interface VerifyOptions extends ConnectOptions {
  readonly signal: AbortSignal;
  /** How long a source may take to publish a change, or a sink to write one. Default: 10 000. */
  readonly waitMs?: number | undefined;
  /** Rows and records that were read. */
  progressed?(count: number): void;
}

export interface Verdict {
  readonly rows: number;
  readonly records: number;
  /** The number of keys that differ. */
  readonly count: number;
  /** The rows, records and topics that could not be compared. Unless it is 0, `count` does not show that all is equal. */
  readonly uncompared: number;
  /** At most `listedDifferencesMax` of them. */
  readonly differences: readonly Difference[];
  /** What was not compared, and what may explain differences. */
  readonly notes: readonly string[];
}

export async function verifyConnector(config: RawConfig, options: VerifyOptions): Promise<Verdict> {
  const runtime = createRuntime(options);
  const comparison = new Comparison();
  try {
    const pipeline = pipelineOf(config, runtime);
    comparison.needsAllColumns = pipeline.plugin.kind === 'source';
    const nothing = (): void => undefined;
    const events = { running: nothing, moved: nothing, skipped: nothing, usesTopic: nothing, warned: nothing };
    const run = new TaskRun({ runtime, pipeline, task: 0, stopping: options.signal, events });
    const { plugin } = pipeline;
    const verdict = await run
      .perform(async () => {
        const verification = new Verification(run, await Stages.create(run), comparison, options);
        return plugin.kind === 'source' ? verification.ofSource(plugin) : verification.ofSink(plugin);
      })
      .catch((error: unknown) => {
        throw new ConnectConfigError(`${pipeline.name} cannot be verified: ${traceOf(error, pipeline)}`);
      });
    if (verdict === undefined) throw new ConnectConfigError('The comparison was stopped before its end.');
    return verdict;
  } finally {
    comparison.close();
    await runtime.close();
  }
}

class Verification {
  readonly #run: TaskRun;
  readonly #stages: Stages;
  readonly #comparison: Comparison;
  readonly #options: VerifyOptions;
  readonly #reader: TopicReader;
  readonly #topics = new Set<string>();
  /** By topic and partition: the records before these offsets must have taken effect. */
  readonly #starts = new Map<string, number>();
  /** The notes for the verdict, each with the number of rows or records that it concerns. */
  readonly #notes = new Map<string, number>();
  readonly #counts = { rows: 0, records: 0, uncompared: 0 };

  constructor(run: TaskRun, stages: Stages, comparison: Comparison, options: VerifyOptions) {
    this.#run = run;
    this.#stages = stages;
    this.#comparison = comparison;
    this.#options = options;
    this.#reader = new TopicReader(run.spec.runtime, run.context.signal);
  }

  async ofSource(plugin: SourceConnector): Promise<Verdict> {
    const { context, spec } = this.#run;
    if (plugin.scan === undefined)
      throw new ConnectConfigError(`${plugin.name} cannot read its data for a comparison.`);
    if (spec.pipeline.steps.some((step) => step.plugin.name === 'outbox'))
      throw new ConnectConfigError('The topics of an outbox have events, and no copy of its rows.');
    if (spec.pipeline.value.plugin.name === 'cloudevents')
      throw new ConnectConfigError('CloudEvents cannot be compared with rows.');
    // Only the rows will tell which topics they go to.
    for (const { name } of await spec.runtime.admin.listTopics())
      this.#setStartOffsets(await offsetsOf(spec.runtime, name, 'latest'));
    const task = await plugin.scan(spec.pipeline.config, {
      ...{ ...context, positions: [], position: () => undefined },
      reject: ({ topic }, error) =>
        this.#note(`Rows for ${topic} cannot be published: ${traceOf(error, spec.pipeline)}`),
      // The source calls this for each table, so the topic of an empty table is compared too.
      published: (sample) => {
        this.#topics.add(transformed(this.#stages, sample)?.topic ?? sample.topic);
        return (async function* () {})();
      },
    });
    this.#run.defer(() => task.stop?.());
    for (let isDone = false; !isDone;) {
      const { records, done = false } = await task.poll();
      for (const record of records) await this.#addRow(record);
      this.#options.progressed?.(records.length);
      isDone = done;
    }
    const rowOf = async (stored: StoredRecord): Promise<ComparedRow | undefined> => {
      const { key, value } = await this.#stages.convertBack(stored);
      return rowOfEvent(stored.topic, key, value);
    };
    // The source may be behind the table. It gets more time for as long as the differences become fewer.
    const waitMs = this.#options.waitMs ?? verifyWaitMsDefault;
    for (let [least, endMs] = [Infinity, Infinity]; ;) {
      const isLast = context.clock.monotonicMs() >= endMs;
      await this.#readTopics(rowOf);
      const verdict = await this.#verdict();
      if (verdict.count === 0 || (isLast && verdict.count >= least)) return verdict;
      if (verdict.count < least) [least, endMs] = [verdict.count, context.clock.monotonicMs() + waitMs];
      await context.sleep(Math.min(500, waitMs));
    }
  }

  async ofSink(plugin: SinkConnector): Promise<Verdict> {
    const { runtime, pipeline } = this.#run.spec;
    if (plugin.compare === undefined)
      throw new ConnectConfigError(`${plugin.name} cannot read its data for a comparison.`);
    const { topics } = pipeline.common;
    for (const { name } of await runtime.admin.listTopics()) if (readsTopic(pipeline, name)) this.#topics.add(name);
    for (const topic of topics) if (!this.#topics.has(topic)) this.#note(`The topic ${topic} does not exist.`);
    if (topics.length + this.#topics.size === 0) this.#note('No topic matches topics.regex.');
    const behind = await this.#untilWritten();
    this.#reader.seek(await rebuiltOffsets(this.#run));
    const target = await plugin.compare(pipeline.config, this.#run.context);
    this.#run.defer(() => target.close());
    const rowOf = async (stored: StoredRecord): Promise<ComparedRow | undefined> => {
      const record = await this.#stages.decode(stored);
      return record === null ? undefined : target.rowOf(record);
    };
    // The records name the tables. The second reading finds what the sink has written during the scan.
    await this.#readTopics(rowOf);
    for await (const rows of target.scan()) {
      for (const row of rows) this.#comparison.addRow(row);
      this.#counts.rows += rows.length;
      this.#options.progressed?.(rows.length);
    }
    await this.#readTopics(rowOf);
    if (behind > 0)
      this.#notes.set('The sink is stopped, has failed or is slow, and has not written the last records.', behind);
    return this.#verdict();
  }

  /** Waits while the sink comes closer to the present ends of its topics. Returns how far it has stayed behind them. */
  async #untilWritten(): Promise<number> {
    const { context, spec } = this.#run;
    const waitMs = this.#options.waitMs ?? verifyWaitMsDefault;
    for (const topic of this.#topics) this.#setStartOffsets(await offsetsOf(spec.runtime, topic, 'latest'));
    for (let [least, endMs] = [Infinity, Infinity]; ;) {
      const lags = new Map(this.#starts);
      for (const { partition, offset } of await readOffsets(spec.runtime, spec.pipeline)) {
        const partitionName = `${partition['kafka_topic'] as string}/${Number(partition['kafka_partition'])}`;
        lags.set(partitionName, Math.max(0, (lags.get(partitionName) ?? 0) - Number(offset?.['kafka_offset'])));
      }
      const behind = [...lags.values()].reduce((sum, lag) => sum + lag, 0);
      if (behind < least) [least, endMs] = [behind, context.clock.monotonicMs() + waitMs];
      if (behind === 0 || context.signal.aborted || context.clock.monotonicMs() >= endMs) return behind;
      await context.sleep(Math.min(500, waitMs));
    }
  }

  async #addRow(given: ConnectRecord): Promise<void> {
    const record = this.#stages.transform(given);
    if (record === null) return;
    const { key, value } = await this.#stages.asReadBack(record);
    const row = rowOfEvent(record.topic, key, value);
    this.#topics.add(record.topic);
    if (row === undefined) {
      this.#note(`Rows of ${record.topic} have no key, and are not compared.`);
      return;
    }
    this.#comparison.addRow(row);
    this.#counts.rows++;
  }

  async #readTopics(rowOf: (stored: StoredRecord) => Promise<ComparedRow | undefined>): Promise<void> {
    for (const topic of this.#topics)
      for await (const records of this.#reader.read(topic)) {
        for (const stored of records) {
          const { partition, offset, timestamp } = stored;
          const isOld = offset < (this.#starts.get(`${topic}/${partition}`) ?? 0);
          try {
            const row = await rowOf(stored);
            if (row !== undefined) this.#comparison.addVersion(row, { partition, offset, timestamp, isOld });
          } catch (error) {
            if (codeOf(error) !== 'CONNECT_DATA') throw error;
            this.#note(`Records of ${topic} are not compared: ${traceOf(error, this.#run.spec.pipeline)}`);
          }
        }
        this.#counts.records += records.length;
        this.#options.progressed?.(records.length);
      }
  }

  async #verdict(): Promise<Verdict> {
    const { count, listed } = await this.#comparison.differences(this.#run.context.signal);
    const notes = [...this.#notes].map(([note, times]) => `${note} (${times})`);
    for (const topic of count === 0 ? [] : this.#topics)
      if ((await offsetsOf(this.#run.spec.runtime, topic, 'earliest')).some(({ offset }) => offset > 0))
        notes.push(
          `${topic} has deleted its first records, so rows that have not changed since are only in the table.`,
        );
    const { rows, records, uncompared } = this.#counts;
    return { rows, records, count, uncompared, differences: listed, notes };
  }

  #setStartOffsets(offsets: readonly PartitionOffset[]): void {
    for (const { topic, partition, offset } of offsets) this.#starts.set(`${topic}/${partition}`, offset);
  }

  #note(text: string): void {
    const note =
      this.#notes.has(text) || this.#notes.size < verifyNotesMax ? text : 'More rows or records are not compared.';
    this.#notes.set(note, (this.#notes.get(note) ?? 0) + 1);
    this.#counts.uncompared++;
  }
}
