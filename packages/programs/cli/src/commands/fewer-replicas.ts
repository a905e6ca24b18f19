/** For `ottla cluster remove`: the topics that have more replicas than the remaining hosts can hold. */

import type { Admin } from '@ottla/admin';
import { counted, nodesText, partitionsByTopicText } from '@ottla/base';
import { advise } from './client-options.ts';
import { type MoveFlags, withProgress } from './moves.ts';

export interface Reduction {
  readonly topic: string;
  readonly from: number;
  readonly to: number;
  /** Its partitions with a replica on the leaving nodes. */
  readonly partitions: number;
  /** The topic's own `min.insync.replicas`, if that is above `to`. */
  readonly minInsyncReplicas?: number;
}

const minInsync = 'min.insync.replicas';

/** Throws if a reduction would give up more than the replicas of the leaving nodes. */
export async function reductionsWithout(admin: Admin, leaving: readonly number[]): Promise<readonly Reduction[]> {
  const staying = (await admin.describeQuorum()).brokers.filter(({ id }) => !leaving.includes(id));
  // A broker that only restarts must not cost each topic another replica.
  const away = staying.filter(({ fenced }) => fenced).map(({ id }) => id);
  if (away.length > 0)
    throw new Error(`start ${nodesText(away)} first, or lower the replicas with "ottla topic alter"`);
  const cordoned = await admin.moves.cordonedBrokers();
  const to = new Set(staying.filter(({ id }) => !cordoned.includes(id)).map(({ id, hostId }) => hostId ?? id)).size;
  if (to === 0) return [];
  return (await admin.describeTopics([], { sizes: false })).flatMap(({ name: topic, partitions, configs }) => {
    const held = partitions.filter(({ replicaIds }) => replicaIds.some((id) => leaving.includes(id)));
    const from = held.reduce((most, { replicaIds }) => Math.max(most, replicaIds.length), 0);
    if (from <= to) return [];
    const behind = held.filter(({ inSyncReplicaIds }) => inSyncReplicaIds.every((id) => leaving.includes(id)));
    if (behind.length > 0)
      throw new Error(
        `no other node is in sync for ${partitionsByTopicText(behind.map(({ partition }) => ({ topic, partition })))}; see "ottla doctor"`,
      );
    const minInsyncReplicas = Number(configs.get(minInsync) ?? 0);
    return { topic, from, to, partitions: held.length, ...(minInsyncReplicas > to && { minInsyncReplicas }) };
  });
}

/** The steps of the plan. They name every topic, because each one loses a copy. */
export function reductionSteps(reductions: readonly Reduction[]): readonly string[] {
  return reductions.map(({ topic, from, to, minInsyncReplicas }) => {
    const step = `reduce topic ${topic} from ${from} to ${counted(to, 'replica')}`;
    if (minInsyncReplicas === undefined) return step;
    const config = `its ${minInsync}=${minInsyncReplicas}`;
    return `${step}, and ${to === 1 ? `unset ${config}` : `lower ${config} to ${to}`}`;
  });
}

/** Cordons the leaving brokers first, so that the topics drop the replicas on them and nothing is copied. */
export async function reduceReplicas(
  admin: Admin,
  leaving: readonly number[],
  reductions: readonly Reduction[],
  flags: MoveFlags,
): Promise<void> {
  const { brokers } = await admin.describeQuorum();
  for (const { id } of brokers.filter((broker) => leaving.includes(broker.id)))
    await admin.alterConfigs({ type: 'broker', name: String(id) }, [
      { name: 'cordoned.log.dirs', operation: 'set', value: '*' },
    ]);
  for (const { topic, to, minInsyncReplicas } of reductions) {
    advise(flags, `reducing topic ${topic} to ${counted(to, 'replica')}`);
    // The config comes first, because a repeated command skips a reduced topic. A value of 1 would count as the user's choice, and
    // `ottla doctor` would not warn about it when the topic has three replicas again.
    if (minInsyncReplicas !== undefined)
      await admin.alterConfigs({ type: 'topic', name: topic }, [
        to === 1 ? { name: minInsync, operation: 'delete' } : { name: minInsync, operation: 'set', value: String(to) },
      ]);
    const aim = { kind: 'replicationFactor', topic, replicationFactor: to } as const;
    await withProgress(flags, (options) => admin.moves.run(aim, options));
  }
}
