/**
 * The lag of the consumer groups that this node coordinates. It is measured before a scrape and for the history,
 * at the leaders of the partitions.
 */

import { nodeCaller as caller } from '@ottla/admission';
import { type BrokerId, declareValue, ErrorCode, type Metrics, messageOf, waitAtMost } from '@ottla/base';
import type { ListedGroup } from '@ottla/coordinators';
import { topicByName } from '@ottla/metadata-core';
import { topicNamed } from '@ottla/partitions';
import { type LagPosition, type MeasuredLag, peerGroupsService } from '@ottla/rpc';
import type { GroupOffsetsService } from '../groups/group-offsets-service.ts';
import type { GroupsService } from '../groups/groups-service.ts';
import { type OffsetResult, resultOf } from '../groups/groups-types.ts';
import { groupLagCallMs, groupLagPartitionsMax, groupLagWaitMs } from '../limits.ts';
import type { OffsetsService } from '../offsets/offsets-service.ts';
import type { ListOffsetResult } from '../offsets/offsets-types.ts';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { ServiceContext } from '../service-context.ts';

export interface GroupLagContext extends ServiceContext<'nodeId' | 'clock' | 'timers' | 'logger' | 'metadata'> {
  readonly services: {
    readonly groups: GroupsService;
    readonly groupOffsets: GroupOffsetsService;
    readonly offsets: OffsetsService;
  };
  readonly peers: PeerCalls;
  readonly server: PeerCallServer;
}

/** A committed offset of a group. */
interface Committed extends LagPosition {
  readonly groupId: string;
}

type Measured = Committed & MeasuredLag;

const unknownLag: MeasuredLag = { lag: -1, nextMs: -1 };

export class GroupLagMetrics {
  readonly #context: GroupLagContext;
  #measured: readonly Measured[] = [];
  #unmeasuredGroups = 0;
  /** Rises whenever offsets or lags could not be found. */
  #failures = 0;
  #measuring: Promise<void> | undefined;

