/**
 * Stops a one-node primary that has restarted without its volume, when its standby calls. Anyone who reaches the port could make
 * such a call, so a cluster with logins or ACLs requires a proof. Without those, the caller could as well delete every topic.
 */
import { type Platform, type RpcCallInfo, settingValue, ThrottledLog } from '@ottla/base';
import type { NodeFinding } from '@ottla/broker';
import { hasCapability, pairIdOf } from '@ottla/metadata-core';
import type { MetadataService, NodeFacts, QuorumLog } from '@ottla/metadata-service';
import { lostPrimaryKeys } from '@ottla/rpc';
import { unknownStandbyShownMs } from '../../limits.ts';
import type { NodeError } from '../../node-error.ts';
import { joinSettings, joinTargets } from '../../settings/joining.ts';
import { configuredProtections } from '../../settings/listener-protections.ts';
import type { NodeIdentity } from './identity.ts';
import { afterClaim } from './identity-errors.ts';
import { canVerifyStandby, hasPairProof, type KeyedNode } from './pair-proof.ts';

interface CalledNode extends KeyedNode {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly made: { readonly service: MetadataService; readonly log: QuorumLog; readonly facts: () => NodeFacts };
  readonly halt: (error: NodeError) => void;
}

export interface CalledCluster {
  /** False if the directory has joined a cluster, was restored, or is older than 0.8.0. */
  readonly isFounder: boolean;
  readonly voters: number;
  readonly wasPaired: boolean;
  /** Whether it has logins or ACLs. */
  readonly isProtected: boolean;
}

export interface StandbyClaim {
  readonly wasOneNode: boolean;
  readonly hasProof: boolean;
}

/**
 * An old cluster may have replaced the primary too: an earlier start without the volume has left it below the mount point.
 * A primary with several nodes may have given this address up. If it has not, its other nodes call too.
 */
export function hasReplacedPrimary(cluster: CalledCluster, { wasOneNode, hasProof }: StandbyClaim): boolean {
  const { isFounder, voters, wasPaired, isProtected } = cluster;
  return isFounder && voters <= 1 && !wasPaired && (hasProof || !isProtected) && wasOneNode;
}

interface StandbyCalls {
  /** Gets the calls that the listener refuses. */
  readonly onUnknownSite: (call: RpcCallInfo) => void;
  readonly findings: () => NodeFinding[];
}

export function watchStandbyCalls(platform: Platform, node: CalledNode): StandbyCalls {
  const log = new ThrottledLog(platform.logger, platform.clock);
  let isClaimed = false;
  let lastCall: { readonly peer: string; readonly atMs: number } | undefined;
  const onUnknownSite = (call: RpcCallInfo): void => {
    const { metadata, peer } = call;
    const standbyId = metadata.get(lostPrimaryKeys.standbyId)?.slice(0, 100);
    if (standbyId === undefined || isClaimed) return;
    const called = `standby cluster ${standbyId} (from ${peer}) calls this address as its primary`;
    const wasOneNode = metadata.get(lostPrimaryKeys.wasOneNode) === 'true';
    isClaimed = hasReplacedPrimary(clusterOf(node), { wasOneNode, hasProof: hasPairProof(node, call) });
    if (!isClaimed) {
      lastCall = { peer, atMs: platform.clock.monotonicMs() };
      const message = `${called}, but is not paired with this cluster. If this node has lost its data directory, stop it, and bring the directory back or promote the standby`;
      log.warn('caller', 'standby.unknown_caller', { message });
      return;
    }
    const reason = `${called}, but this data directory has a separate cluster, so the node takes no more writes. Check that the primary's volume is mounted, and start the node again. If the volume is lost, run "ottla standby promote" and "ottla standby unpair" on the standby; then start this node with another, empty directory, and pair it as the new standby. If this is the right directory, the calls also end when you give this node another --grpc-port`;
    void afterClaim(platform, node.directory, reason).then(node.halt);
  };
  const callerFindings = (): NodeFinding[] => {
    if (lastCall === undefined || platform.clock.monotonicMs() - lastCall.atMs > unknownStandbyShownMs) return [];
    const found = `an unverified caller at ${lastCall.peer} says that it is the standby of this address, but is not paired with this cluster`;
    const remedy =
      'if this node has lost its data directory, stop it, and bring the directory back or run "ottla standby promote" on the standby';
    // Scripts stop at a problem, and anyone can cause this row.
    return [{ level: 'warning', check: 'unknown standby', found, remedy }];
  };
  const isOnDisk = platform.files.isVolatile !== true;
  return { onUnknownSite, findings: () => [...callerFindings(), ...(isOnDisk ? unguardedPrimary(node) : [])] };
}

/** Warns while the node still has its volume, because no call can stop it afterwards. */
function unguardedPrimary(node: CalledNode): NodeFinding[] {
  const { settings, made } = node;
  const { voters, isProtected } = clusterOf(node);
  const neverBootstraps =
    settingValue(settings.resolved, joinSettings.dataDirRequired) || joinTargets(settings).length > 0;
  const isSoleVoter = voters === 1 && made.log.node.membership.voters[0] === node.identity.nodeId;
  const hasLevel = hasCapability(made.service.image(), 'emptyPrimaries');
  const isGuarded = !isProtected || neverBootstraps || (hasLevel && canVerifyStandby(node));
  if (made.service.image().standby?.phase !== 'primary' || !isSoleVoter || isGuarded) return [];
  const found =
    'if this primary ever starts without its volume, it accepts writes as a new cluster, and its standby cannot stop it';
  const remedy = hasLevel
    ? 'restart the node with mirror.secret.key, so that it can verify its standby; `openssl rand -hex 32` makes a key'
    : 'run "ottla cluster upgrade --execute" on the standby, and then on this cluster';
  return [{ level: 'warning', check: 'missing volume', found, remedy }];
}

function clusterOf({ identity: { createdAtMs }, made, settings }: CalledNode): CalledCluster {
  return {
    isFounder: createdAtMs !== undefined && made.facts().joinedAt === undefined,
    voters: made.log.node.membership.voters.length,
    wasPaired: pairIdOf(made.service.image()) !== undefined,
    isProtected: configuredProtections(settings).some((name) => name === 'acls' || name.endsWith('.login')),
  };
}
