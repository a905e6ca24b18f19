/**
 * Proposes reassignments for an aim of the operator, and changes nothing: another number of replicas, a broker without
 * replicas, or evenly distributed replicas. The result depends only on the arguments.
 */

import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { type MetadataImage, topicByName } from '../image.ts';
import { isActive } from '../state/broker.ts';
import { hostOf } from '../state/broker-hosts.ts';
import type { PartitionState } from '../state/partition.ts';
import { isInternalTopic } from '../state/topic-name.ts';
import { BrokerLoads } from './broker-loads.ts';
import type { PartitionName } from './election-commands.ts';
import { withGrownLeader } from './grown-leader.ts';
import { rebalance } from './rebalance.ts';
import { replicaBrokers } from './replica-brokers.ts';
import { safeReplicas } from './safe-minimum.ts';

/** The aim of the moves. */
export type MoveAim =
  | { readonly kind: 'replicationFactor'; readonly topic: string; readonly replicationFactor: number }
  /** Moves all replicas from this broker to others, if possible on its host, so that nothing crosses the network. */
  | { readonly kind: 'decommission'; readonly brokerId: BrokerId }
  /** Moves all replicas from the host of this broker to other hosts. */
  | { readonly kind: 'decommissionHost'; readonly brokerId: BrokerId }
  /** Distributes replicas and preferred leaders evenly on the active brokers, in each topic and in total. */
  | { readonly kind: 'rebalance' };

/** A partition with its present and its proposed replicas. */
export interface ProposedMove extends PartitionName {
  readonly from: readonly BrokerId[];
  readonly to: readonly BrokerId[];
}

export type ProposedMoves =
  | { readonly ok: true; readonly moves: readonly ProposedMove[] }
  | { readonly ok: false; readonly outcome: ProtocolOutcome };

export function proposeMoves(image: MetadataImage, aim: MoveAim): ProposedMoves {
  if (aim.kind === 'rebalance') return { ok: true, moves: rebalanceMoves(image) };
  const loads = new BrokerLoads(replicaBrokers(image).filter(isActive), (id) => hostOf(image, id));
  for (const { partitions } of image.topics.values()) for (const state of partitions) loads.add(targetOf(state));
  switch (aim.kind) {
    case 'replicationFactor':
      return resize(image, loads, aim);
    case 'decommission':
    case 'decommissionHost':
      return decommission(image, loads, aim);
  }
}

/** The replicas after the current reassignment. */
function targetOf({ replicas, reassignment }: PartitionState): readonly BrokerId[] {
  return reassignment === undefined ? replicas : replicas.filter((id) => !reassignment.removing.includes(id));
}

/** Adds replicas on the least loaded brokers, or removes the least useful ones, until each partition has the replication factor. */
function resize(
  image: MetadataImage,
  loads: BrokerLoads,
  { topic: name, replicationFactor }: Extract<MoveAim, { kind: 'replicationFactor' }>,
): ProposedMoves {
  const topic = topicByName(image, name);
  if (topic === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${name}.`);
  const { count, unit } = loads.capacity;
  if (!(replicationFactor >= 1 && replicationFactor <= count))
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor must be from 1 to ${count}, the number of ${unit}s that can get replicas, not ${replicationFactor}.`,
    );
  const ofTopic = new BrokerLoads([...image.brokers.values()], (id) => id);
  for (const state of topic.partitions) ofTopic.add(targetOf(state));
  const uncordoned = new Set(replicaBrokers(image).map(({ id }) => id));
  const leadersOn = (id: BrokerId): [number, number] => [ofTopic.leadersOn(id), loads.leadersOn(id)];
  const moves: ProposedMove[] = [];
  for (const [partition, state] of topic.partitions.entries()) {
    const from = targetOf(state);
    let to = from;
    while (to.length < replicationFactor) {
      const added = loads.lightest(to);
      if (added === undefined) break;
      to = loads.replace(to, [...to, added]);
    }
    while (to.length > replicationFactor) to = loads.replace(to, withoutLeastUseful(state, to, uncordoned));
    // A new leader of an internal partition must load its groups or transactions, which wait meanwhile.
    if (!isInternalTopic(name)) to = loads.replace(to, withGrownLeader(state, to, leadersOn));
    ofTopic.replace(from, to);
    if (to !== from) moves.push({ topic: name, partition, from, to });
  }
  // A topic that has the wanted replicas by default would still grow. A move that changes nothing records the choice.
  const partition = topic.partitions.findIndex(({ reassignment }) => reassignment === undefined);
  const from = topic.partitions[partition]?.replicas;
  if (moves.length === 0 && from && topic.replicationSource === 'default' && replicationFactor < safeReplicas)
    moves.push({ topic: name, partition, from, to: from });
  return { ok: true, moves };
}

