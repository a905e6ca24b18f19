/**
 * The sink's side of `ottla connect rebuild`. A request is the key `rebuilds/NAME/TOPIC`. Task 0 serves it at its start, before it reads a
 * record, because the next record may be the one that fails it. Each task starts again when a request changes, and so finds the new offsets.
 *
 * requested → done | refused
 *
 * `done` means that the table is emptied. A task that has rewritten a partition's rows puts the id into `rebuilds/NAME/TOPIC/PARTITION`.
 * The offsets of the group cannot tell that: they may have passed the copy before the table was emptied.
 */
import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  type CopyStart,
  isRetriable,
  type PartitionOffset,
  type SinkConnector,
  type SinkRecord,
} from '@ottla/connect';
import { jsonOf, type Key } from '@ottla/coordination';
import { keyPathOf, keysBelow } from '../keys.ts';
import type { Runtime } from '../runtime.ts';
import { rejectInDrill } from './drill.ts';
import type { Stages } from './stages.ts';
import { codeOf, type TaskRun, traceOf } from './task-run.ts';
import { offsetsOf, TopicReader } from './topic-reader.ts';
import { findTopic, offsetScopeOf, readsTopic } from './topics.ts';

export interface RebuildRequest extends CopyStart {
  readonly id: string;
  /** By partition. The table is complete when the sink has written the records before these. */
  readonly endOffsets: readonly number[];
  readonly state: 'requested' | 'done' | 'refused';
  /** The changes, or the reason of the refusal. */
  readonly notes: readonly string[];
}

/** Performs the pending requests (in task 0 only), and restarts the task when a request changes later. Call it before the sink starts. */
export async function serveRebuilds(run: TaskRun, connector: SinkConnector, stages: Stages): Promise<Refills> {
  const { runtime, pipeline, task } = run.spec;
  const revisions = new Map<string, number>();
  const unfilled = new Map<string, Unfilled>();
  const awaitRefill = async (request: RebuildRequest): Promise<void> =>
    void unfilled.set(request.topic, {
      request,
      partitions: new Set(await unfilledPartitions(runtime, pipeline.name, request)),
    });
  for (const [topic, key] of await requestsOf(run)) {
    const request = jsonOf(key) as RebuildRequest;
    revisions.set(topic, key.modRevision);
    if (request.state === 'done') await awaitRefill(request);
    if (task !== 0 || request.state !== 'requested') continue;
    const result = await rebuild(run, connector, stages, request).then(
      (notes) => ({ state: 'done', notes }),
      (error: unknown) => {
        if (run.context.signal.aborted || !['CONNECT_CONFIG', 'CONNECT_DATA'].includes(codeOf(error))) throw error;
        return { state: 'refused', notes: [traceOf(error, pipeline)] };
      },
    );
    run.context.logger.info('connect.table.rebuild', { topic, state: result.state, notes: result.notes.join(' ') });
    await runtime.coordination.compareAndSet(key.path, key, JSON.stringify({ ...request, ...result }));
    if (result.state === 'done') await awaitRefill(request);
    const response = await runtime.coordination.get(key.path);
    if (response !== undefined && (jsonOf(response) as RebuildRequest).id === request.id)
      revisions.set(topic, response.modRevision);
  }
  const refills = new Refills(run, unfilled);
  if (connector.rebuild === undefined) return refills;
  run.repeat(async () => {
    for (const [topic, { modRevision }] of await requestsOf(run))
      if (revisions.get(topic) !== modRevision) run.restart(`The table of ${topic} is rebuilt.`);
  });
  return refills;
}

interface Unfilled {
  readonly request: RebuildRequest;
  readonly partitions: Set<number>;
}

/** The tables that were emptied before this run of the task began, and are not complete yet. */
export class Refills {
  readonly #run: TaskRun;
  readonly #byTopic: ReadonlyMap<string, Unfilled>;

  constructor(run: TaskRun, byTopic: ReadonlyMap<string, Unfilled>) {
    this.#run = run;
    this.#byTopic = byTopic;
  }

