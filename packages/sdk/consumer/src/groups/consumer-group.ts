/** The part of a consumer that belongs to its group: membership, positions and commits. */
import { detach, within } from '@ottla/client-core';
import { closeGraceMs, leaveTimeoutMsMax } from '../limits.ts';
import type { GroupSettings } from '../options.ts';
import type { Ownership } from '../ownership/ownership.ts';
import { Commits, type CommitsParts } from './commits.ts';
import { CoordinatorCalls } from './coordinator-calls.ts';
import { Handover, type HandoverParts } from './handover.ts';
import { Membership } from './membership.ts';
import type { Subscription } from './subscription.ts';

/** The identity of a member, for transactional producers and for logs. */
export interface GroupMetadata {
  readonly groupId: string;
  /** The member's epoch, or -1 if it is not in the group. */
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | undefined;
}

export type ConsumerGroupParts = Omit<HandoverParts, 'coordinator' | 'commits'> & Pick<CommitsParts, 'tracing'>;

export class ConsumerGroup {
  readonly membership: Membership;
  readonly coordinator: CoordinatorCalls;
  readonly commits: Commits;
  readonly handover: Handover;
  readonly #parts: ConsumerGroupParts;
  readonly #settings: GroupSettings;
  #isSubscribed = false;
  #isWanted: (topic: string) => boolean = () => false;
  #isSuspended = false;
  #leaving: Promise<void> = Promise.resolve();

  constructor(parts: ConsumerGroupParts, settings: GroupSettings) {
    this.#parts = parts;
    this.#settings = settings;
    const coordinator = new CoordinatorCalls(parts.connection, settings.groupId);
    this.coordinator = coordinator;
    this.commits = new Commits({ ...parts, coordinator, member: () => this.membership }, settings);
    this.handover = new Handover({ ...parts, coordinator, commits: this.commits }, settings);
    const suspend = (isSuspended: boolean): void => {
      this.#isSuspended = isSuspended;
      this.#setTopicFilter(this.#isWanted);
      parts.changed();
    };
    this.membership = new Membership({ ...parts, coordinator, handover: this.handover, suspend }, settings);
  }

  get isSubscribed(): boolean {
    return this.#isSubscribed;
  }

  /** Whether the member is in the group, and in contact with its coordinator. */
  get isActive(): boolean {
    return this.membership.isAccepted && !this.#isSuspended;
  }

  get metadata(): GroupMetadata {
    const { groupId, groupInstanceId } = this.#settings;
    const { memberId, memberEpoch } = this.membership.committer;
    return {
      ...{ groupId, memberId, generationId: memberEpoch },
      groupInstanceId: groupInstanceId === '' ? undefined : groupInstanceId,
    };
  }

  subscribe(subscription: Subscription): void {
    const { assignment, changed } = this.#parts;
    this.#isSubscribed = true;
    // A member must not commit partitions that the application had assigned itself. They may belong to other members.
    assignment.end(assignment.owners.filter(({ terms }) => terms === undefined));
    this.#setTopicFilter(subscription.matches);
    this.commits.start();
    this.handover.subscribe(subscription);
    this.membership.subscribe();
    changed();
  }

  /** The application has assigned partitions itself, and has given up others. */
  assigned(added: readonly Ownership[], released: readonly Ownership[]): void {
    if (added.length > 0) this.commits.start();
    if (released.length > 0) detach(this.#parts.connection.platform.timers, this.handover.release(released));
    detach(
      this.#parts.connection.platform.timers,
      this.handover.restore(added).then(() => {
        // Commit the start now. Otherwise the next consumer would look up a later end of the log, and skip records.
        if (added.length > 0 && this.#parts.settings.autoOffsetReset === 'latest') this.commits.soon();
      }),
    );
  }

  /** Finishes the current records, commits and leaves. */
  unsubscribe(timeoutMs?: number): Promise<void> {
    if (!this.#isSubscribed) return this.#leaving;
    this.#isSubscribed = false;
    this.#setTopicFilter(() => false);
    this.commits.stop();
    this.#leaving = this.#releaseWithTimeout(this.#parts.assignment.owners, this.membership.leave(), timeoutMs);
    return this.#leaving;
  }

  /** Like `unsubscribe`, but also releases the partitions that the application has assigned itself. */
  async close(timeoutMs?: number): Promise<void> {
    const own = this.#parts.assignment.owners.filter(({ terms }) => terms === undefined);
    this.commits.stop();
    const left = Promise.all([
      this.#isSubscribed || this.#releaseWithTimeout(own, this.handover.release(own), timeoutMs),
      this.unsubscribe(timeoutMs),
    ]);
    const { timers } = this.#parts.connection.platform;
    await within<unknown>(timers, (timeoutMs ?? Infinity) + closeGraceMs, left, () => undefined);
    this.commits.stop();
    this.membership.close();
  }

  #setTopicFilter(isWanted: (topic: string) => boolean): void {
    this.#isWanted = isWanted;
    this.#parts.assignment.want(this.#isSuspended ? () => false : isWanted);
  }

  /** Handlers that take longer than the timeout, or than a request, are given up, so the next member processes their records again. */
  async #releaseWithTimeout(
    owners: readonly Ownership[],
    releasing: Promise<void>,
    timeoutMs: number | undefined,
  ): Promise<void> {
    const { connection, assignment, changed } = this.#parts;
    const { timers } = connection.platform;
    const handlersMs = timeoutMs ?? connection.settings.requestTimeoutMs;
    const handlers = timers.after(handlersMs, () => {
      const busy = owners.filter(({ isBusy }) => isBusy);
      if (busy.length > 0)
        connection.platform.logger.warn('consumer.handler.abandoned', {
          partitions: busy.map(({ topic, partition }) => `${topic}-${partition}`).join(', '),
          advice: `a handler has not ended within ${handlersMs} ms, so the group gets its records again; give close a longer timeout, and do not await close or unsubscribe in a handler`,
        });
      for (const owner of owners) owner.isAbandoned = true;
      changed();
    });
    await new Promise<void>((resolve, reject) => {
      const limit = timers.after(handlersMs + (timeoutMs === undefined ? leaveTimeoutMsMax : closeGraceMs), () => {
        assignment.end(owners);
        changed();
        resolve();
      });
      releasing.finally(() => limit.cancel()).then(resolve, reject);
    });
    handlers.cancel();
  }
}