/** Removes a replica that is not in sync, otherwise one on a cordoned broker, which is about to leave, otherwise the last one. */
function withoutLeastUseful(
  { isr }: PartitionState,
  replicas: readonly BrokerId[],
  uncordoned: ReadonlySet<BrokerId>,
): readonly BrokerId[] {
  const removed =
    replicas.findLast((id) => !isr.includes(id)) ?? replicas.findLast((id) => !uncordoned.has(id)) ?? replicas.at(-1);
  return replicas.filter((id) => id !== removed);
}

/** Replaces each replica of the leaving broker or host by one on the least loaded broker. Refused if too few brokers remain. */
function decommission(
  image: MetadataImage,
  loads: BrokerLoads,
  { kind, brokerId }: Extract<MoveAim, { brokerId: BrokerId }>,
): ProposedMoves {
  const host = hostOf(image, brokerId);
  const isLeaving = (id: BrokerId): boolean => (kind === 'decommission' ? id === brokerId : hostOf(image, id) === host);
  const subject = kind === 'decommission' ? `broker ${brokerId}` : `host ${host}`;
  for (const id of image.brokers.keys()) if (isLeaving(id)) loads.remove(id);
  const { count, unit } = loads.capacity;
  const moves: ProposedMove[] = [];
  for (const { name: topic, partitions } of image.topics.values()) {
    for (const [partition, state] of partitions.entries()) {
      const from = targetOf(state);
      const leaver = from.find(isLeaving);
      if (leaver === undefined) continue;
      const others = from.filter((id) => id !== leaver);
      const added = loads.lightest(others, from[0] === leaver, host);
      if (added === undefined || (from.length > count && hostOf(image, added) !== host))
        return refused(
          ErrorCode.INVALID_REPLICATION_FACTOR,
          `The topic ${topic} has ${from.length} replicas, and without ${subject} only ${count} ${unit}s can get replicas. Add a ${unit} first, or reduce the replicas of the topic.`,
        );
      const to = loads.replace(
        from,
        from.map((id) => (id === leaver ? added : id)),
      );
      moves.push({ topic, partition, from, to });
    }
  }
  // A lost broker may be unregistered before its replicas are replaced.
  if (moves.length === 0 && !image.brokers.has(brokerId))
    return refused(ErrorCode.BROKER_ID_NOT_REGISTERED, `No broker ${brokerId} is registered.`);
  return { ok: true, moves };
}

/**
 * Copies come first. If a caller makes only the first moves and asks again, the choice of leaders changes until all
 * replicas are in place.
 */
function rebalanceMoves(image: MetadataImage): ProposedMove[] {
  const topics = [...image.topics.values()];
  const present = topics.map(({ partitions }) => partitions.map(targetOf));
  const ids = replicaBrokers(image).flatMap((broker) => (isActive(broker) ? [broker.id] : []));
  const layouts = rebalance(present, {
    ids: ids.sort((one, other) => one - other),
    rackOf: (id) => image.brokers.get(id)?.rack,
    hostOf: (id) => hostOf(image, id),
  });
  const moves = topics.flatMap(({ name: topic }, index) =>
    (present[index] ?? []).flatMap((from, partition) => {
      const to = layouts[index]?.[partition] ?? from;
      return to.some((id, position) => id !== from[position]) ? [{ topic, partition, from, to }] : [];
    }),
  );
  const copies = ({ from, to }: ProposedMove): boolean => to.some((id) => !from.includes(id));
  return [...moves.filter(copies), ...moves.filter((move) => !copies(move))];
}

function refused(code: ErrorCode, sentence: string): ProposedMoves {
  return { ok: false, outcome: outcome(code, sentence) };
}