  /** Call it with the offsets of each flush. After a failure, the next call tries again. */
  async report(flushed: readonly PartitionOffset[]): Promise<void> {
    const { runtime, pipeline } = this.#run.spec;
    for (const { topic, partition, offset } of flushed) {
      const one = this.#byTopic.get(topic);
      if (one?.partitions.has(partition) !== true || offset < (one.request.endOffsets[partition] ?? 0)) continue;
      const path = keyPathOf(runtime.group, 'rebuilds', pipeline.name, `${topic}/${partition}`);
      await runtime.coordination.put(path, JSON.stringify(one.request.id)).then(
        () => one.partitions.delete(partition),
        (error: unknown) => this.#run.context.logger.debug('connect.report.failed', { reason: messageOf(error) }),
      );
    }
  }
}

/** The partitions with rows that the emptied table still lacks. */
export async function unfilledPartitions(
  { coordination, group }: Runtime,
  sink: string,
  { id, topic, offsets, endOffsets }: RebuildRequest,
): Promise<number[]> {
  const filled = await keysBelow(coordination, keyPathOf(group, 'rebuilds', sink, `${topic}/`));
  return endOffsets.flatMap((endOffset, partition) => {
    const key = filled.get(String(partition));
    return endOffset <= (offsets[partition] ?? 0) || (key !== undefined && jsonOf(key) === id) ? [] : partition;
  });
}

/** The offsets before which the records of rebuilt tables have no effect any more. */
export async function rebuiltOffsets(run: TaskRun): Promise<PartitionOffset[]> {
  const all: PartitionOffset[] = [];
  for (const [topic, key] of await requestsOf(run)) {
    const { state, lifeId, offsets } = jsonOf(key) as RebuildRequest;
    if (state === 'done' && (await findTopic(run.spec.runtime.admin, topic))?.life.id === lifeId)
      all.push(...offsets.map((offset, partition) => ({ topic, partition, offset })));
  }
  return all;
}

async function requestsOf({ spec: { runtime, pipeline } }: TaskRun): Promise<Map<string, Key>> {
  const keys = await keysBelow(runtime.coordination, keyPathOf(runtime.group, 'rebuilds', pipeline.name, ''));
  return new Map([...keys].filter(([name]) => !name.includes('/')));
}

/** Has the connector rebuild the table, unless the topic was replaced (it has another `lifeId`) or has lost the requested records. */
async function rebuild(
  run: TaskRun,
  connector: SinkConnector,
  stages: Stages,
  request: RebuildRequest,
): Promise<readonly string[]> {
  const { runtime, pipeline } = run.spec;
  const { id, topic } = request;
  if (connector.rebuild === undefined) throw new ConnectConfigError(`${connector.name} cannot rebuild a table.`);
  if (!readsTopic(pipeline, topic)) throw new ConnectConfigError(`${pipeline.name} does not read ${topic}.`);
  const isSameLife = (await findTopic(runtime.admin, topic))?.life.id === request.lifeId;
  const firsts = isSameLife ? await offsetsOf(runtime, topic, 'earliest') : [];
  const startOf = (partition: number): number => request.offsets[partition] ?? 0;
  if (!isSameLife || firsts.some(({ partition, offset }) => offset > startOf(partition)))
    throw new ConnectConfigError(`${topic} has lost records since the request. Repeat the command.`);
  const offsets = firsts.map((one) => ({ ...one, offset: startOf(one.partition) }));
  await rejectInDrill(runtime, pipeline);
  const notes = await connector.rebuild(
    pipeline.config,
    { id, topic, offsets, records: (name, from = []) => recordsOf(run, stages, name, from) },
    { ...run.context, ...(await offsetScopeOf(runtime, pipeline)) },
  );
  await runtime.coordination.delete(keyPathOf(runtime.group, 'lives', pipeline.name, topic));
  return notes.map((note) => pipeline.scrubber.text(note));
}

async function* recordsOf(
  run: TaskRun,
  stages: Stages,
  topic: string,
  from: readonly PartitionOffset[],
): AsyncGenerator<SinkRecord> {
  if (!readsTopic(run.spec.pipeline, topic)) return;
  const reader = new TopicReader(run.spec.runtime, run.context.signal);
  reader.seek(from);
  for await (const batch of reader.read(topic))
    for (const stored of batch) {
      let record: SinkRecord | null = null;
      try {
        record = await stages.decode(stored);
      } catch (error) {
        // The task reports a bad record when it comes to it.
        if (isRetriable(error) || codeOf(error) === 'CONNECT_CONFIG') throw error;
      }
      if (record !== null) yield record;
    }
}
