/** Checks that the balancer's moves do no harm. It compares successive metadata images, and does not rely on the planner. */
import type { BrokerId, TopicId } from '@ottla/base';
import {
  ConfigResourceType,
  configOf,
  deltaBetween,
  emptyImage,
  isActive,
  type MetadataImage,
  type PartitionChange,
  type PartitionState,
} from '@ottla/metadata-core';
import type { Member } from '../cluster/cluster.ts';
import type { ClusterInvariant, ClusterView } from '../cluster/invariants/cluster-invariant.ts';
import type { Step } from '../cluster/steps.ts';
import { clusterSampleEveryMs, fullVolumeHandOverMs } from '../limits.ts';
import { newestMetadata } from '../world/machine.ts';
import { awayMs } from './fates.ts';

export class NoHarm implements ClusterInvariant {
  /** The number of moves that have begun. */
  begun = 0;
  readonly #movesMax: number;
  readonly #nowMs: () => number;
  #image = emptyImage;
  #position = -1;
  /** The last inspection at which no node was starting. A starting node can lead but shows no image, so a change may be this old. */
  #lastFullInspectionMs = 0;
  readonly #awaySinceMs = new Map<BrokerId, number>();
  /** The last return of each broker. Its absences add up if it fails again soon. */
  readonly #returns = new Map<BrokerId, { readonly atMs: number; readonly awayMs: number }>();
  /** Brokers that have ever been away for `awayMs`. They stay listed, because a repair may reach the log long after it was planned. */
  readonly #everLostBrokers = new Set<BrokerId>();
  /** The moves that count towards `movesMax`. A move stops counting once it has to wait for an inactive broker. */
  readonly #countedMoves = new Map<string, PartitionState>();
  /** The members that a leader has found out of sync during a move, by `stateKey`. */
  readonly #lagging = new Map<string, readonly BrokerId[]>();
  /** When each broker was last seen with a volume that the scenario has made small, so that its logs may have failed. */
  readonly #smallVolumeAtMs = new Map<number, number>();

  constructor(movesMax: number, nowMs: () => number) {
    this.#movesMax = movesMax;
    this.#nowMs = nowMs;
  }

  stepped({ machine }: Member, { lagging = [], replicas }: Step): void {
    if (lagging.length === 0) return;
    for (const { id, partitions } of machine.node?.metadata.image().topics.values() ?? [])
      for (const [index, state] of partitions.entries()) {
        if (state.replicas !== replicas || state.reassignment === undefined) continue;
        const key = stateKey(id, index, state);
        this.#lagging.set(key, [...new Set([...(this.#lagging.get(key) ?? []), ...lagging])]);
      }
  }

