/** Takes, releases and loses partitions: waits for the coordinator, the handlers and the rebalance listener. */
import { messageOf } from '@ottla/base';
import { asClientError, type Connection, detach, type OttlaClientError, wait, warnOnce } from '@ottla/client-core';
import type { Conditions } from '../conditions.ts';
import type { OffsetFinder } from '../fetching/offset-finder.ts';
import type { ConsumerSettings, GroupSettings } from '../options.ts';
import { type Assignment, identity } from '../ownership/assignment.ts';
import type { Ownership } from '../ownership/ownership.ts';
import type { Commits } from './commits.ts';
import type { CoordinatorCalls } from './coordinator-calls.ts';
import type { MemberPartition } from './member-core.ts';
import { restorePositions } from './start-positions.ts';
import { type KnownTopics, knownTopics, type Subscription, warnOfMissingTopics } from './subscription.ts';

export interface HandoverParts {
  readonly connection: Connection;
  readonly coordinator: CoordinatorCalls;
  readonly assignment: Assignment;
  readonly offsets: OffsetFinder;
  readonly commits: Commits;
  readonly conditions: Conditions;
  readonly settings: ConsumerSettings;
  /** Partitions can be read, or cannot any more. */
  readonly changed: () => void;
  /** `poll` must throw this error. */
  readonly failed: (error: OttlaClientError) => void;
}

export class Handover {
  readonly #parts: HandoverParts;
  readonly #settings: GroupSettings;
  #subscription: Subscription = { topics: [], pattern: '', matches: () => false, listener: {} };
  /** The topics at the time of `subscribe`. */
  #topics: Promise<KnownTopics> = Promise.resolve(new Map());
  /** Lost partitions whose listener was not called yet. */
  #stopped: readonly Ownership[] = [];

