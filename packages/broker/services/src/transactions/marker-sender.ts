/** Sends the markers of a transaction to the leaders of its partitions, until all are committed. */
import {
  type BrokerId,
  backoffMs,
  chanceOf,
  describeError,
  doubledMs,
  ErrorCode,
  type ThrottledLog,
} from '@ottla/base';
import type { TransactionInput, TransactionMarkers, TransactionPartition } from '@ottla/coordinators';
import { topicByName } from '@ottla/metadata-core';
import type { Deadlines } from '@ottla/partitions';
import { type MarkedPartition, peerTransactionsService } from '@ottla/rpc';
import type { Sender } from '../coordinators/active-coordinator.ts';
import { markerRetryMsMax, markerRetryMsMin } from '../limits.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { ServiceContext } from '../service-context.ts';

export interface MarkerSenderContext extends ServiceContext<'metadata' | 'clock' | 'randomness'> {
  readonly peers: PeerCalls;
  readonly deadlines: Deadlines;
  readonly problems: ThrottledLog;
}

interface Unwritten extends TransactionPartition {
  readonly code: ErrorCode;
}

/** Ends when the markers are written, or when the coordinator is closed. Its successor sends all markers again. */
export async function sendMarkers(
  context: MarkerSenderContext,
  markers: TransactionMarkers,
  sender: Sender<TransactionInput>,
): Promise<void> {
  const { clock, deadlines, problems, randomness } = context;
  const { transactionalId } = markers;
  let { partitions } = markers;
  for (let attempts = 1; sender.isOpen(); attempts += 1) {
    const unwritten = await attempt(context, { ...markers, partitions }, sender.epoch);
    const [first] = unwritten;
    if (first === undefined) {
      sender.notify({ kind: 'markersWritten', transactionalId });
      return;
    }
    if (!sender.isOpen()) return;
    const { topic, partition, code } = first;
    if (doubledMs(markerRetryMsMin, markerRetryMsMax, attempts) === markerRetryMsMax)
      problems.warn('markers', 'transaction.markers.delayed', {
        transactionalId,
        topic,
        partition,
        reason: describeError(code).sentence,
      });
    partitions = unwritten;
    const pauseMs = backoffMs({ firstMs: markerRetryMsMin, maxMs: markerRetryMsMax }, attempts, chanceOf(randomness));
    await new Promise<void>((expire) => deadlines.add({ atMs: clock.monotonicMs() + pauseMs, heapIndex: -1, expire }));
  }
}

/** Returns the partitions that still need their marker. Those of a deleted topic need none. */
async function attempt(
  { metadata, peers }: MarkerSenderContext,
  markers: TransactionMarkers,
  coordinatorEpoch: number,
): Promise<Unwritten[]> {
  const byLeader = new Map<BrokerId, MarkedPartition[]>();
  for (const { topic, partition } of markers.partitions) {
    const state = topicByName(metadata.image(), topic)?.partitions[partition];
    if (state === undefined) continue;
    byLeader.getOrInsert(state.leader, []).push({ topic, partition, leaderEpoch: state.leaderEpoch });
  }
  const unwritten = [...byLeader].map(async ([leader, partitions]) => {
    const request = { ...markers, coordinatorEpoch, partitions };
    const response = await peers.call(leader, peerTransactionsService.writeMarkers, request);
    return partitions
      .map((one, index) => ({ ...one, code: (response?.codes[index] ?? ErrorCode.LEADER_NOT_AVAILABLE) as ErrorCode }))
      .filter(({ code }) => !isFinal(code));
  });
  return (await Promise.all(unwritten)).flat();
}

/** A later epoch of the producer in a partition shows that the marker was written before. */
function isFinal(code: ErrorCode): boolean {
  return code === ErrorCode.NONE || code === ErrorCode.INVALID_PRODUCER_EPOCH;
}