  constructor(metrics: Metrics, context: GroupLagContext) {
    this.#context = context;
    context.server.handle(peerGroupsService.measureLags, async ({ positions, offsetsOnly }) => ({
      lags: await this.#lagsHere(positions, offsetsOnly).catch(() => []),
    }));
    const labels = ['group', 'topic', 'partition'] as const;
    const behind = 'of a consumer group that this node coordinates';
    metrics.reading(
      {
        name: 'ottla_group_lag_records',
        help: `Lag ${behind}: the number of offsets from its next record to the end of the partition.`,
        labels,
      },
      (report) => {
        for (const { groupId, topic, partition, lag } of this.#measured) report(lag, groupId, topic, String(partition));
      },
    );
    metrics.reading(
      {
        name: 'ottla_group_lag_seconds',
        help: `Lag ${behind}: the age of the next record that it has to consume; 0 if it has caught up.`,
        labels,
      },
      (report) => {
        const nowMs = context.clock.wallMs();
        for (const { groupId, topic, partition, nextMs } of this.#measured)
          report(nextMs < 0 ? 0 : Math.max(0, nowMs - nextMs) / 1000, groupId, topic, String(partition));
      },
    );
    declareValue(
      metrics,
      'ottla_groups_unmeasured',
      'Consumer groups whose lag is not measured, because there are too many.',
      () => this.#unmeasuredGroups,
    );
  }

  /** Measures all lags. Never rejects. After `groupLagWaitMs` it resolves, and the earlier lags remain until the end. */
  measure(): Promise<void> {
    this.#measuring ??= this.#measure(false)
      .then((measured) => {
        this.#measured = measured;
      })
      .catch((error: unknown) => {
        this.#measured = [];
        this.#context.logger.warn('group.lag.unknown', { reason: messageOf(error) });
      })
      .finally(() => {
        this.#measuring = undefined;
      });
    return waitAtMost(this.#context.timers, groupLagWaitMs, this.#measuring);
  }

  /** The lags by offsets alone. No record is read, so a group that nobody uses costs no access to a disk. Never rejects. */
  async distances(): Promise<{ readonly lags: readonly Measured[]; readonly isPartial: boolean }> {
    const failures = this.#failures;
    const lags = await this.#measure(true).catch(() => undefined);
    return {
      lags: lags ?? [],
      isPartial: lags === undefined || this.#unmeasuredGroups > 0 || this.#failures > failures,
    };
  }

  /** Gets the lag of each committed offset from the leader of its partition. Unknown lags are left out, and count as a failure. */
  async #measure(offsetsOnly: boolean): Promise<readonly Measured[]> {
    const byLeader = new Map<BrokerId, Committed[]>();
    for (const committed of await this.#committed()) {
      const leader = this.#leaderOf(committed);
      if (leader === undefined) {
        if (topicByName(this.#context.metadata.image(), committed.topic) !== undefined) this.#failures += 1;
        continue;
      }
      byLeader.getOrInsert(leader, []).push(committed);
    }
    const lags = await Promise.all(
      [...byLeader].map(async ([leader, offsets]) => {
        const found = await (leader === this.#context.nodeId
          ? this.#lagsHere(offsets, offsetsOnly)
          : this.#lagsAt(leader, offsets, offsetsOnly));
        return offsets.map((committed, index) => ({ ...committed, ...(found[index] ?? unknownLag) }));
      }),
    );
    if (lags.flat().some(({ lag }) => lag < 0)) this.#failures += 1;
    return lags.flat().filter(({ lag }) => lag >= 0);
  }

  /** The committed offsets of the most active groups, up to the limit. Groups without offsets count too, as one each. */
  async #committed(): Promise<readonly Committed[]> {
    const { groups, groupOffsets } = this.#context.services;
    const listed = await resultOf<readonly ListedGroup[]>((respond) => groups.list(caller, respond));
    const all = listed.ok ? listed.reply.filter(({ type }) => type !== 'share').sort(liveFirst) : [];
    if (!listed.ok) this.#failures += 1;
    const found: Committed[] = [];
    let left = groupLagPartitionsMax;
    let measured = 0;
    for (const { groupId } of all) {
      if (left <= 0) break;
      const offsets = await resultOf<readonly OffsetResult[]>((respond) =>
        groupOffsets.fetch(caller, { groupId, partitions: 'all' }, respond),
      );
      const committed = offsets.ok ? offsets.reply : [];
      if (!offsets.ok) this.#failures += 1;
      // Skip a group that does not fit, so that smaller ones can use the rest of the limit.
      const isMeasured = committed.length <= left;
      left -= isMeasured ? Math.max(1, committed.length) : 1;
      if (!isMeasured) continue;
      measured += 1;
      for (const { topic, partition, offset } of committed) found.push({ groupId, topic, partition, offset });
    }
    this.#unmeasuredGroups = all.length - measured;
    return found;
  }

  #leaderOf({ topic, partition }: Committed): BrokerId | undefined {
    const leader = topicByName(this.#context.metadata.image(), topic)?.partitions[partition]?.leader;
    return leader === undefined || leader < 0 ? undefined : leader;
  }

  async #lagsHere(offsets: readonly LagPosition[], offsetsOnly: boolean): Promise<readonly MeasuredLag[]> {
    const requested = offsets.flatMap(({ topic, partition, offset }) => {
      const topicPartition = { topic: topicNamed(topic), partition, currentLeaderEpoch: -1 };
      return [
        { ...topicPartition, at: { kind: 'latest' as const } },
        { ...topicPartition, at: offsetsOnly ? { kind: 'earliest' as const } : { kind: 'offset' as const, offset } },
      ];
    });
    const results = await this.#context.services.offsets.listOffsets(caller, 'readUncommitted', requested);
    return offsets.map(({ offset }, index) => {
      const [end, next] = [results[2 * index], results[2 * index + 1]];
      return lagOf(end, offsetsOnly && next ? { ...next, offset: Math.max(offset, next.offset) } : next);
    });
  }

  /** A node that does not respond in time has no lags in this scrape. */
  #lagsAt(leader: BrokerId, positions: readonly LagPosition[], offsetsOnly: boolean): Promise<readonly MeasuredLag[]> {
    const { peers, timers } = this.#context;
    return new Promise((resolve) => {
      const timer = timers.after(groupLagCallMs, () => resolve([]));
      void peers.call(leader, peerGroupsService.measureLags, { positions, offsetsOnly }).then((response) => {
        timer.cancel();
        resolve(response?.lags ?? []);
      });
    });
  }
}

/**
 * Abandoned groups keep their offsets for a week, and must not use up the limit. A group without members may still matter: its consumer
 * assigns partitions itself, or has just crashed. Groups with members keep their order, so that their series do not come and go.
 */
function liveFirst(one: ListedGroup, other: ListedGroup): number {
  const activeMs = ({ state, lastCommitMs }: ListedGroup): number =>
    state === 'Empty' ? lastCommitMs : Number.MAX_SAFE_INTEGER;
  return activeMs(other) - activeMs(one);
}

function lagOf(end: ListOffsetResult | undefined, next: ListOffsetResult | undefined): MeasuredLag {
  if (end?.error !== ErrorCode.NONE || next?.error !== ErrorCode.NONE) return unknownLag;
  const lag = next.offset < 0 ? 0 : Math.max(0, end.offset - next.offset);
  return { lag, nextMs: lag === 0 ? -1 : next.timestampMs };
}
