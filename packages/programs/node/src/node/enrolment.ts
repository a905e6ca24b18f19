/** Gives a starting node its identity: the one in its directory, one from the cluster that it joins, or a new one. */
import { type Platform, wait } from '@ottla/base';
import { enrol } from '@ottla/metadata-service';
import { createKnownDirectoriesFile } from '@ottla/raft-node';
import { enrolRetryMs } from '../limits.ts';
import { NodeError } from '../node-error.ts';
import { joinTargets } from '../settings/joining.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { isLoopbackAddress, localPeerAddress } from '../settings/peer-port.ts';
import { mustAllowNewNode, mustNotBeClaimed, usePermission } from './directory-guards.ts';
import { amendIdentity, hasNoLog, type NodeIdentity, readIdentity, takeIdentity } from './identity.ts';
import type { StartWatch } from './start-watch.ts';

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
  const joining = needsEnrolment(settings, stored) ? await untilEnrolled(platform, context) : undefined;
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
  return joinTargets(settings).length > 0 && (stored === undefined || hasNoLog(stored));
}

type Enrolled = Pick<NodeIdentity, 'nodeId' | 'clusterId' | 'peers' | 'wantsVote'>;

/** Waits until a node in `join` runs and has a leader, so machines can start in any order. */
export function untilEnrolled(
  { rpc, timers }: Pick<Platform, 'rpc' | 'timers'>,
  { settings, watch }: Pick<EnrolmentContext, 'settings' | 'watch'>,
): Promise<Enrolled> {
  const targets = joinTargets(settings);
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
  const reason = (): string =>
    `this node cannot join yet: ${fault}. The other node must run, with a --host that this machine reaches (and with --metadata-nodes ID@HOST:PORT if it is a single host with --brokers), and both need the same security settings`;
  return watch.waitFor(reason, attempts());
}

/** A loopback address in the metadata would send the nodes and the clients of other machines to themselves. */
function mustReachEachOther(own: string, leader: { readonly leaderId: number; readonly leaderAddress: string }): void {
  const { leaderId, leaderAddress } = leader;
  if (isLoopbackAddress(own) === isLoopbackAddress(leaderAddress)) return;
  const who = isLoopbackAddress(own) ? 'this node' : `node ${leaderId}`;
  throw new NodeError(
    'invalidSettings',
    `this node has the address ${own}, and node ${leaderId} has ${leaderAddress}, but other machines cannot reach a loopback address; restart ${who} with the name of its machine in --host, and in --advertised-host if that is set`,
  );
}
