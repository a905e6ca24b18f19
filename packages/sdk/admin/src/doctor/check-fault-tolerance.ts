/** Checks "can I stop any one node now?". The brokers of a host stop together, so they count as one node. Pure. */
import { nodesText, topicsText } from '@ottla/base';
import type { BrokerHealth, OngoingReassignment, TopicDescription } from '../types.ts';
import { type BrokerConfigs, minInsyncOf, replicatingHostsMin } from './check-replication.ts';
import { type Finding, fine } from './finding.ts';

export interface ToleranceFacts {
  readonly brokers: readonly Pick<BrokerHealth, 'id' | 'hostId'>[];
  readonly voters: readonly number[];
  /** The nodes that are down or silent. A broker that has just died is still listed as in sync. */
  readonly absent: readonly number[];
  readonly topics: readonly TopicDescription[];
  readonly configs: BrokerConfigs;
  readonly moves: readonly OngoingReassignment[];
}

/** A partition that stops taking writes without any one of `neededHosts`. */
interface WeakPartition {
  readonly topic: string;
  readonly neededHosts: readonly number[];
  readonly remedy: string;
}

type HostOf = (nodeId: number) => number;

const check = 'fault tolerance';
const unknownMinimum = 'unknown: reading min.insync.replicas needs the describe-configs permission on the cluster';
const addNode = 'the replicas need three nodes: see "ottla manual add-a-node"';
const waitForNodes = 'before you stop a node, start or replace those that are down, and wait until they have caught up';
const addReplicas = '"ottla topic replicate --all" gives three replicas to all topics that have fewer';
const lowerMinimum = 'keep min.insync.replicas below the replication factor, with "ottla topic alter"';

/** Returns no finding if the cluster has a single host, or no metadata leader. */
export function checkFaultTolerance(facts: ToleranceFacts): readonly Finding[] {
  const { brokers, voters, absent } = facts;
  const hosts = new Map(brokers.map(({ id, hostId }) => [id, hostId ?? id]));
  const hostOf: HostOf = (id) => hosts.get(id) ?? id;
  if (voters.length === 0 || new Set([...hosts.values(), ...voters.map(hostOf)]).size < 2) return [];
  const voting = voters.filter((id) => !absent.includes(id)).map(hostOf);
  const hostsNeededByQuorum = neededAmong(voting, Math.floor(voters.length / 2) + 1);
  const weak = weakPartitions(facts, hostOf);
  // Without the brokers' configs, `min.insync.replicas` is unknown, so a partition that needs both its replicas would look safe.
  if (hostsNeededByQuorum.length === 0 && weak.length === 0)
    return [fine(check, undefined, facts.configs.size === 0 ? unknownMinimum : 'any one node can be stopped now')];
  const effects = weak.length === 0 ? [] : [effectOn(weak)];
  const remedies = new Set(weak.map(({ remedy }) => remedy));
  if (hostsNeededByQuorum.length > 0) {
    effects.push(`stopping ${anyOf(hostsNeededByQuorum)} halts the metadata quorum`);
    remedies.add(
      voting.length < voters.length ? waitForNodes : 'the quorum needs three voters: see "ottla manual roles"',
    );
  }
  return [{ level: 'warning', check, node: undefined, found: effects.join('; '), remedy: [...remedies].join('; ') }];
}

function weakPartitions({ brokers, topics, absent, configs, moves }: ToleranceFacts, hostOf: HostOf): WeakPartition[] {
  const canReplicate = new Set(brokers.map(({ id }) => hostOf(id))).size >= replicatingHostsMin;
  const adding = new Map(moves.map((move) => [`${move.partition}:${move.topic}`, move.addingReplicaIds.length]));
  return topics.flatMap((topic) => {
    const minInsync = Math.max(1, minInsyncOf(topic, configs));
    return topic.partitions.flatMap(({ partition, replicaIds, inSyncReplicaIds }) => {
      // A partition with fewer replicas than the minimum needs all of them. Those that are being added do not count yet.
      const required = Math.min(minInsync, replicaIds.length - (adding.get(`${partition}:${topic.name}`) ?? 0));
      const neededHosts = neededAmong(inSyncReplicaIds.filter((id) => !absent.includes(id)).map(hostOf), required);
      if (neededHosts.length === 0) return [];
      return { topic: topic.name, neededHosts, remedy: remedyFor(replicaIds.length, minInsync, canReplicate) };
    });
  });
}

/** `hosts` has the host of each working member. Returns those without which fewer than `required` members remain. */
function neededAmong(hosts: readonly number[], required: number): readonly number[] {
  return hosts.filter((host) => hosts.filter((other) => other !== host).length < required);
}

function remedyFor(replicas: number, minInsync: number, canReplicate: boolean): string {
  if (replicas > minInsync) return waitForNodes;
  if (replicas >= replicatingHostsMin) return lowerMinimum;
  return canReplicate ? addReplicas : addNode;
}

function effectOn(weak: readonly WeakPartition[]): string {
  const names = [...new Set(weak.map(({ topic }) => topic))].sort();
  const groups = names.includes('__consumer_offsets') ? ', and with them consumer groups and queues' : '';
  return `stopping ${anyOf(weak.flatMap(({ neededHosts }) => neededHosts))} halts writes to ${topicsText(names)}${groups}`;
}

function anyOf(hosts: readonly number[]): string {
  return new Set(hosts).size === 1 ? nodesText(hosts) : `one of ${nodesText(hosts)}`;
}
