/**
 * Decides on the leader whether a node may join the quorum as a learner.
 *
 * A broker with a new data directory has lost its replicas. So its earlier registration is removed first, and with it the
 * broker leaves all ISRs. It is refused if it was the last member of an ISR: it would lead that partition with an empty log, and
 * the other replicas would delete their records.
 *
 * A broker with a log gets a new address only if it no longer runs at the old one. Otherwise a copy of its directory would displace it.
 */
import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome, succeeded, success } from '@ottla/base';
import type { JoiningNode, MetadataImage } from '@ottla/metadata-core';
import { isVoter, membersOf, type NodeId } from '@ottla/raft-core';
import type { IntroduceResponse } from '@ottla/rpc';
import { partitionsNamedMax } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';

export interface LearnerAdmissionOptions {
  /** This node as a member, if it is the leader. */
  readonly leading: () => LogMember | undefined;
  readonly image: () => MetadataImage;
  readonly unregister: (brokerId: BrokerId) => Promise<ProtocolOutcome>;
  /** Undefined unless a node of this cluster responds at the address. */
  readonly probe: (address: string) => Promise<IntroduceResponse | undefined>;
  readonly addLearner: (node: Pick<JoiningNode, 'id' | 'address'>) => Promise<ProtocolOutcome>;
}

/** Adds the node, or changes its address. A voter with its log becomes a learner. */
export async function admitLearner(node: JoiningNode, options: LearnerAdmissionOptions): Promise<ProtocolOutcome> {
  const member = options.leading();
  if (member === undefined) return outcome(ErrorCode.NOT_CONTROLLER);
  const refusal = refusalOf(node, member);
  if (refusal !== undefined) return refusal;
  const unique = await withoutDuplicate(node, member, options);
  const freed = succeeded(unique) && node.isNew ? await withoutEarlierBroker(node.id as BrokerId, options) : unique;
  return succeeded(freed) ? await options.addLearner(node) : freed;
}

function refusalOf({ id, isNew }: JoiningNode, member: LogMember): ProtocolOutcome | undefined {
  const { membership } = member.status();
  if (isNew && isVoter(membership, id as NodeId))
    return outcome(
      ErrorCode.DUPLICATE_VOTER,
      `Node ${id} votes in this cluster, but has lost its data directory. Remove it with \`ottla cluster members remove ${id}\`, or start the node under another id.`,
    );
  if (isNew || membersOf(membership).includes(id as NodeId)) return undefined;
  return outcome(ErrorCode.VOTER_NOT_FOUND, `Node ${id} was removed from this cluster.`);
}

/** Refuses the node if its id runs at the known address. It compares process ids, because two addresses can lead to one process. */
async function withoutDuplicate(
  { id, address, isNew }: JoiningNode,
  member: LogMember,
  { probe }: LearnerAdmissionOptions,
): Promise<ProtocolOutcome> {
  const known = member.status().membership.labels.get(id as NodeId) ?? address;
  const running = known === address ? undefined : await probe(known);
  if (running?.nodeId !== id || running.processId === (await probe(address))?.processId) return success;
  return outcome(
    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
    isNew
      ? `Node ${id} already runs at ${known}. Start the node at ${address} again, with an empty data directory and another id.`
      : `Node ${id} already runs at ${known}, so the process at ${address} has a copy of its data directory. Stop one of them.`,
  );
}

/** Removes the registration of an earlier process with this id, unless its session is open: that process may still run. */
async function withoutEarlierBroker(
  brokerId: BrokerId,
  { image, unregister }: LearnerAdmissionOptions,
): Promise<ProtocolOutcome> {
  const { brokers, coordination, topics } = image();
  const sole = soleReplicas({ topics, brokers }, brokerId);
  if (sole.length > 0) return lostReplicas(brokerId, sole);
  const earlier = brokers.get(brokerId);
  if (earlier === undefined) return success;
  if (earlier.sessionId === undefined || !coordination.sessions.has(earlier.sessionId))
    return await unregister(brokerId);
  return outcome(
    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
    `Broker ${brokerId} is registered, with the open session ${earlier.sessionId}. If another process uses this id, start this node with another one; otherwise wait until that session has expired.`,
  );
}

/** The partitions of which no other replica has all acknowledged records, as `topic-0`. */
function soleReplicas(
  { topics, brokers }: Pick<MetadataImage, 'topics' | 'brokers'>,
  brokerId: BrokerId,
): readonly string[] {
  const names: string[] = [];
  for (const { name, partitions } of topics.values()) {
    let index = 0;
    for (const { replicas, isr, eligibleLeaders } of partitions) {
      // An operator who unregisters the broker accepts the loss, and there is no other replica to elect.
      const isGivenUp = replicas.length === 1 && !brokers.has(brokerId);
      if (!isGivenUp && [...isr, ...eligibleLeaders].every((id) => id === brokerId)) names.push(`${name}-${index}`);
      index += 1;
    }
  }
  return names;
}

function lostReplicas(brokerId: BrokerId, sole: readonly string[]): ProtocolOutcome {
  const named = sole.slice(0, partitionsNamedMax).join(', ');
  const rest = sole.length > partitionsNamedMax ? ` and ${sole.length - partitionsNamedMax} more` : '';
  return outcome(
    ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
    `Only broker ${brokerId} had all records of ${named}${rest}, and its data directory is new. Start it with its earlier directory or under another id. If the records are lost, elect other replicas with \`ottla topic elect-leaders --unclean\`, or delete the topics.`,
  );
}
