/** What a source needs of the worker to copy a table again: the requests, and the keys that it has published. */
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@ottla/base';
import { kafkaErrorOf } from '@ottla/client-core';
import {
  ConnectConfigError,
  type ConnectRecord,
  type CopyStart,
  createPluginContext,
  DataError,
  isFormerKey,
  type JsonObject,
  type PublishedRecord,
  type SnapshotProgress,
  type SourceContext,
  type SourcePosition,
} from '@ottla/connect';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { requestPollMs } from '../limits.ts';
import { type ConnectOptions, createRuntime, type Runtime } from '../runtime.ts';
import { Positions } from './positions.ts';
import type { Bytes, Stages } from './stages.ts';
import type { TaskRun } from './task-run.ts';
import { offsetsOf, TopicReader } from './topic-reader.ts';
import { lifeOf, positionsTopicOf } from './topics.ts';

export interface SnapshotOptions extends ConnectOptions {
  /** Ends the wait. The request stays stored. */
  readonly signal: AbortSignal;
  /** Lets the source delete more of the keys than its `snapshot.delete.max.percent`. */
  readonly force?: boolean | undefined;
  /** Called about once a second; with undefined while the source has not taken the request. */
  progressed?(progress: SnapshotProgress | undefined): void;
}

/** Asks a source, in a worker or in `run`, to copy a table again. Resolves with its last response. */
export async function requestSnapshot(
  connector: string,
  table: string,
  options: SnapshotOptions,
): Promise<SnapshotProgress | undefined> {
  const runtime = createRuntime(options);
  const context = createPluginContext({ signal: options.signal });
  try {
    const positions = new Positions(runtime, connector);
    const stored = await positions.read(options.signal);
    if (!stored.some(({ partition }) => 'server' in partition))
      throw new ConnectConfigError(
        `No postgres-source or mysql-source named ${connector} has run in the group ${runtime.group}.${/\.(ya?ml|json|properties)$/.test(connector) ? ' Give the name of the connector, not its file.' : ''}`,
      );
    // The clock of an earlier request may have been ahead.
    const earlier = stored.find(({ partition }) => partition['request'] === table)?.offset?.['id'];
    const id = String(Math.max(context.clock.wallMs(), Number(earlier ?? 0) + 1));
    const producer = new Producer<Bytes, Bytes>({ ...runtime.client, allowAutoTopicCreation: false });
    await producer
      .sendMany([
        positions.recordOf({
          partition: { request: table },
          offset: { id, ...(options.force === true && { force: true }) },
        }),
      ])
      .finally(() => producer.close());
    let progress: SnapshotProgress | undefined;
    while (!options.signal.aborted && progress?.state !== 'done' && progress?.state !== 'refused') {
      await context.sleep(requestPollMs);
      const response = (await positions.read()).find(({ partition }) => partition['snapshot'] === table)?.offset;
      // A later request for the same table replaces this one.
      progress = Number(response?.['id']) >= Number(id) ? (response as unknown as SnapshotProgress) : undefined;
      options.progressed?.(progress);
    }
    return progress;
  } finally {
    await runtime.close();
  }
}

/** Follows snapshot requests in the positions topic. Call it before reading the positions, then pass those to the returned function. */
export async function followRequests(
  run: TaskRun,
): Promise<(known: readonly SourcePosition[]) => NonNullable<SourceContext['snapshotRequests']>> {
  const { runtime, pipeline } = run.spec;
  const { signal, logger } = run.context;
  const topicPartition = { topic: positionsTopicOf(runtime.group, pipeline.name), partition: 0 };
  const [end] = await runtime.admin.listOffsets([topicPartition], 'latest');
  const requests = new Map<string, { readonly id: string; readonly force: boolean }>();
  const add = ({ partition: { request }, offset }: SourcePosition): void => {
    if (typeof request === 'string' && typeof offset?.['id'] === 'string')
      requests.set(request, { id: offset['id'], force: offset['force'] === true });
  };
  const consumer = new Consumer({ ...runtime.client, isolationLevel: 'read_uncommitted', autoOffsetReset: 'earliest' });
  run.defer(() => consumer.close());
  const follow = async (): Promise<void> => {
    consumer.assign([topicPartition]);
    consumer.seek(topicPartition, end?.offset ?? 0);
    const decoder = new TextDecoder();
    while (!signal.aborted) {
      try {
        for (const { key, value } of await consumer.poll(requestPollMs)) {
          if (key === null || value === null) continue;
          const [, partition] = JSON.parse(decoder.decode(key)) as [string, JsonObject];
          if ('request' in partition) add({ partition, offset: JSON.parse(decoder.decode(value)) as JsonObject });
        }
      } catch (error) {
        if (!run.context.signal.aborted) logger.warn('connect.requests.failed', { reason: messageOf(error) });
      }
      await run.context.sleep(requestPollMs);
    }
  };
  return (known) => {
    for (const position of known) add(position);
    void follow();
    return () => [...requests].map(([table, request]) => ({ table, ...request }));
  };
}

/** See `SourceContext.endOf`. */
export function endOfTopicLike(run: TaskRun, stages: Stages, sample: ConnectRecord): Promise<CopyStart | undefined> {
  return copyStartOf(run.spec.runtime, transformed(stages, sample)?.topic ?? sample.topic, 'latest').catch(
    (error: unknown) => {
      // A transform may choose the topic by values, which the sample lacks.
      if (isRefusal(error)) return undefined;
      throw error;
    },
  );
}