  /** Tracks how long each broker is away, checks each partition that has changed, and checks the limit on concurrent moves. */
  inspect(view: ClusterView): void {
    const nowMs = this.#nowMs();
    const earliestMs = this.#lastFullInspectionMs;
    if (view.members.every(({ machine }) => machine.isDown || machine.node !== undefined))
      this.#lastFullInspectionMs = nowMs;
    this.#noteLost(nowMs);
    for (const { id, machine } of view.members)
      if (machine.disk.capacityBytes < Infinity) this.#smallVolumeAtMs.set(id, nowMs);
    const metadata = newestMetadata(view.members);
    if (metadata === undefined || metadata.position() <= this.#position) return;
    const [before, image] = [this.#image, metadata.image()];
    this.#image = image;
    this.#position = metadata.position();
    const { brokers, partitions } = deltaBetween(before, image);
    for (const { id, before: earlier, after } of brokers) {
      // A broker with a new epoch was away between the two images, although it is active in both.
      const hasRestarted = earlier !== undefined && earlier.epoch !== after?.epoch;
      if (this.#awaySinceMs.has(id) || (isActive(after) && !hasRestarted)) continue;
      const last = this.#returns.get(id);
      const wasShort = last !== undefined && earliestMs - last.atMs < awayMs / 2;
      this.#awaySinceMs.set(id, earliestMs - (wasShort ? last.awayMs : 0));
    }
    this.#noteLost(nowMs);
    for (const [id, sinceMs] of this.#awaySinceMs) {
      if (!isActive(image.brokers.get(id))) continue;
      this.#returns.set(id, { atMs: nowMs, awayMs: nowMs - sinceMs });
      this.#awaySinceMs.delete(id);
    }
    for (const change of partitions) this.#check(change, before, view);
    for (const [key, { leader, reassignment }] of this.#countedMoves)
      if (![leader, ...(reassignment?.adding ?? [])].every((id) => isActive(image.brokers.get(id))))
        this.#countedMoves.delete(key);
    if (this.#countedMoves.size > this.#movesMax)
      view.report('few-moves', `${this.#countedMoves.size} moves run: ${[...this.#countedMoves.keys()].join(', ')}`);
  }

  #noteLost(nowMs: number): void {
    for (const [id, sinceMs] of this.#awaySinceMs)
      if (nowMs - sinceMs >= awayMs - 2 * clusterSampleEveryMs) this.#everLostBrokers.add(id);
  }

  /** Checks one change of a partition: it keeps the replica count and the ISR size, and a move that it begins is allowed. */
  #check(
    { topicId, topicName, index, before, after }: PartitionChange,
    earlier: MetadataImage,
    view: ClusterView,
  ): void {
    const key = `${topicName}-${index}`;
    const violate = (invariant: string, what: string): void => view.report(invariant, `${key}: ${what}`);
    if (after?.reassignment === undefined) this.#countedMoves.delete(key);
    else if (this.#countedMoves.has(key)) this.#countedMoves.set(key, after);
    if (before === undefined || after === undefined) return;
    // A leader that cannot write hands over only to followers that have all committed records (`IsrKeeper`). That
    // ends a move away from it, and drops a dead follower as it would without the move.
    const sinceSmallVolumeMs = this.#nowMs() - (this.#smallVolumeAtMs.get(before.leader) ?? -Infinity);
    const mayHaveFailed = after.leader !== before.leader && sinceSmallVolumeMs <= fullVolumeHandOverMs;
    const lagging = this.#lagging.get(stateKey(topicId, index, before)) ?? [];
    if (!mayHaveFailed && hasMoveReducedIsr(before, after, lagging))
      violate('INV-BALANCE-1', `the end of a move has reduced the ISR ${before.isr.join()} to ${after.isr.join()}`);
    // A topic with the default replication factor gets three replicas ("When the cluster grows" in docs/operations/durability.md).
    const grows = after.reassignment?.origin === 'growth' && targetReplicaCount(after) > targetReplicaCount(before);
    if (targetReplicaCount(after) !== targetReplicaCount(before) && !grows)
      violate('INV-BALANCE-1', `the replicas are ${after.replicas.join()} now`);
    const { origin, adding = [], removing = [] } = after.reassignment ?? {};
    if (origin === undefined || origin === 'hand' || origin === 'growth' || before.reassignment !== undefined) return;
    this.begun += 1;
    this.#countedMoves.set(key, after);
    view.history.tally.add(`move for ${origin}`);
    if (origin === 'repair' && !removing.every((id) => this.#everLostBrokers.has(id)))
      violate('no-hasty-repair', `broker ${removing.join()} is replaced, and was never away for ${awayMs} ms`);
    if (origin !== 'repair' && before.placedByHand === true)
      violate('manual-placement-stays', `it is moved for ${origin}`);
    if (adding.some((id) => isCordoned(earlier, id) && isCordoned(this.#image, id)))
      violate('cordons-hold', `it is moved to the cordoned broker ${adding.join()}`);
  }
}

/** Whether one change has ended a move and cost the ISR a member. The leader has found `lagging` out of sync in the state `before`. */
export function hasMoveReducedIsr(
  before: PartitionState,
  after: PartitionState,
  lagging: readonly BrokerId[],
): boolean {
  if (before.reassignment === undefined || after.reassignment !== undefined) return false;
  if (after.partitionEpoch !== before.partitionEpoch + 1) return false;
  const { adding, removing } = before.reassignment;
  // A move that waits for the hand-over of its leader has both the old and the new replica in its ISR.
  const hasBoth = removing.includes(before.leader) && adding.every((id) => before.isr.includes(id));
  // One proposal can add the new replica and drop a lagging one that stays. That one would leave the ISR without the move too.
  const dropped = lagging.filter((id) => after.replicas.includes(id) && !after.isr.includes(id));
  return after.isr.length < before.isr.length - (hasBoth ? adding.length : 0) - dropped.length;
}

function stateKey(topicId: TopicId, index: number, { partitionEpoch }: PartitionState): string {
  return `${topicId}-${index}@${partitionEpoch}`;
}

function targetReplicaCount({ replicas, reassignment }: PartitionState): number {
  return replicas.length - (reassignment?.removing.length ?? 0);
}

function isCordoned(image: MetadataImage, id: BrokerId): boolean {
  return configOf(image, { type: ConfigResourceType.broker, name: String(id) }).get('cordoned.log.dirs') === '*';
}
