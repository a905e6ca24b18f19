/**
 * Stops a one-node primary that has restarted without its volume, when its standby calls. The secret of the pair was on that volume, so the
 * node cannot verify the caller. A call therefore stops only a cluster that is minutes old and has never been paired. It never stops a
 * node with logins or ACLs: a standby has no login, so anyone who reaches the port could make the same call.
 */
import { type Platform, type RpcCallInfo, ThrottledLog } from '@ottla/base';
import type { NodeFinding } from '@ottla/broker';
import { pairIdOf } from '@ottla/metadata-core';
import { lostPrimaryKeys } from '@ottla/rpc';
import { claimableAgeMsMax, unknownStandbyShownMs } from '../limits.ts';
import type { NodeError } from '../node-error.ts';
import { configuredProtections } from '../settings/listener-protections.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { NodeIdentity } from './identity.ts';
import { afterClaim } from './identity-errors.ts';
import type { NodeMetadata } from './metadata.ts';

interface CalledNode {
  readonly settings: NodeSettings;
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly made: NodeMetadata;
  readonly halt: (error: NodeError) => void;
}

export interface CalledCluster {
  /** Undefined if this directory has not created the cluster, or is from an earlier release. */
  readonly ageMs: number | undefined;
  readonly voters: number;
  readonly wasPaired: boolean;
}

/** A cluster that already ran when the standby took its last point has not replaced the primary of that point. */
export function hasReplacedPrimary({ ageMs, voters, wasPaired }: CalledCluster, pointAgeMs: number): boolean {
  if (ageMs === undefined || voters > 1 || wasPaired) return false;
  return ageMs >= 0 && ageMs <= Math.min(pointAgeMs, claimableAgeMsMax);
}

interface StandbyCalls {
  /** Gets the calls that the listener refuses. */
  readonly onUnknownSite: (call: RpcCallInfo) => void;
  readonly findings: () => NodeFinding[];
}

export function watchStandbyCalls(platform: Platform, node: CalledNode): StandbyCalls {
  const log = new ThrottledLog(platform.logger, platform.clock);
  const isProtected = configuredProtections(node.settings).some((name) => name === 'acls' || name.endsWith('.login'));
  let isClaimed = false;
  let lastCall: { readonly peer: string; readonly atMs: number } | undefined;
  const onUnknownSite = ({ metadata, peer }: RpcCallInfo): void => {
    const standbyId = metadata.get(lostPrimaryKeys.standbyId)?.slice(0, 100);
    if (standbyId === undefined || isClaimed) return;
    const called = `standby cluster ${standbyId} (from ${peer}) calls this address as its primary`;
    isClaimed =
      !isProtected && hasReplacedPrimary(clusterOf(platform, node), Number(metadata.get(lostPrimaryKeys.pointAgeMs)));
    if (!isClaimed) {
      lastCall = { peer, atMs: platform.clock.monotonicMs() };
      const message = `${called}, but is not paired with this cluster. If this node has lost its data directory, stop it, and bring the directory back or promote the standby`;
      log.warn('caller', 'standby.unknown_caller', { message });
      return;
    }
    const reason = `${called}, but this node has created a new cluster in an empty directory, so it takes no more writes. Start it with the primary's data directory. If that is lost, run "ottla standby promote" on the standby, whose calls then no longer stop this node`;
    void afterClaim(platform, node.directory, reason).then(node.halt);
  };
  const findings = (): NodeFinding[] => {
    if (lastCall === undefined || platform.clock.monotonicMs() - lastCall.atMs > unknownStandbyShownMs) return [];
    const found = `an unverified caller at ${lastCall.peer} says that it is the standby of this address, but is not paired with this cluster`;
    const remedy =
      'if this node has lost its data directory, stop it, and bring the directory back or run "ottla standby promote" on the standby';
    // Scripts stop at a problem, and anyone can cause this row.
    return [{ level: 'warning', check: 'unknown standby', found, remedy }];
  };
  return { onUnknownSite, findings };
}

function clusterOf({ clock }: Platform, { identity: { createdAtMs }, made }: CalledNode): CalledCluster {
  const isFounder = createdAtMs !== undefined && made.facts().joinedAt === undefined;
  return {
    ageMs: isFounder ? clock.wallMs() - createdAtMs : undefined,
    voters: made.log.node.membership.voters.length,
    wasPaired: pairIdOf(made.service.image()) !== undefined,
  };
}
