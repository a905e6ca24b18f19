/** Gives a starting node its identity: the one in its directory, one from the cluster that it joins, or a new one. */
import { type Platform, wait } from '@ottla/base';
import { enrol, findsMember } from '@ottla/metadata-service';
import { createKnownDirectoriesFile } from '@ottla/raft-node';
import { enrolRetryMs, laterMemberSearchesMax } from '../../limits.ts';
import { NodeError } from '../../node-error.ts';
import { joinTargets, laterMembers } from '../../settings/joining.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';
import { isLoopbackAddress, localPeerAddress } from '../../settings/peer-port.ts';
import type { StartWatch } from '../start-watch.ts';
import { mustAllowNewNode, mustNotBeClaimed, usePermission } from './directory-guards.ts';
import { amendIdentity, hasNoLog, type NodeIdentity, readIdentity, takeIdentity } from './identity.ts';

interface EnrolmentContext {
  readonly settings: NodeSettings;
  readonly directory: string;
  readonly watch: StartWatch;
}

/** Fails with a `NodeError`. */
export async function identityForStart(platform: Platform, context: EnrolmentContext): Promise<NodeIdentity> {
  const { files, randomness, clock } = platform;
  const { settings, directory } = context;
  await mustNotBeClaimed(files, directory);
  const stored = await readIdentity(files, directory);
  if (stored === undefined) await mustAllowNewNode(files, directory, settings);
  const joining = needsEnrolment(settings, stored) ? await enrolment(platform, context) : undefined;
  // The ids of an earlier attempt, perhaps without `join`, were never used.
  if (stored !== undefined && joining !== undefined) await amendIdentity(files, directory, joining);
  const { nodeId, clusterId } = joining ?? settings;
  const wanted = { nodeId, clusterId, origin: { ...joining, createdAtMs: Math.floor(clock.wallMs()) } };
  const identity = await takeIdentity(files, randomness, directory, wanted, async () => {
    if (settings.initialVoters.size > 0) await createKnownDirectoriesFile(files, directory);
  });
  await usePermission(files, directory);
  return identity;
}

export function needsEnrolment(settings: NodeSettings, stored: NodeIdentity | undefined): boolean {
  const hasTargets = joinTargets(settings).length > 0 || laterMembers(settings).length > 0;
  return hasTargets && (stored === undefined || hasNoLog(stored));
}

type Enrolled = Pick<NodeIdentity, 'nodeId' | 'clusterId' | 'peers' | 'wantsVote'>;

type Network = Pick<Platform, 'rpc' | 'timers'>;
type Joiner = Pick<EnrolmentContext, 'settings' | 'watch'>;

/**
 * Undefined if the node is to create the cluster. The first node of a grown cluster asks the others, instead of only listening for their
 * calls: a new pod has a new address, which they learn only when the old one has expired in the DNS cache.
 */
export async function enrolment(network: Network, joiner: Joiner): Promise<Enrolled | undefined> {
  const { settings, watch } = joiner;
  const others = laterMembers(settings);
  if (others.length === 0) return untilEnrolled(network, joiner, joinTargets(settings));
  const search = async (): Promise<boolean> => {
    for (let count = 0; count < laterMemberSearchesMax && !watch.isGivenUp; count += 1) {
      if (count > 0) await wait(network.timers, enrolRetryMs);
      if (await findsMember(network.rpc, others, settings.clusterId)) return true;
    }
    return false;
  };
  const exists = await watch.waitFor(() => `this node is looking for its cluster at ${others.join(', ')}`, search());
  return exists ? untilEnrolled(network, joiner, others) : undefined;
}

/** Waits until one of the targets runs and has a leader, so machines can start in any order. */
function untilEnrolled(
  { rpc, timers }: Network,
  { settings, watch }: Joiner,
  targets: readonly string[],
): Promise<Enrolled> {
  const address = localPeerAddress(settings);
  let fault = 'no response yet';
  const attempts = async (): Promise<Enrolled> => {
    while (!watch.isGivenUp) {
      const result = await enrol(rpc, { targets, address, clusterId: settings.clusterId, nodeId: settings.nodeId });
      if (typeof result !== 'string') {
        mustReachEachOther(address, result);
        const peers = [...new Set([...targets, result.leaderAddress])];
        return { nodeId: result.nodeId, clusterId: result.clusterId, peers, wantsVote: true };
      }
      fault = result;
      await wait(timers, enrolRetryMs);
    }
    throw new NodeError('stopped', 'the node was stopped before it had joined');
  };
  return watch.waitFor(() => `this node cannot join yet: ${fault}`, attempts());
}

/** A loopback address in the metadata would send the nodes and the clients of other machines to themselves. */
function mustReachEachOther(own: string, leader: { readonly leaderId: number; readonly leaderAddress: string }): void {
  const { leaderId, leaderAddress } = leader;
  if (isLoopbackAddress(own) === isLoopbackAddress(leaderAddress)) return;
  const who = isLoopbackAddress(own) ? 'this node' : `node ${leaderId}`;
  throw new NodeError(
    'invalidSettings',
    `this node has the address ${own}, and node ${leaderId} has ${leaderAddress}, but other machines cannot reach a loopback address; restart ${who} with --host 0.0.0.0 and the name of its machine in --advertised-host`,
  );
}
