/**
 * The coordinator of the groups in one partition of `__consumer_offsets`. It finds the group of a request, calls the rule
 * for it, and sets the timers.
 */

import { ErrorCode } from '@ottla/base';
import { groupIdCharsMax, lateTimerMsMin, offsetsExaminedPerStepMax } from '../limits.ts';
import type { CoordinatorEffect, CoordinatorMachine, CoordinatorRecord, Moment, TransactionEnd } from '../machine.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import { join } from './classic/joining.ts';
import { describeConsumers } from './consumer/administration.ts';
import { joinAsClassic } from './consumer/classic-members.ts';
import { consumerHeartbeat } from './consumer/heartbeat.ts';
import { noMemory } from './consumer/room.ts';
import { invalidHeartbeat } from './consumer/validation.ts';
import { extendSessions, forgetTopics, type Group, groupDeletion, isUnstored, newGroup } from './group.ts';
import { type GroupMemory, GroupTable } from './group-table.ts';
import { kindOf } from './kinds.ts';
import type { CommitOffsetsInput, ConsumerHeartbeatInput, GroupInput, GroupReply, JoinInput } from './messages.ts';
import { mirrorOffsets } from './mirror-offsets.ts';
import { expireOffsets } from './offset-expiry.ts';
import { commitOffsets, deleteOffsets, fetchOffsets } from './offset-requests.ts';
import { OffsetKeys } from './offsets/offset-keys.ts';
import { OpenTransactions } from './open-transactions.ts';
import { downgradeIfPossible, reasonAgainstProtocol, upgrade, useClassicProtocol } from './protocols.ts';
import { readGroupRecord } from './records.ts';
import { replayRecord, resumeGroup } from './replay.ts';
import { restorePositions } from './restore-positions.ts';
import type { GroupSettings } from './settings.ts';
import { describeShare, handleShare } from './share/share-kind.ts';
import type { ShareInput } from './share-messages.ts';
import type { TopicsView } from './topics-view.ts';
import { Turn } from './turn.ts';

type Effects = readonly CoordinatorEffect<GroupReply>[];

/** The key of the timer that searches for expired offsets. A group's timer has the key `g<groupId>`, so the two never collide. */
const expiryTimer = '';
const timerOf = (groupId: string): string => `g${groupId}`;

/** Used by a coordinator without a limit. */
const unlimited = (): GroupMemory => ({ bytesMax: Infinity, usedBytes: 0 });

/** A coordinator without records. `newId` creates the random part of member ids. */
export class GroupCoordinator implements CoordinatorMachine<GroupInput, GroupReply> {
  readonly #groups: GroupTable;
  readonly #offsetKeys = new OffsetKeys();
  readonly #transactions = new OpenTransactions();
  readonly #settings: GroupSettings;
  readonly #newId: () => string;
  readonly #topics: TopicsView;
  /** The groups that the current search for expired offsets has not examined. */
  #unexamined: IterableIterator<Group> | undefined;

  constructor(settings: GroupSettings, newId: () => string, topics: TopicsView, memory: GroupMemory = unlimited()) {
    this.#groups = new GroupTable(memory);
    this.#settings = settings;
    this.#newId = newId;
    this.#topics = topics;
  }

  /** The number of groups, for metrics. */
  get size(): number {
    return this.#groups.size;
  }

