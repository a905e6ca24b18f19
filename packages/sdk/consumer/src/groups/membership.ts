/** A consumer's membership in its group: performs what the state machine in `member-core.ts` decides. */
import { randomUuid } from '@ottla/base';
import { type Connection, detach, type OttlaClientError } from '@ottla/client-core';
import type { JoinRequest, MemberTopic } from '@ottla/rpc';
import type { GroupSettings } from '../options.ts';
import type { Assignment } from '../ownership/assignment.ts';
import type { Committer, CoordinatorCalls } from './coordinator-calls.ts';
import type { Handover } from './handover.ts';
import {
  MemberCore,
  type MemberEffect,
  type MemberInput,
  type MemberPartition,
  type MemberWork,
} from './member-core.ts';
import { MemberStream } from './member-stream.ts';
import { PollWatch } from './poll-watch.ts';

/** The consumer's side. */
export interface MembershipParts {
  readonly connection: Connection;
  readonly coordinator: CoordinatorCalls;
  readonly assignment: Assignment;
  readonly handover: Handover;
  /** Suspends or resumes the delivery of records. */
  readonly suspend: (isSuspended: boolean) => void;
  /** A waiting `poll` must check again. */
  readonly changed: () => void;
}

export class Membership {
  readonly memberId: string;
  readonly #parts: MembershipParts;
  readonly #settings: GroupSettings;
  readonly #core = new MemberCore();
  readonly #stream: MemberStream;
  readonly #watch: PollWatch;
  /** Why the coordinator does not accept this member. */
  #refusal: OttlaClientError | undefined;
  #leaving: Promise<void> = Promise.resolve();
  /** Set while a call of `leave` waits for the release of the partitions. */
  #released: PromiseWithResolvers<void> | undefined;

