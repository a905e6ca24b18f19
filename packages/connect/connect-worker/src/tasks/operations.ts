/** What is done for a connector outside its tasks: the check, reading and changing its offsets, and dropping its slot. */
import { noneIfGroupMissing } from '@ottla/client-core';
import {
  ConnectConfigError,
  createPluginContext,
  type Finding,
  type PluginContext,
  type SourcePosition,
  type TopicPartition,
} from '@ottla/connect';
import type { OffsetToCommit } from '@ottla/consumer';
import type { Pipeline } from '../config/pipeline.ts';
import { deleteKeys, keyPathOf } from '../keys.ts';
import { checkMsMax } from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import { rejectInDrill } from './drill.ts';
import { historyOf, missedWarningOf } from './missed-records.ts';
import { Positions } from './positions.ts';
import { traceOf, unlessAborted } from './task-run.ts';
import { consumerGroupOf, offsetScopeOf } from './topics.ts';

/** Tests the other system. With `isReset`, the connector is about to lose its positions. */
export async function checkPipeline(
  runtime: Runtime,
  pipeline: Pipeline,
  { isStart = false, isReset = false }: { readonly isStart?: boolean; readonly isReset?: boolean } = {},
): Promise<Finding[]> {
  const { plugin, config, scrubber } = pipeline;
  const storedPositions = async (): Promise<SourcePosition[]> => (isReset ? [] : readOffsets(runtime, pipeline));
  try {
    const findings = await withContext(
      runtime,
      pipeline,
      async (context) => (await plugin.check?.(config, { ...context, isStart, storedPositions })) ?? [],
    );
    return findings.map(({ level, message }) => ({ level, message: scrubber.text(message) }));
  } catch (error) {
    return [{ level: 'error', message: traceOf(error, pipeline) }];
  }
}

/** Tests what the converters need, such as a registry. */
export async function checkConverters(runtime: Runtime, pipeline: Pipeline): Promise<Finding[]> {
  const findings = new Map<string, Finding>();
  for (const { plugin, config } of [pipeline.key, pipeline.value]) {
    const check = async (context: PluginContext): Promise<readonly Finding[]> =>
      (await plugin.check?.(config, {
        ...context,
        isKey: config === pipeline.key.config,
        registry: runtime.registry,
      })) ?? [];
    const own = await withContext(runtime, pipeline, check).catch((error: unknown): Finding[] => [
      { level: 'error', message: traceOf(error, pipeline) },
    ]);
    for (const { level, message } of own) findings.set(message, { level, message: pipeline.scrubber.text(message) });
  }
  return [...findings.values()];
}

/** The warnings that a connector has stored with its positions or offsets. */
export async function storedWarnings(runtime: Runtime, pipeline: Pipeline): Promise<Finding[]> {
  if (pipeline.plugin.kind === 'sink') {
    const wallMs = createPluginContext().clock.wallMs();
    return (await groupOffsetsOf(runtime, pipeline))
      .flatMap((one) => missedWarningOf(one, historyOf(one.metadata), wallMs) ?? [])
      .map((message) => ({ level: 'warning', message: pipeline.scrubber.text(message) }));
  }
  const positions = pipeline.plugin.takesSnapshots === true ? await readOffsets(runtime, pipeline) : [];
  return positions.flatMap(({ offset }) =>
    typeof offset?.['warning'] === 'string'
      ? { level: 'warning', message: pipeline.scrubber.text(offset['warning']) }
      : [],
  );
}

/** In the form of Kafka Connect's REST API. */
export async function readOffsets(runtime: Runtime, pipeline: Pipeline): Promise<SourcePosition[]> {
  if (pipeline.plugin.kind === 'source') return new Positions(runtime, pipeline.name).read();
  return (await groupOffsetsOf(runtime, pipeline)).map(({ topic, partition, offset }) => ({
    partition: { kafka_partition: partition, kafka_topic: topic },
    offset: { kafka_offset: offset },
  }));
}

export async function groupOffsetsOf(runtime: Runtime, pipeline: Pipeline): Promise<OffsetToCommit[]> {
  const groups = await runtime.admin
    .describeGroups([consumerGroupOf(runtime.group, pipeline)], { lag: false })
    .catch(noneIfGroupMissing);
  return (groups[0]?.offsets ?? []).filter(({ offset }) => offset >= 0);
}

