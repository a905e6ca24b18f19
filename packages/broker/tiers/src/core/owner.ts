/** Decides whether a cluster owns its bucket. Only the owner writes and deletes there. */
import type { BucketState } from '@ottla/metadata-core';
import type { Claims } from '../bucket/catalog.ts';
import { takeOverDistance } from '../limits.ts';

export interface OwnerFacts {
  readonly url: string;
  readonly clusterId: string;
  /** Read after the claims, so it knows each claim that this cluster had written by then. */
  readonly state: BucketState;
  /** Whether the metadata refers to objects of partitions. */
  readonly hasArchives: boolean;
  readonly claims: Claims;
  /** Whether this process has seen a whole claim of `state.owner`. */
  readonly wasOwner: boolean;
}

export type OwnerVerdict =
  { readonly kind: 'owner' | 'unclaimed' } | { readonly kind: 'foreign'; readonly problem: string };

const takeBack = 'If this one is to continue, stop the other one for good, and run "ottla storage take-over --execute"';

export function judgeOwner(facts: OwnerFacts): OwnerVerdict {
  const { url, clusterId, state, claims } = facts;
  const { readable, newestNumber } = claims;
  const writer = (readable ?? claims.newestPoint)?.clusterId ?? clusterId;
  if (writer !== clusterId)
    return foreign(`${url} belongs to cluster ${writer}; give this cluster a prefix of its own in remote.storage.url`);
  if (claims.isUnused)
    return state.points.length === 0 && !facts.hasArchives
      ? { kind: 'unclaimed' }
      : foreign(
          `${url} lacks the objects of this cluster; check that all nodes have the same remote.storage.url, and reach the same storage under it. To begin again there, run "ottla storage take-over --execute"`,
        );
  if (state.claim === 0)
    return foreign(
      `${url} belongs to another cluster ${readable === undefined ? 'whose claim is lost' : `with the id ${clusterId}`}. If that cluster still runs, give this one a prefix of its own. If it is gone forever, use "ottla restore --take-over"`,
    );
  if (readable?.number !== newestNumber)
    return isLostClaimOwn(facts)
      ? { kind: 'owner' }
      : foreign(
          `the newest object in ${url}/claims/ is missing or damaged, and may be from another cluster. ${takeBack}`,
        );
  if (readable.owner === state.owner && readable.number <= state.claim) return { kind: 'owner' };
  return foreign(
    `${url} belongs to another cluster with the same id: a restore has taken it over, or one of the two was started from copies. ${takeBack}. Otherwise stop this one`,
  );
}

/**
 * Why clients must not write to any topic: a take-over that this cluster does not know of has made another one its successor, which would
 * never get those records. A stranger's bucket, an empty one, or this cluster's own later claims after a return to copies prove no successor.
 */
export function whyReplaced({
  url,
  clusterId,
  state,
  claims,
}: Pick<OwnerFacts, 'url' | 'clusterId' | 'state' | 'claims'>): string | undefined {
  const { readable, newestNumber } = claims;
  if (readable === undefined || newestNumber <= state.claim || state.claim === 0) return undefined;
  // A restored snapshot has no owner, and the claims are those of its own past.
  if (readable.clusterId !== clusterId || state.owner === '') return undefined;
  const isDamagedTakeOver = newestNumber - readable.number >= takeOverDistance;
  if (readable.owner === state.owner && !isDamagedTakeOver) return undefined;
  return `This cluster rejects writes, because another one has replaced it and taken over ${url}. Send clients to that cluster. ${takeBack}.`;
}

/**
 * The key of a damaged claim still has its number. A copy of this cluster that has gone ahead has a number above the committed one, and
 * a take-over jumps by `takeOverDistance`. A stranger may have any number, so another object must show that the bucket is ours.
 */
function isLostClaimOwn({ state, claims: { newestNumber, readable, newestPoint }, wasOwner }: OwnerFacts): boolean {
  if (state.owner === '' || newestNumber > state.claim) return false;
  if (readable !== undefined) {
    const isOwnTakeOver = newestNumber === state.era;
    return isOwnTakeOver || (readable.owner === state.owner && newestNumber - readable.number < takeOverDistance);
  }
  return (wasOwner && newestNumber > 0) || state.points.some(({ snapshot }) => snapshot === newestPoint?.snapshot);
}

function foreign(problem: string): OwnerVerdict {
  return { kind: 'foreign', problem };
}
