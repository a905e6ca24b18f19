/** What an application has stored in the cluster, by its own record in a compacted topic. A new topology is compared with it. */
import type { ClientOptions } from '@ottla/client-core';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { StreamsError } from '../errors.ts';
import type { Plan } from '../graph/plan.ts';

/** By the name of the internal topic. */
export type Manifest = Readonly<Record<string, { readonly name: string; readonly shape: string }>>;

const retiredShape = 'retired';

export function manifestTopicOf(applicationId: string): string {
  return `${applicationId}-topology`;
}

export function manifestOf(plan: Plan): Manifest {
  const stores = plan.stages.flatMap((stage) => stage.stores);
  const internal = plan.graph.sources.filter(({ topic }) => topic.isInternal);
  const keysOf = ({ format }: { readonly format: string }): string => (format === 'string' ? 'any' : format);
  return Object.fromEntries([
    ...stores.map((spec) => {
      const shape = `${spec.shape} (keys: ${keysOf(spec.key)}, values: ${spec.value.format})`;
      return [plan.changelogOf(spec), { name: spec.name, shape }] as const;
    }),
    ...internal.map(({ topic, key }) => {
      return [plan.topicOf(topic), { name: topic.name, shape: `repartition topic (keys: ${keysOf(key)})` }] as const;
    }),
  ]);
}

/** The manifest to store. Throws if the new topology would misread or silently abandon state. */
export function nextManifest(stored: Manifest, wanted: Manifest, retired: readonly string[]): Manifest {
  const problems: string[] = [];
  const next = { ...stored, ...wanted };
  for (const [topic, { name, shape }] of Object.entries(stored)) {
    const now = wanted[topic]?.shape;
    if (now !== undefined && now !== shape)
      problems.push(
        `${name} was "${shape}" and is now "${now}": give it a new name, and add ${name} to the option retired`,
      );
    if (now !== undefined || shape === retiredShape) continue;
    next[topic] = { name, shape: retiredShape };
    if (!retired.includes(name))
      problems.push(
        `${name}, "${shape}", is missing: keep its name, or add it to the option retired to abandon its contents`,
      );
  }
  if (problems.length === 0) return next;
  throw new StreamsError(
    'incompatibleTopology',
    `the topology does not fit the state of the application. ${problems.join('. ')}. To start from the beginning, run "ottla streams reset"`,
  );
}

/** The topic must exist. */
export async function readManifest(client: ClientOptions, applicationId: string): Promise<Manifest> {
  const consumer = new Consumer({ ...client, autoOffsetReset: 'earliest', valueDeserializer: serdes.json });
  try {
    const place = { topic: manifestTopicOf(applicationId), partition: 0 };
    const [end] = await consumer.endOffsets([place]);
    if (end === undefined || end.offset <= 0) return {};
    consumer.assign([place]);
    consumer.seek(place, end.offset - 1);
    const [last] = await consumer.poll(client.requestTimeoutMs ?? 30_000);
    const { topics } = Object(last?.value) as { topics?: Manifest };
    if (topics !== undefined) return topics;
    throw new StreamsError(
      'incompatibleTopology',
      `the last record of topic ${place.topic} is no topology, or cannot be read`,
    );
  } finally {
    await consumer.close();
  }
}

export async function writeManifest(client: ClientOptions, applicationId: string, topics: Manifest): Promise<void> {
  const producer = new Producer(client);
  try {
    await producer.send({ topic: manifestTopicOf(applicationId), key: 'topology', value: JSON.stringify({ topics }) });
  } finally {
    await producer.close();
  }
}