  constructor(parts: MembershipParts, settings: GroupSettings) {
    this.#parts = parts;
    this.#settings = settings;
    const { platform } = parts.connection;
    this.memberId = randomUuid(platform.randomness);
    this.#stream = new MemberStream(parts.connection, parts.coordinator, settings.sessionTimeoutMs, {
      request: () => this.#request(),
      responded: ({ memberEpoch, assignment, partitions }) =>
        this.#step({
          kind: 'responded',
          epoch: memberEpoch,
          assignment,
          partitions: partitions.flatMap(memberPartitionsOf),
        }),
      disconnected: () => this.#step({ kind: 'disconnected' }),
      overdue: (isOverdue) => {
        if (isOverdue)
          platform.logger[parts.connection.interruptionLevel]('consumer.group.unreachable', {
            group: settings.groupId,
            reason:
              'the coordinator does not respond, and may have moved the partitions; no more records start until it responds',
          });
        parts.suspend(isOverdue);
      },
      fenced: (reason) => {
        platform.logger[parts.connection.interruptionLevel]('consumer.group.fenced', {
          group: settings.groupId,
          reason,
        });
        this.#step({ kind: 'fenced' });
      },
      refused: (error) => {
        this.#refusal = error;
        this.#step({ kind: 'refused' });
        parts.changed();
      },
    });
    const about = { group: settings.groupId, maxPollIntervalMs: settings.maxPollIntervalMs };
    this.#watch = new PollWatch(platform, settings.maxPollIntervalMs, {
      isBusy: () => parts.assignment.owners.some(({ isBusy }) => isBusy),
      slow: (forMs) => platform.logger.warn('consumer.handler.slow', { ...about, forMs: Math.round(forMs) }),
      stalled: (forMs) => {
        platform.logger.error('consumer.handler.stalled', { ...about, forMs: Math.round(forMs) });
        this.#step({ kind: 'stalled' });
      },
    });
  }

  /** False while the partitions may belong to others. */
  get mayCommit(): boolean {
    return this.#core.isMember || this.#core.isOutside;
  }

  /** Whether the coordinator has accepted the member, and it is neither stalled nor leaving. */
  get isAccepted(): boolean {
    return this.#core.mayTake;
  }

  /** Whether the member has lost its partitions, and the listener is not done. */
  get isLost(): boolean {
    return this.#core.isLost;
  }

  /** The member that commits offsets. */
  get committer(): Committer {
    const { epoch } = this.#core.request;
    const isOutside = this.#core.isOutside;
    return {
      memberId: isOutside ? '' : this.memberId,
      memberEpoch: isOutside ? -1 : epoch,
      instanceId: isOutside ? '' : this.#settings.groupInstanceId,
    };
  }

  subscribe(): void {
    this.#refusal = undefined;
    this.#watch.start();
    this.#step({ kind: 'subscribe' });
    // A call of `leave` before this one does not wait any more.
    this.#resolveLeaving();
  }

  /** Finishes the current records, commits and leaves. Resolves when the coordinator has confirmed it. */
  async leave(): Promise<void> {
    this.#watch.stop();
    this.#step({ kind: 'leave' });
    if (!this.#core.isOutside) await (this.#released ??= Promise.withResolvers()).promise;
    await this.#leaving;
  }

  close(): void {
    this.#watch.stop();
    this.#stream.close();
  }

  /** The application starts or stops waiting for records. */
  waits(isWaiting: boolean): void {
    this.#watch.waits(isWaiting);
    if (isWaiting) this.#resume();
  }

  /** Acts at once on a session that has timed out. After a pause of the process, buffered records may belong to another member. */
  expire(): void {
    this.#stream.check();
  }

  /** Like `expire`, and also throws the error with which the coordinator has refused this member. */
  check(): void {
    this.expire();
    if (this.#refusal !== undefined) throw this.#refusal;
  }

  /** The application has finished some records. */
  active(): void {
    this.#watch.active();
    this.#resume();
  }

  #resume(): void {
    if (!this.#core.isStalled) return;
    this.#watch.start();
    this.#step({ kind: 'resumed' });
  }

  #step(input: MemberInput): void {
    for (const effect of this.#core.step(input)) this.#perform(effect);
    if (this.#core.isOutside) this.#resolveLeaving();
  }

  #resolveLeaving(): void {
    this.#released?.resolve();
    this.#released = undefined;
  }

  #perform(effect: MemberEffect): void {
    if (effect.kind === 'send') {
      this.#stream.send();
    } else if (effect.kind === 'sendLeave') {
      // As in KIP-848, epoch -1 leaves the group, and -2 means that a static member will return.
      const memberEpoch = this.#settings.groupInstanceId === '' ? -1 : -2;
      this.#leaving = this.#stream.leave({ ...this.#request(), memberEpoch, partitions: [] });
    } else if (effect.kind === 'stop') {
      this.#parts.handover.stop();
    } else {
      detach(this.#parts.connection.platform.timers, this.#work(effect));
    }
  }

  async #work({ kind, partitions }: MemberWork): Promise<void> {
    const { handover, assignment, connection } = this.#parts;
    const isMember = (): boolean => this.#core.mayTake && !connection.isClosed;
    // The application may have assigned a partition itself, after `unsubscribe`.
    const owners = () =>
      partitions
        .flatMap((topicPartition) => assignment.find(topicPartition) ?? [])
        .filter(({ terms }) => terms !== undefined);
    try {
      if (kind === 'take') await handover.take(partitions, isMember);
      else if (kind === 'release') await handover.release(owners(), isMember);
      else await handover.lose();
    } catch (thrown) {
      handover.report(thrown);
    }
    this.#step({ kind: 'done' });
  }

  #request(): Omit<JoinRequest, 'correlationId'> {
    const { groupId, groupInstanceId, sessionTimeoutMs, reconnectTimeoutMs, maxPollIntervalMs } = this.#settings;
    const { topics, pattern } = this.#parts.handover.subscription;
    const { epoch, assignment, partitions } = this.#core.request;
    return {
      ...{ groupId, sessionTimeoutMs, reconnectTimeoutMs, topics, assignment },
      memberId: this.memberId,
      memberEpoch: epoch,
      instanceId: groupInstanceId,
      rack: '',
      rebalanceTimeoutMs: maxPollIntervalMs,
      topicPattern: pattern,
      assignor: this.#settings.assignor,
      partitions: topicsOf(partitions),
    };
  }
}

function memberPartitionsOf({ topic, topicId, partitions, addedFrom = Infinity }: MemberTopic): MemberPartition[] {
  return partitions.map((partition) => ({ topic, topicId, partition, isAdded: partition >= addedFrom }));
}

function topicsOf(partitions: readonly MemberPartition[]): MemberTopic[] {
  const topics = new Map<string, { topic: string; topicId: string; partitions: number[] }>();
  for (const { topic, topicId, partition } of partitions) {
    const known = topics.getOrInsert(topicId, { topic, topicId, partitions: [] });
    known.partitions.push(partition);
  }
  return [...topics.values()];
}