  constructor(parts: HandoverParts, settings: GroupSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  get subscription(): Subscription {
    return this.#subscription;
  }

  subscribe(subscription: Subscription): void {
    this.#subscription = subscription;
    this.#topics = this.#findTopics();
  }

  /** Begins to read partitions of the group, after the listener is done. `isWanted`: the member is neither fenced nor about to leave. */
  async take(partitions: readonly MemberPartition[], isWanted: () => boolean): Promise<void> {
    const { assignment, settings, changed } = this.#parts;
    const commitsStart = this.#settings.enableAutoCommit && settings.autoOffsetReset === 'latest';
    const topicPartitions = new Map(
      partitions.map((topicPartition) => [
        assignment.open(topicPartition, { topicId: topicPartition.topicId, commitsStart }),
        topicPartition,
      ]),
    );
    const owners = [...topicPartitions.keys()];
    await this.#restore(owners, isWanted, async () => {
      // A failed request is repeated. A successful one is not, because partitions may have been added since.
      this.#topics = this.#topics.catch(() => this.#findTopics());
      const topics = await this.#topics;
      return (owner) => isNew(topicPartitions.get(owner), topics);
    });
    if (owners.some(({ uncommitted }) => uncommitted !== undefined)) await this.#commit(owners, isWanted);
    const held = owners.filter(({ phase }) => phase === 'held');
    if (!isWanted() || held.length === 0) return;
    for (const owner of held) owner.announce();
    try {
      await this.#subscription.listener.assigned?.(held.map(identity));
      this.#warnOfUnstoredStart(held.filter((owner) => topicPartitions.get(owner)?.isAdded === false));
    } finally {
      // The partitions are also read if the listener fails.
      for (const owner of held) owner.read();
      changed();
    }
  }

  /**
   * Sets partitions to their committed offsets. A partition is not read until its offset is fetched, because records could be
   * skipped. A seek by the application ends that wait.
   */
  restore(owners: readonly Ownership[]): Promise<void> {
    const isWanted = (): boolean => !this.#parts.connection.isClosed;
    return this.#restore(owners, isWanted, () => Promise.resolve(() => false));
  }

  /** Waits for the running records, commits and calls the listener. `isMember`: the member stays in the group. */
  async release(owners: readonly Ownership[], isMember: () => boolean = () => false): Promise<void> {
    const { assignment, conditions, changed } = this.#parts;
    for (const owner of owners) owner.release();
    changed();
    let isNoticed = false;
    try {
      await conditions.until(() => owners.every(({ isDrained }) => isDrained));
      await this.#commit(owners, isMember);
      const known = owners.filter(({ terms, isAnnounced }) => terms !== undefined && isAnnounced);
      const { revoked, lost = revoked } = this.#subscription.listener;
      if (known.length > 0) await (known.some(({ isOwned }) => isOwned) ? revoked : lost)?.(known.map(identity));
      isNoticed = revoked !== undefined && !owners.some(({ isAbandoned }) => isAbandoned);
    } finally {
      assignment.end(owners, isNoticed);
      changed();
    }
  }

  /** Ends all ownerships of the group at once. Other members may already read the partitions. */
  stop(): void {
    const { assignment, commits, changed } = this.#parts;
    this.#stopped = [...this.#stopped, ...assignment.assigned.filter(({ terms }) => terms !== undefined)];
    assignment.end(assignment.owners.filter(({ terms }) => terms !== undefined));
    commits.lose();
    changed();
  }

  /** Calls the listener for the partitions that `stop` has ended. */
  async lose(): Promise<void> {
    const topicPartitions = this.#stopped.map(identity);
    this.#stopped = [];
    const { revoked, lost = revoked } = this.#subscription.listener;
    if (topicPartitions.length > 0) await lost?.(topicPartitions);
  }

  /** A listener has failed. */
  report(thrown: unknown): void {
    const { groupId: group } = this.#settings;
    this.#parts.connection.platform.logger.error('consumer.rebalance.failed', { group, reason: messageOf(thrown) });
    this.#parts.failed(asClientError(thrown, `the rebalance of group ${group}`));
  }

  async #restore(
    owners: readonly Ownership[],
    isWanted: () => boolean,
    findNew: () => Promise<(owner: Ownership) => boolean>,
  ): Promise<void> {
    const { connection, changed, failed } = this.#parts;
    const waiting = (): Ownership[] => (isWanted() ? owners.filter(({ phase }) => phase === 'restoring') : []);
    while (waiting().length > 0) {
      try {
        const isNewOne = await findNew();
        await restorePositions(this.#parts, waiting(), isNewOne);
        changed();
      } catch (thrown) {
        if (waiting().length === 0) return;
        const error = asClientError(thrown, `the committed offsets of group ${this.#settings.groupId}`);
        connection.platform.logger.warn('consumer.positions.failed', { reason: error.message });
        if (!error.retriable) failed(error);
        await wait(connection.platform.timers, connection.settings.retryBackoffMaxMs);
      }
    }
  }

  /** Commits the finished records. Retries while a start at `latest` is uncommitted, because the next member would find a later end. */
  async #commit(owners: readonly Ownership[], isMember: () => boolean): Promise<void> {
    const { connection, commits } = this.#parts;
    while (!(await commits.finished()) && isMember() && owners.some(({ awaitsCommit }) => awaitsCommit))
      await wait(connection.platform.timers, connection.settings.retryBackoffMaxMs);
  }

  /** With manual commits, a start at `latest` is not stored automatically. Warns that a restart would then skip records. */
  #warnOfUnstoredStart(owners: readonly Ownership[]): void {
    const { connection, settings } = this.#parts;
    if (this.#settings.enableAutoCommit || settings.autoOffsetReset !== 'latest') return;
    const owner = owners.find(({ startsByPolicy }) => startsByPolicy);
    if (owner === undefined) return;
    warnOnce(connection.platform.logger, 'consumer.start.uncommitted', this.#settings.groupId, () => ({
      reason: `group ${this.#settings.groupId} has no offset for ${owner.topic}-${owner.partition}, so until the first commit, a restart or a rebalance skips to the end of the log`,
      advice: "await commit() in the listener assigned, or set autoOffsetReset: 'earliest'",
    }));
  }

  #findTopics(): Promise<KnownTopics> {
    const { connection } = this.#parts;
    const subscription = this.#subscription;
    const finding = knownTopics(connection, subscription);
    detach(
      this.#parts.connection.platform.timers,
      finding.then(
        (known) => warnOfMissingTopics(connection.platform.logger, this.#settings.groupId, subscription, known),
        // A failure is handled when the first partitions are assigned.
        () => undefined,
      ),
    );
    return finding;
  }
}

/** Whether the partition did not exist when the group, or this member, began to read the topic. */
function isNew(topicPartition: MemberPartition | undefined, topics: KnownTopics): boolean {
  if (topicPartition === undefined) return false;
  const known = topics.get(topicPartition.topic);
  return (
    topicPartition.isAdded || known?.topicId !== topicPartition.topicId || topicPartition.partition >= known.partitions
  );
}
