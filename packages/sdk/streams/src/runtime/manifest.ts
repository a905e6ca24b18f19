/** What an application has stored in the cluster, by its own record in a compacted topic. A new topology is compared with it. */
import { type ClientOptions, type Duration, platformOf, resolveClientOptions, TimedOutError } from '@ottla/client-core';
import { Consumer, LastRecords, serdes, type TopicPartition } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { resetCommand, StreamsError } from '../errors.ts';
import type { StoreSpec } from '../graph/graph.ts';
import type { Plan } from '../graph/plan.ts';
import { markerPollMs } from '../limits.ts';
import { historyShape } from '../operators/history.ts';
import type { StreamsSettings } from '../options.ts';
import type { TimePlan } from '../time/time-plan.ts';

/**
 * By the name of the internal topic. A topic that the topology has stopped using has the shape `retired`, and its last one as `was`.
 * `inputs` names the topics whose records reach a store directly; version 0.3.0 does not write it.
 */
export type Manifest = Readonly<Record<string, ManifestEntry>>;

interface ManifestEntry {
  readonly name: string;
  readonly shape: string;
  readonly was?: string;
  readonly inputs?: string;
  /** Absent if it is 0. Versions up to 0.10.0, whose default is 0, do not write it. */
  readonly graceMs?: number;
}

/** The record of an application. */
export interface StoredManifest {
  readonly topics: Manifest;
  /** The ids of the topics to which its state and offsets belong, by name. Versions up to 0.5.0 neither read nor write them. */
  readonly topicIds: Readonly<Record<string, string>>;
}

export const noManifest: StoredManifest = { topics: {}, topicIds: {} };

/** A new topology beside the stored one. */
export interface ManifestChange {
  readonly manifest: Manifest;
  readonly keyVersion: 1 | 2;
  /** The repartition topics that it stops reading, and that the option `retired` does not name. */
  readonly unread: readonly string[];
  readonly warnings: readonly Warning[];
}

type Warning = Readonly<Record<'in' | 'reason', string>>;

const retiredShape = 'retired';
/** It is no topic. Version 0.3.0 takes it for a missing store, and so refuses keys that it would misread. */
const keysEntry = { 'key format': { name: 'key-format', shape: 'keys of version 2, which need Ottla 0.4.0' } };

export function manifestTopicOf(applicationId: string): string {
  return `${applicationId}-topology`;
}

/** The stores for `Plan.withoutGrace`. */
export function storesWithoutGrace(plan: Plan, stored: Manifest): StoreSpec[] {
  return [...plan.graph.stores.values()].filter((spec) => {
    const entry = stored[plan.changelogOf(spec)];
    if (entry === undefined || entry.graceMs !== undefined || spec.shapeWithoutGrace === undefined) return false;
    return (entry.was ?? entry.shape).startsWith(`${spec.shapeWithoutGrace} (`);
  });
}

export function manifestOf(times: TimePlan): Manifest {
  const { plan } = times;
  const stores = plan.stages.flatMap((stage) => stage.stores);
  const internal = plan.graph.sources.filter(({ topic }) => topic.isInternal);
  const keysOf = ({ format }: { readonly format: string }): string => (format === 'string' ? 'any' : format);
  return Object.fromEntries<Manifest[string]>([
    ...stores.map((spec) => {
      const graceMs = plan.graceOf(spec);
      const kind = plan.withoutGrace.has(spec) ? spec.shapeWithoutGrace : spec.shape;
      const shape = `${kind} (keys: ${keysOf(spec.key)}, values: ${spec.value.format})`;
      const inputs = times.sourcesOf(times.nodesOf(spec)).map(({ topic }) => plan.topicOf(topic));
      const entry = { name: spec.name, shape, inputs: inputs.sort().join(' and '), ...(graceMs > 0 && { graceMs }) };
      return [plan.changelogOf(spec), entry] as const;
    }),
    ...internal.map(({ topic, key }) => {
      return [plan.topicOf(topic), { name: topic.name, shape: `repartition topic (keys: ${keysOf(key)})` }] as const;
    }),
  ]);
}