/** See `SourceContext.otherWriters`. */
export async function otherWritersLike(run: TaskRun, stages: Stages, sample: ConnectRecord): Promise<string[]> {
  const { runtime, pipeline } = run.spec;
  const { uses } = await runtime.admin.uses.list([transformed(stages, sample)?.topic ?? sample.topic]);
  return uses
    .filter(({ kind, role }) => kind === 'connector' && role === 'writes')
    .map(({ name }) => name)
    .filter((name) => name !== `${runtime.group}/${pipeline.name}`);
}

/** The topic's first or next offsets, with the id of its incarnation. Undefined if the topic does not exist. */
export async function copyStartOf(
  runtime: Runtime,
  topic: string,
  which: 'earliest' | 'latest',
): Promise<CopyStart | undefined> {
  const offsets: number[] = [];
  for (const { partition, offset } of await offsetsOf(runtime, topic, which)) offsets[partition] = offset;
  return offsets.length === 0 ? undefined : { topic, lifeId: (await lifeOf(runtime.admin, topic)).id, offsets };
}

function isRefusal(error: unknown): boolean {
  return /AUTHORIZATION_FAILED$|^INVALID_TOPIC/.test(kafkaErrorOf(error) ?? '');
}

/** See `SourceContext.published`. */
export async function* publishedLike(
  run: TaskRun,
  stages: Stages,
  sample: ConnectRecord,
  withFormerKeys = false,
): AsyncGenerator<PublishedRecord[]> {
  const { runtime } = run.spec;
  const changed = transformed(stages, sample);
  const topic = changed?.topic ?? sample.topic;
  // Without the field `source`, a topic that a transform has chosen may have the rows of other tables.
  const isHidden =
    (topic !== sample.topic && !sourceOf(changed?.value)) || !isDeepStrictEqual(changed?.key, sample.key);
  // Former keys are retired by tombstones, which a transform may drop.
  const retiresKeys =
    withFormerKeys && transformed(stages, { ...sample, value: null, valueSchema: undefined }) !== null;
  try {
    if ((await offsetsOf(runtime, topic, 'latest')).every(({ offset }) => offset === 0)) return;
    const writesEvents = changed !== null && sourceOf((await stages.asReadBack(changed)).value.value) !== undefined;
    for await (const stored of new TopicReader(runtime, run.context.signal).read(topic)) {
      const records = [];
      for (const one of stored) {
        const { key, value } = await stages.convertBack(one);
        // The topic may also have the records of other tables, by a transform, or of other programs.
        const [source, own] = [sourceOf(value.value), sourceOf(sample.value)];
        const isForeign = source
          ? ['name', 'db', 'schema', 'table'].some((part) => source[part] !== own?.[part])
          : value.value !== null && writesEvents;
        // The last writer of a key owns it.
        const hasFormerKey = retiresKeys && isFormerKey(key.value, sample.keySchema, key.schema);
        const isKnownForm = hasFormerKey || hasFieldsOf(key.value, sample);
        if (isForeign && isKnownForm)
          records.push({ key: key.value, value: null, hasFormerKey, otherSource: otherSourceOf(source, own) });
        if (isForeign || (isHidden && value.value === null)) continue;
        if (isHidden) throw new DataError('the transforms hide which row a record belongs to.');
        if (key.value !== null && !isKnownForm) throw new DataError('the topic has keys of another form.');
        records.push({ key: key.value, keySchema: key.schema, value: value.value, hasFormerKey });
      }
      yield records;
    }
  } catch (cause) {
    throw isRefusal(cause) ? new DataError(`the worker may not read ${topic}.`, { cause }) : cause;
  }
}

/** Names the other connector that wrote an event. Undefined for a plain record, or another table of this source's own database. */
function otherSourceOf(source: ReturnType<typeof sourceOf>, own: ReturnType<typeof sourceOf>): string | undefined {
  if (source === undefined || (source['name'] === own?.['name'] && source['db'] === own?.['db'])) return undefined;
  return `${String(source['name'])} ${String(source['db'])}`;
}

/** The `source` field of a change event; undefined for other values. */
function sourceOf(value: unknown): Readonly<Record<string, unknown>> | undefined {
  const { op, source } = (value ?? {}) as { op?: unknown; source?: unknown };
  return typeof op === 'string' && typeof source === 'object' && source !== null
    ? (source as Record<string, unknown>)
    : undefined;
}

/** Applies the transforms to a sample record. Null if one drops or refuses it. */
export function transformed(stages: Stages, sample: ConnectRecord): ConnectRecord | null {
  try {
    return stages.transform(sample);
  } catch {
    // The sample has no real values.
    return null;
  }
}

/** Whether a key has the sample's fields and types. Base64 text, as JSON without a schema returns for bytes, does not match. */
function hasFieldsOf(key: unknown, { key: wanted, keySchema }: ConnectRecord): boolean {
  const fields = keySchema?.type === 'struct' ? keySchema.fields : [];
  if (typeof key !== 'object' || key === null || Object.keys(key).length !== fields.length) return false;
  const kindOf = (value: unknown): string => (typeof value === 'bigint' ? 'number' : typeof value);
  return fields.every(({ name, schema }) => {
    const [value, zero] = [key, wanted].map((struct) => (struct as Record<string, unknown>)[name]);
    if (value === null || zero === null) return value !== undefined;
    return (
      kindOf(value) === kindOf(zero) &&
      (schema.type !== 'bytes' || typeof value !== 'string' || /^-?[\d.]+$/.test(value))
    );
  });
}