/** Changes offsets of a connector that does not run; without `changes`, deletes all. A refusal is a `ConnectConfigError`. */
export async function alterOffsets(
  runtime: Runtime,
  pipeline: Pipeline,
  changes?: readonly SourcePosition[],
): Promise<void> {
  const { plugin, config } = pipeline;
  const positions = new Positions(runtime, pipeline.name);
  if (plugin.kind === 'source') {
    await positions.createTopic();
    await positions.fence(pipeline.taskCount);
  }
  const all = changes ?? (await readOffsets(runtime, pipeline)).map(({ partition }) => ({ partition, offset: null }));
  await rejectInDrill(runtime, pipeline, ConnectConfigError);
  if (plugin.kind === 'source') {
    await askPlugin(runtime, pipeline, (context) => plugin.alterOffsets?.(config, all, context));
    const records = all.map((one) => positions.recordOf(one));
    if (changes === undefined)
      for (const topic of (await positions.readWithTopics()).topics.keys())
        records.push(positions.recordOfTopic(topic, null));
    const producer = positions.producerOf(0);
    await producer.transaction((open) => open.sendMany(records)).finally(() => producer.close());
    return;
  }
  const offsets = all.map(sinkOffsetOf);
  const group = consumerGroupOf(runtime.group, pipeline);
  const [described] = await runtime.admin.describeGroups([group], { lag: false }).catch(noneIfGroupMissing);
  if ((described?.members.length ?? 0) > 0)
    throw new ConnectConfigError(`The group ${group} still has members. Stop them, or wait for their session timeout.`);
  const scope = await offsetScopeOf(runtime, pipeline);
  const changed = changes === undefined ? [] : offsets;
  await askPlugin(runtime, pipeline, (context) => plugin.alterOffsets?.(config, changed, { ...context, ...scope }));
  const topics = changes && offsets.map(({ topic }) => topic);
  for (const folder of ['lives', 'rebuilds'])
    await deleteKeys(runtime.coordination, keyPathOf(runtime.group, folder, pipeline.name, ''), topics);
  const kept = offsets.flatMap(({ offset, ...topicPartition }) =>
    offset === null ? [] : [{ ...topicPartition, offset }],
  );
  const deleted = offsets.filter(({ offset }) => offset === null);
  if (kept.length > 0) await runtime.admin.setGroupOffsets(group, kept);
  if (deleted.length > 0) await runtime.admin.deleteGroupOffsets(group, deleted).catch(noneIfGroupMissing);
}

export async function slotNameOf(runtime: Runtime, pipeline: Pipeline): Promise<string | undefined> {
  const { plugin, config } = pipeline;
  if (plugin.kind !== 'source') return undefined;
  return withContext(runtime, pipeline, async (context) => plugin.slot?.nameOf(config, context));
}

/** For a connector that does not run. A failure is a `ConnectConfigError`. */
export async function dropSlot(runtime: Runtime, pipeline: Pipeline): Promise<void> {
  const { plugin, config } = pipeline;
  if (plugin.kind !== 'source') return;
  await rejectInDrill(runtime, pipeline, ConnectConfigError);
  await askPlugin(runtime, pipeline, (context) => plugin.slot?.drop(config, context));
}

/** A failure of the call is a `ConnectConfigError`. */
function askPlugin(runtime: Runtime, pipeline: Pipeline, call: (context: PluginContext) => unknown): Promise<unknown> {
  return withContext(runtime, pipeline, async (context) => call(context)).catch((error: unknown) => {
    throw new ConnectConfigError(traceOf(error, pipeline));
  });
}

function sinkOffsetOf({ partition, offset }: SourcePosition): TopicPartition & { offset: number | null } {
  const whole = (value: unknown): number => {
    if ((typeof value === 'number' || typeof value === 'string') && /^\d{1,15}$/.test(String(value)))
      return Number(value);
    throw new ConnectConfigError(
      'The offsets of a sink need kafka_partition and kafka_offset, as whole numbers from 0 on.',
    );
  };
  const topic = partition['kafka_topic'];
  if (typeof topic !== 'string')
    throw new ConnectConfigError('The offsets of a sink need kafka_topic in each partition.');
  return { topic, partition: whole(partition['kafka_partition']), offset: offset && whole(offset['kafka_offset']) };
}

async function withContext<Result>(
  { logger, directories }: Runtime,
  { name: connector, scrubber }: Pipeline,
  call: (context: PluginContext) => Promise<Result>,
): Promise<Result> {
  const abort = new AbortController();
  const context = createPluginContext({
    connector,
    directories,
    signal: abort.signal,
    logger: scrubber.logger(logger),
  });
  void context.sleep(checkMsMax).then(() => abort.abort());
  try {
    const response = await unlessAborted(
      call(context).then((result) => ({ result })),
      abort.signal,
    );
    if (response === undefined) throw new Error(`The other system did not respond within ${checkMsMax / 1000} s.`);
    return response.result;
  } finally {
    abort.abort();
  }
}