  replay(record: CoordinatorRecord): boolean {
    const read = readGroupRecord(record, this.#offsetKeys);
    if (read === undefined) return false;
    replayRecord(this.#groups, read, record.producer?.producerId);
    if (record.producer !== undefined) this.#transactions.note(record.producer.producerId, read.groupId);
    return true;
  }

  transactionEnded(end: TransactionEnd): void {
    this.#transactions.end(this.#groups, end);
  }

  started(now: Moment): Effects {
    const turn = this.#turn(now);
    for (const group of this.#groups.values()) {
      resumeGroup(turn, group);
      this.#groups.measure(group.id);
      this.#setTimer(turn, group);
    }
    turn.effects.push({ kind: 'timer', key: expiryTimer, atMs: turn.after(this.#settings.offsetsCheckMs) });
    return turn.effects;
  }

  closed(): void {
    this.#groups.clear();
  }

  handle(input: GroupInput, now: Moment): Effects {
    const turn = this.#turn(now);
    this.#handle(turn, input);
    if ('request' in input) this.#groups.measure(input.request.groupId);
    else if ('groupId' in input) this.#groups.measure(input.groupId);
    return turn.effects;
  }

  #handle(turn: Turn, input: GroupInput): void {
    switch (input.kind) {
      case 'list':
        turn.reply(
          'list',
          input.to,
          [...this.#groups.values()].map(({ membership, offsets }) => ({
            ...kindOf(membership).list(membership),
            lastCommitMs: offsets.lastCommitMs,
          })),
        );
        break;
      case 'topicsDeleted':
        for (const group of this.#groups.values()) {
          forgetTopics(turn, group, input.topics);
          this.#groups.measure(group.id);
        }
        break;
      case 'topicsChanged':
        for (const { membership } of this.#groups.values()) kindOf(membership).topicsChanged?.(membership);
        break;
      case 'join':
        this.#join(turn, input);
        break;
      case 'consumerHeartbeat':
        this.#consumerHeartbeat(turn, input);
        break;
      case 'commitOffsets':
        this.#commit(turn, input);
        break;
      case 'listShares': {
        const shares = [...this.#groups.values()].flatMap(({ membership }) =>
          membership.type === 'share' ? [describeShare(membership, turn.topics)] : [],
        );
        turn.replyCommitted('listShares', input.to, shares);
        break;
      }
      case 'shareHeartbeat':
      case 'loadShare':
      case 'writeShare':
      case 'setShareOffsets':
      case 'deleteShareOffsets':
      case 'describeShare':
        this.#handleShare(turn, input);
        break;
      default:
        this.#handleOfGroup(turn, input);
    }
  }

  expired(key: string, now: Moment): Effects {
    const turn = this.#turn(now);
    if (key === expiryTimer) {
      this.#expireOffsets(turn);
      return turn.effects;
    }
    const group = this.#groups.get(key.slice(1));
    if (group === undefined) return [];
    const lateMs = now.monotonicMs - group.timerMs;
    if (lateMs >= lateTimerMsMin) extendSessions(turn, group, lateMs);
    group.timerMs = Infinity;
    kindOf(group.membership).expireMembers(turn, group.membership);
    downgradeIfPossible(turn, group);
    this.#groups.measure(group.id);
    this.#setTimer(turn, group);
    return turn.effects;
  }

  /** Clients without membership create their group with the first commit. */
  #commit(turn: Turn, input: CommitOffsetsInput): void {
    const { groupId, to, offsets, generation } = input;
    const known = this.#groups.get(groupId);
    if (known === undefined && generation >= 0) {
      const codes = offsets.map(() => ErrorCode.GROUP_ID_NOT_FOUND);
      turn.reply('commitOffsets', to, codes);
      return;
    }
    if (known === undefined && this.#groups.isFull) {
      const codes = offsets.map(() => ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
      turn.reply('commitOffsets', to, codes);
      return;
    }
    const group = known ?? newGroup(groupId, turn.now.wallMs);
    commitOffsets(turn, group, input, this.#groups.isFull);
    if (input.producer !== undefined) this.#transactions.note(input.producer.producerId, groupId);
    if (known === undefined && group.offsets.size > 0) this.#groups.set(groupId, group);
  }

  #join(turn: Turn, input: JoinInput): void {
    const { groupId, memberId, sessionTimeoutMs } = input.request;
    if (!isJoinable(groupId)) {
      turn.refuseJoin(input.to, ErrorCode.INVALID_GROUP_ID, memberId);
      return;
    }
    const { sessionTimeoutMsMin, sessionTimeoutMsMax } = this.#settings;
    if (sessionTimeoutMs < sessionTimeoutMsMin || sessionTimeoutMs > sessionTimeoutMsMax) {
      turn.refuseJoin(input.to, ErrorCode.INVALID_SESSION_TIMEOUT, memberId);
      return;
    }
    const known = this.#groups.get(groupId);
    if (known?.membership.type === 'share') {
      turn.refuseJoin(input.to, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, memberId);
      return;
    }
    if (known?.membership.type === 'consumer' && known.membership.size > 0) {
      joinAsClassic(turn, known.membership, input);
      // The client may have replaced the last member of the consumer protocol.
      downgradeIfPossible(turn, known);
      this.#setTimer(turn, known);
      return;
    }
    if (known === undefined && memberId !== '') {
      turn.refuseJoin(input.to, ErrorCode.UNKNOWN_MEMBER_ID, memberId);
      return;
    }
    if (known === undefined && this.#groups.isFull) {
      turn.refuseJoin(input.to, ErrorCode.GROUP_MAX_SIZE_REACHED);
      return;
    }
    const group = known ?? this.#groups.createUnstored(groupId, turn.now.wallMs);
    join(turn, useClassicProtocol(turn, group), input);
    this.#setTimer(turn, group);
  }

  #consumerHeartbeat(turn: Turn, input: ConsumerHeartbeatInput): void {
    const { groupId, memberEpoch } = input.request;
    const known = this.#groups.get(groupId);
    const refusal =
      invalidHeartbeat(input.request) ??
      reasonAgainstProtocol(turn, known, memberEpoch === 0) ??
      (known === undefined && this.#groups.isFull ? noMemory : undefined);
    if (refusal !== undefined) {
      turn.refuseConsumerHeartbeat(input.to, refusal);
      return;
    }
    const group = known ?? newGroup(groupId, turn.now.wallMs);
    const { length } = turn.effects;
    if (group.membership.type === 'classic') group.membership = upgrade(turn, group.membership, input);
    else if (group.membership.type === 'consumer') consumerHeartbeat(turn, group.membership, input);
    if (isUnstored(group)) return;
    if (known === undefined) this.#groups.set(groupId, group);
    if (memberEpoch < 0) downgradeIfPossible(turn, group);
    // A heartbeat without records only extends a session. The timer remains valid, unless a config has shortened sessions.
    const isShorter = turn.after(turn.timesOf(groupId).consumerSessionTimeoutMs) < group.timerMs;
    if (turn.effects.length > length + 1 || isShorter) this.#setTimer(turn, group);
  }

  #handleShare(turn: Turn, input: ShareInput): void {
    const known = this.#groups.get(input.groupId);
    const before = known?.membership.type === 'share' ? known.membership : undefined;
    const obstacle = known !== undefined ? 'otherKind' : this.#groups.isFull ? 'noMemory' : undefined;
    const membership = handleShare(turn, before, input, obstacle);
    if (membership === undefined) return;
    const group = known ?? { ...newGroup(input.groupId, turn.now.wallMs), membership };
    if (known === undefined) this.#groups.set(group.id, group);
    if (input.kind === 'shareHeartbeat') this.#setTimer(turn, group);
  }

  #handleOfGroup(
    turn: Turn,
    input: Exclude<
      GroupInput,
      | ShareInput
      | {
          kind:
            | 'list'
            | 'listShares'
            | 'topicsDeleted'
            | 'topicsChanged'
            | 'join'
            | 'consumerHeartbeat'
            | 'commitOffsets';
        }
    >,
  ) {
    const groupId = 'request' in input ? input.request.groupId : input.groupId;
    const group = this.#groups.get(groupId);
    // An unknown group responds to its clients like one without members.
    const membership = group?.membership ?? new ClassicGroup(groupId, turn.now.wallMs);
    const kind = kindOf(membership);
    switch (input.kind) {
      case 'fetchOffsets':
        fetchOffsets(turn, group, input);
        return;
      case 'deleteOffsets':
        deleteOffsets(turn, group, input);
        break;
      case 'mirrorOffsets':
        mirrorOffsets(turn, this.#groups, input);
        break;
      case 'restorePositions':
        restorePositions(turn, this.#groups, input);
        break;
      case 'describe':
        turn.reply('describe', input.to, group && kind.describe?.(membership));
        return;
      case 'checkMember':
        turn.reply('checkMember', input.to, kind.checkEpoch?.(membership, input) ?? ErrorCode.NONE);
        return;
      case 'describeConsumers':
        turn.reply(
          'describeConsumers',
          input.to,
          membership.type === 'consumer' ? describeConsumers(membership, turn.topics) : undefined,
        );
        return;
      case 'delete':
        this.#delete(turn, group, input.to);
        return;
      case 'heartbeat':
        if (kind.heartbeat(turn, membership, input)) break;
        return;
      case 'sync':
        kind.sync(turn, membership, input);
        break;
      case 'leave':
        kind.leave(turn, membership, input);
        if (group !== undefined) downgradeIfPossible(turn, group);
    }
    if (group !== undefined) this.#setTimer(turn, group);
  }

  #delete(turn: Turn, group: Group | undefined, to: JoinInput['to']): void {
    if (group === undefined) {
      turn.reply('delete', to, ErrorCode.GROUP_ID_NOT_FOUND);
    } else if (group.membership.size > 0) {
      turn.reply('delete', to, ErrorCode.NON_EMPTY_GROUP);
    } else {
      turn.append(groupDeletion(group));
      this.#groups.delete(group.id);
      turn.replyCommitted('delete', to, ErrorCode.NONE);
    }
  }

  /** Examines a bounded number of offsets, and continues in a later turn. */
  #expireOffsets(turn: Turn): void {
    this.#unexamined ??= this.#groups.values();
    let examined = 0;
    for (let next = this.#unexamined.next(); next.done !== true; next = this.#unexamined.next()) {
      const group = next.value;
      examined += 1 + group.offsets.size;
      const { membership } = group;
      const kind = kindOf(membership);
      const records = expireOffsets(turn, group).concat(kind.expireTopics?.(turn, membership) ?? []);
      this.#groups.measure(group.id);
      if (group.offsets.size === 0 && membership.size === 0 && kind.awaitsMembers?.(membership) !== true) {
        if (kind.isStored(membership)) records.push(...kind.tombstones(membership));
        this.#groups.delete(group.id);
      }
      turn.append(records);
      if (examined < offsetsExaminedPerStepMax) continue;
      turn.effects.push({ kind: 'timer', key: expiryTimer, atMs: turn.now.monotonicMs });
      return;
    }
    this.#unexamined = undefined;
    turn.effects.push({ kind: 'timer', key: expiryTimer, atMs: turn.after(this.#settings.offsetsCheckMs) });
  }

  /** Sets the timer of the group if a deadline is earlier. A timer that is too early finds nothing and is set again. */
  #setTimer(turn: Turn, group: Group): void {
    const atMs = kindOf(group.membership).nextDeadlineMs(group.membership);
    if (atMs >= group.timerMs) return;
    group.timerMs = atMs;
    turn.effects.push({ kind: 'timer', key: timerOf(group.id), atMs });
  }

  #turn(now: Moment): Turn {
    const { mayGrow, mayStorePages } = this.#groups;
    return new Turn(now, {
      settings: this.#settings,
      newId: this.#newId,
      topics: this.#topics,
      mayGrow,
      mayStorePages,
    });
  }
}

function isJoinable(groupId: string): boolean {
  return groupId !== '' && groupId.length <= groupIdCharsMax;
}
