/** What must be true of two sites at rest. Each check returns its first finding. */
import type { Partition } from '@ottla/partitions';
import { readContents } from '../mirror/batches.ts';
import { type Confirmed, drillPrefix, keyOf, numberOf } from './applications.ts';
import type { PairedSite } from './paired-site.ts';

/** The values that a consumer with `read_committed` gets, by partition and offset. */
export async function valuesOf(site: PairedSite, topic: string): Promise<string[]> {
  const values: string[] = [];
  for (let index = 0, leader = site.leader(topic); leader !== undefined; leader = site.leader(topic, ++index)) {
    const contents = await readContents(leader);
    for (const offset of contents?.visible ?? []) values.push(contents?.values.get(offset) ?? '');
  }
  return values;
}

/** After an operator's mistake on the other site, checks that this site still has these inputs and the newer topic. */
export async function whyNotKept(
  site: PairedSite,
  inputs: Iterable<string>,
  newerTopic: string,
): Promise<string | undefined> {
  if ((await valuesOf(site, newerTopic)).length === 0) return `${site.name} has given up the topic ${newerTopic}`;
  const kept = new Set(await valuesOf(site, 'inputs'));
  const lost = [...inputs].find((id) => !kept.has(id));
  return lost === undefined ? undefined : `${site.name} has given up the acknowledged input ${lost}`;
}

/** Checks that each confirmed input is stored and copied exactly once, that compaction lost no key, and that each job has run. */
export async function whyNotExact(
  site: PairedSite,
  confirmed: Confirmed,
  handledJobs: ReadonlySet<string>,
): Promise<string | undefined> {
  const inputs = await valuesOf(site, 'inputs');
  const results = await valuesOf(site, 'results');
  const latest = await valuesOf(site, 'latest');
  const lost = [...confirmed.inputs.keys()].find((id) => !inputs.includes(id));
  if (lost !== undefined) return `input ${lost} is lost`;
  if (new Set(inputs).size < inputs.length) return 'an input is there twice';
  if (site.phase !== 'drill' && inputs.some((id) => id.startsWith(drillPrefix))) return 'an input of the drill is left';
  if (site.image.topicIds.has('results') && results.toSorted().join() !== inputs.toSorted().join())
    return `${inputs.length} inputs have ${results.length} results`;
  const effect = latest.find((id) => !inputs.includes(id));
  if (effect !== undefined)
    return `the compacted topic has ${effect}, which was written after an input that is missing`;
  const isKept = (id: string): boolean =>
    latest.some((other) => keyOf(other) === keyOf(id) && numberOf(other) >= numberOf(id));
  const compacted = [...confirmed.latest.keys()].find((id) => !isKept(id));
  if (compacted !== undefined) return `the compacted topic has lost ${compacted}, and has no later value of its key`;
  const job = [...confirmed.addedJobs.keys()].find((id) => !handledJobs.has(id));
  return job === undefined ? undefined : `job ${job} has not run`;
}

/** Each replica of both sites has the same records, also of offsets, queues and transactions. */
export async function whyDifferent(primary: PairedSite, standby: PairedSite): Promise<string | undefined> {
  for (const { name, partitions } of primary.image.topics.values())
    for (const index of partitions.keys()) {
      const replicas = [...primary.replicas(name, index), ...standby.replicas(name, index)];
      const compactedEnd = Math.max(...replicas.map(({ log }) => log.compactionEndOffset));
      const firstOffset = Math.max(compactedEnd, unconfirmedDeletionEnd(primary.replicas(name, index)));
      const texts = new Set(await Promise.all(replicas.map((replica) => textOf(replica, firstOffset))));
      if (texts.size !== 1 || replicas.length < primary.cluster.brokers.length + standby.cluster.brokers.length)
        return `the ${replicas.length} replicas of ${name}-${index} differ: ${JSON.stringify([...texts])}`;
    }
  return undefined;
}

/**
 * A leader may delete the records below 96 and crash before its followers hear of it. It then follows a leader that still starts at 90, as
 * in Kafka. The client got no confirmation, so the deletion need not reach the other replicas. Returns 0 if no follower is ahead.
 */
function unconfirmedDeletionEnd(replicas: readonly Partition[]): number {
  const leaderStart = replicas.find(({ isLeader }) => isLeader)?.records.startOffset ?? Infinity;
  return Math.max(0, ...replicas.map(({ records }) => records.startOffset).filter((start) => start > leaderStart));
}

/** A replica as comparable text. Replicas compact at different times, so it has each key's last value, or the uncompacted records. */
async function textOf(replica: Partition, firstOffset: number): Promise<string> {
  const contents = await readContents(replica);
  const records = new Map<string | number, string>();
  for (const offset of contents?.visible ?? []) {
    const value = contents?.values.get(offset) ?? '';
    if (replica.topicName === 'latest') records.set(keyOf(value), `${offset}=${value}`);
    else if (offset >= firstOffset) records.set(offset, `${offset}=${value}`);
  }
  return `${replica.log.endOffset}: ${[...records.values()].sort().join()}`;
}
