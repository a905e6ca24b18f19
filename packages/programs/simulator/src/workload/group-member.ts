/**
 * A member of a consumer group. It reads no records, but raises its offsets by 1 with each commit. So a committed offset
 * that is lost or goes back is visible to the next member that reads it.
 *
 *   joining ── assignment ──▶ reading the offsets ──▶ committing ── rebalance, fenced ──▶ joining
 */
import { ErrorCode, type TopicId } from '@ottla/base';
import {
  type ConsumerGroupHeartbeatResponse,
  decodeConsumerProtocolAssignment,
  type JoinGroupResponse,
  Reader,
} from '@ottla/kafka-protocol';
import { partitionKey } from '../history/history.ts';
import { groupPauseChance, groupPauseMs } from '../limits.ts';
import { BaseActor } from './actor.ts';
import {
  commitCall,
  committedCall,
  consumerHeartbeatCall,
  groupId,
  groupPartitions,
  groupTopic,
  heartbeatCall,
  joinCall,
  leaveCall,
  syncCall,
} from './group-calls.ts';
import { coordinatorCall, errorName, metadataCall, topicIdsOf } from './kafka-calls.ts';

/** What both protocols have in common: the positions and their commits. */
abstract class GroupMember extends BaseActor {
  memberId = '';
  generation = 0;
  isStable = false;
  /** The next offset of each assigned partition. */
  readonly positions: Map<number, number> = new Map<number, number>();
  override acknowledged = 0;
  #hasCoordinator = false;

  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    if (!this.#hasCoordinator) {
      const { errorCode, nodeId } = await this.client.call(coordinatorCall('group', groupId));
      this.#hasCoordinator = errorCode === ErrorCode.NONE;
      if (this.#hasCoordinator) this.client.useCoordinator(nodeId);
      return;
    }
    // A long garbage collection: the session ends, and afterwards the member continues as if nothing had happened.
    const { memberPauses = groupPauseChance } = this.context.swarm;
    if (this.isStable && this.random.chance(memberPauses)) await this.pause(groupPauseMs);
    if (!this.isStable) await this.join();
    else if (this.random.chance(0.01)) await this.leave();
    else if (this.random.chance(0.3)) await this.beat();
    else await this.#commit();
  }

  abstract join(): Promise<void>;
  abstract beat(): Promise<void>;
  abstract leave(): Promise<void>;

  /** Takes these partitions, and continues at their committed offsets. */
  async take(partitions: readonly number[]): Promise<void> {
    for (const partition of this.positions.keys())
      if (!partitions.includes(partition)) this.positions.delete(partition);
    const added = partitions.filter((partition) => !this.positions.has(partition));
    const startedAt = this.context.history.moment();
    const { errorCode, topics } = await this.client.callCoordinator(committedCall(added));
    const found = topics[0]?.partitions ?? [];
    if (errorCode !== ErrorCode.NONE || found.length !== added.length) {
      this.note(`offsets: ${errorName(errorCode)}`);
      this.isStable = false;
      return;
    }
    for (const { partitionIndex, committedOffset } of found) {
      const offset = Math.max(committedOffset, 0);
      this.positions.set(partitionIndex, offset);
      this.#recordOffset('read', partitionIndex, offset, startedAt);
    }
    this.isStable = true;
    this.note(`generation ${this.generation}: ${[...this.positions].map((entry) => entry.join('@')).join(' ')}`);
  }

  /** Handles an error from the coordinator: the member must join again, and may lose its partitions and its id. */
  refused(code: number): void {
    this.note(errorName(code));
    this.isStable = false;
    if (code === ErrorCode.NOT_COORDINATOR) this.#hasCoordinator = false;
    if (code === ErrorCode.REBALANCE_IN_PROGRESS || code === ErrorCode.NOT_COORDINATOR) return;
    if (code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS || code === ErrorCode.COORDINATOR_NOT_AVAILABLE) return;
    this.positions.clear();
    this.generation = 0;
    if (code === ErrorCode.UNKNOWN_MEMBER_ID) this.memberId = '';
  }