/** Throws if the new topology would misread state, or seems to lose it by a new name. */
export function nextManifest(
  { topics: stored, topicIds }: StoredManifest,
  wanted: Manifest,
  { retired, applicationId }: Pick<StreamsSettings, 'retired' | 'applicationId'>,
): ManifestChange {
  const isNew = Object.keys(stored).length === 0;
  const keyVersion = isNew || 'key format' in stored ? 2 : 1;
  const next: Record<string, Manifest[string]> = {
    ...stored,
    ...wanted,
    ...(isNew && Object.keys(wanted).length > 0 && keysEntry),
  };
  const [problems, warnings, unread]: [string[], Warning[], string[]] = [[], [], []];
  const isStore = (topic: string): boolean => topic.endsWith('-changelog');
  const added = Object.entries(wanted).flatMap(([topic, { name, shape }]) =>
    isStore(topic) && !(topic in stored) && !name.endsWith('-wall-timers') && !shape.startsWith(historyShape)
      ? [name]
      : [],
  );
  for (const [topic, { name, shape, was, inputs, graceMs }] of Object.entries(stored)) {
    const { shape: now, inputs: inputsNow } = wanted[topic] ?? {};
    const warn = (reason: string): void => void warnings.push({ in: name, reason });
    if (now === shape && inputs !== undefined && inputs !== inputsNow)
      warn(
        `store ${name} now gets its records from ${inputsNow ?? ''} instead of ${inputs}, and keeps its contents. If its keys or their partitions have changed, give it a new name, or run ${resetCommand(applicationId)} to compute everything again`,
      );
    if (now === shape || topic in keysEntry || (now === undefined && shape === retiredShape)) continue;
    if (now === undefined) {
      next[topic] = { name, shape: retiredShape, was: shape, ...(graceMs !== undefined && { graceMs }) };
      if (
        shape.startsWith(historyShape) ||
        retired.includes(name) ||
        (!isStore(topic) && retired.includes(`${name}-repartition`))
      )
        continue;
      if (!isStore(topic)) unread.push(topic);
      else if (added.length === 0)
        warn(`the topology has no store ${name} any more; its contents stay in topic ${topic}`);
      else
        problems.push(
          `store ${name}, ${shownShape(shape)}, is missing, and ${added.join(', ')} would start empty: keep the name to keep the state, or add ${name} to the option retired if that is intended`,
        );
    } else if (now === was) {
      if (isStore(topic))
        warn(
          `store ${name} is back and continues with its contents, which lack the records that were processed without it`,
        );
    } else if (shape === retiredShape && was === undefined)
      problems.push(`${name} was retired by version 0.3.0, which has not kept its kind: give it a new name`);
    else
      problems.push(
        `${isStore(topic) ? 'store ' : ''}${name} was ${shownShape(was ?? shape)} and is now ${shownShape(now)}: give it a new name, and add ${name} to the option retired`,
      );
  }
  // An application without stores has stored only the ids of its topics.
  const hasRun = !isNew || Object.keys(topicIds).length > 0;
  for (const name of hasRun ? added : [])
    warnings.push({
      in: name,
      reason: `store ${name} is new, and gets only the records that the application has not read yet. To compute everything again, stop all instances and run ${resetCommand(applicationId)}`,
    });
  if (problems.length === 0) return { manifest: next, keyVersion, unread, warnings };
  throw new StreamsError(
    'incompatibleTopology',
    `the topology does not fit the state of the application, which is unchanged. ${[...new Set(problems)].join('. ')}. To compute everything again instead, run ${resetCommand(applicationId)}`,
  );
}

/** Leaves out the formats of a store without serdes. */
function shownShape(shape: string): string {
  return `"${shape.replace(' (keys: any, values: any)', '').replaceAll(': any', ': no serde')}"`;
}

/** The topic must exist. */
export async function readManifest(client: ClientOptions<Duration>, applicationId: string): Promise<StoredManifest> {
  const consumer = new Consumer({
    ...client,
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: markerPollMs,
    valueDeserializer: serdes.json,
  });
  try {
    const topicPartition = { topic: manifestTopicOf(applicationId), partition: 0 };
    const last = await lastRecordOf(consumer, topicPartition, client);
    if (last === undefined) return noManifest;
    const { topics, topicIds = {} } = Object(last.value) as Partial<StoredManifest>;
    if (topics !== undefined) return { topics, topicIds };
    throw new StreamsError(
      'incompatibleTopology',
      `the last record of topic ${topicPartition.topic} is no topology, or cannot be read`,
    );
  } finally {
    await consumer.close();
  }
}

/** The promotion of a mirror ends a partition with markers, also one that has no record. */
async function lastRecordOf(
  consumer: Consumer<unknown, unknown>,
  topicPartition: TopicPartition,
  client: ClientOptions<Duration>,
): Promise<{ readonly value: unknown } | undefined> {
  const { clock } = platformOf(client);
  const [end] = await consumer.endOffsets([topicPartition]);
  const endOffset = end?.offset ?? 0;
  const untilMs = clock.monotonicMs() + resolveClientOptions(client).requestTimeoutMs;
  const isLate = (): boolean => clock.monotonicMs() > untilMs;
  const offset = await new LastRecords(consumer).startOf({ ...topicPartition, startOffset: 0, endOffset }, 1, isLate);
  consumer.assign([topicPartition]);
  consumer.seek(topicPartition, offset);
  while ((consumer.positionNow(topicPartition) ?? 0) < endOffset) {
    const last = (await consumer.poll(markerPollMs)).at(-1);
    if (last !== undefined) return last;
    if (isLate()) throw new TimedOutError(`the last record of topic ${topicPartition.topic} was not read in time`);
  }
  return undefined;
}

export async function writeManifest(
  client: ClientOptions<Duration>,
  applicationId: string,
  manifest: StoredManifest,
): Promise<void> {
  const producer = new Producer(client);
  try {
    await producer.send({ topic: manifestTopicOf(applicationId), key: 'topology', value: JSON.stringify(manifest) });
  } finally {
    await producer.close();
  }
}