  async #commit(): Promise<void> {
    if (this.positions.size === 0) {
      await this.beat();
      return;
    }
    const startedAt = this.context.history.moment();
    for (const [partition, offset] of this.positions) this.positions.set(partition, offset + 1);
    const offsets = new Map(this.positions);
    const { topics } = await this.client.callCoordinator(commitCall(this, offsets));
    let refusal: number = ErrorCode.NONE;
    for (const { partitionIndex, errorCode } of topics[0]?.partitions ?? []) {
      if (errorCode === ErrorCode.NONE)
        this.#recordOffset('committed', partitionIndex, offsets.get(partitionIndex) ?? 0, startedAt);
      else refusal = errorCode;
    }
    if (refusal === ErrorCode.NONE) this.acknowledged += 1;
    else this.refused(refusal);
  }

  #recordOffset(kind: 'read' | 'committed', partition: number, offset: number, startedAt: number): void {
    const { history } = this.context;
    const key = partitionKey(groupTopic, partition);
    history.offsets.push({ kind, member: this.name, key, offset, startedAt, endedAt: history.moment() });
  }
}

/** A member of the classic protocol. */
export class ClassicMember extends GroupMember {
  override async join(): Promise<void> {
    // An eager member gives up its partitions before it joins.
    this.positions.clear();
    const joined = await this.client.callCoordinator(joinCall(this.memberId));
    if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.memberId = joined.memberId;
    else if (joined.errorCode === ErrorCode.NONE) await this.#sync(joined);
    else this.refused(joined.errorCode);
  }

  async #sync({ memberId, generationId, members }: JoinGroupResponse): Promise<void> {
    this.memberId = memberId;
    this.generation = generationId;
    const lists = new Map(members.map((member): [string, number[]] => [member.memberId, []]));
    const all = [...lists.values()];
    for (let partition = 0; partition < groupPartitions && all.length > 0; partition += 1)
      all[partition % all.length]?.push(partition);
    const { errorCode, assignment } = await this.client.callCoordinator(syncCall(this, lists));
    if (errorCode !== ErrorCode.NONE) {
      this.refused(errorCode);
      return;
    }
    const reader = new Reader(assignment);
    const { assignedPartitions } = decodeConsumerProtocolAssignment(reader, reader.int16());
    await this.take(assignedPartitions.flatMap(({ partitions }) => partitions));
  }

  override async beat(): Promise<void> {
    const { errorCode } = await this.client.callCoordinator(heartbeatCall(this));
    if (errorCode !== ErrorCode.NONE) this.refused(errorCode);
  }

  override async leave(): Promise<void> {
    const { memberId } = this;
    this.refused(ErrorCode.UNKNOWN_MEMBER_ID);
    await this.client.callCoordinator(leaveCall(memberId));
  }
}

/** A member with server-side assignment. */
export class AssignedMember extends GroupMember {
  #topicId: TopicId | undefined;
  #mustReportOwned = true;

  override async join(): Promise<void> {
    if (this.memberId === '') this.memberId = `${this.name}-${this.random.below(1_000_000)}`;
    this.#topicId ??= topicIdsOf(await this.client.call(metadataCall([groupTopic], false))).get(groupTopic);
    if (this.generation === 0) this.positions.clear();
    this.#mustReportOwned = true;
    await this.beat();
  }

  override async beat(): Promise<void> {
    if (this.#topicId === undefined) return;
    const owned = this.#mustReportOwned ? [...this.positions.keys()] : undefined;
    let response: ConsumerGroupHeartbeatResponse;
    try {
      response = await this.client.callCoordinator(consumerHeartbeatCall(this, this.#topicId, owned));
    } catch (error) {
      this.#mustReportOwned = true;
      throw error;
    }
    if (response.errorCode !== ErrorCode.NONE) {
      this.refused(response.errorCode);
      return;
    }
    this.generation = response.memberEpoch;
    this.#mustReportOwned = response.assignment !== null;
    if (response.assignment === null) this.isStable = true;
    else await this.take(response.assignment.topicPartitions.flatMap(({ partitions }) => partitions));
  }

  override async leave(): Promise<void> {
    const { memberId } = this;
    this.refused(ErrorCode.UNKNOWN_MEMBER_ID);
    if (this.#topicId !== undefined)
      await this.client.callCoordinator(consumerHeartbeatCall({ memberId, generation: -1 }, this.#topicId, undefined));
  }
}
