/** Sends a consumer's offset commits to the coordinator, one at a time in the order of `CommitQueue`, and runs the automatic ones. */
import { ErrorCode, messageOf, type Timer } from '@ottla/base';
import {
  type Connection,
  commonTopicOf,
  detach,
  errorOfItem,
  OttlaClientError,
  type TraceContext,
  type Tracing,
} from '@ottla/client-core';
import { offsetsRenewalMs } from '../limits.ts';
import type { GroupSettings } from '../options.ts';
import type { Assignment } from '../ownership/assignment.ts';
import { type Commit, CommitQueue } from '../ownership/commit-queue.ts';
import type { OffsetToCommit } from '../record.ts';
import { type Committer, type CoordinatorCalls, isUnknownTopic } from './coordinator-calls.ts';

export interface CommitsParts {
  readonly connection: Connection;
  readonly assignment: Assignment;
  readonly coordinator: CoordinatorCalls;
  readonly tracing?: Tracing | undefined;
  readonly member: () => { readonly committer: Committer; readonly mayCommit: boolean; readonly isLost: boolean };
  /** A partition may have waited for the commit. */
  readonly changed: () => void;
}

interface Caller {
  /** Undefined for an automatic commit, whose timer has the context of some unrelated work. */
  readonly context: TraceContext | undefined;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** Errors after which the member has another epoch, or joins again. */
const outdated: ReadonlySet<string | undefined> = new Set([
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'FENCED_MEMBER_EPOCH',
]);

export class Commits {
  readonly #parts: CommitsParts;
  readonly #settings: GroupSettings;
  readonly #queue: CommitQueue;
  readonly #callers = new Map<Commit, Caller[]>();
  /** Resolves when all commits so far are over. */
  #allSettled: Promise<unknown> = Promise.resolve();
  #interval: Timer | undefined;
  #earlyCommitTimer: Timer | undefined;
  #renewedAtMs: number;

  constructor(parts: CommitsParts, settings: GroupSettings) {
    this.#parts = parts;
    this.#settings = settings;
    this.#queue = new CommitQueue(parts.assignment);
    this.#renewedAtMs = parts.connection.platform.clock.monotonicMs();
  }

  /** Commits these offsets, or those of all finished records. */
  commit(chosen?: readonly OffsetToCommit[], context?: TraceContext): Promise<void> {
    if (chosen !== undefined && chosen.length > 0 && this.#parts.member().isLost)
      return Promise.reject(this.lossError());
    const commit = this.#queue.add(chosen);
    const callers = this.#callers.getOrInsert(commit, []);
    const committing = new Promise<void>((resolve, reject) => {
      callers.push({ context, resolve, reject });
    });
    this.#allSettled = committing.catch(() => undefined);
    this.#sendNext();
    return committing;
  }

  /**
   * Commits the finished records, with `enableAutoCommit`. A failure is only logged, because the next commit contains the same offsets.
   * Also waits for the commits of the application, so that they are stored before a partition moves. False: a later attempt may succeed.
   */
  async finished(isPeriodic = false): Promise<boolean> {
    try {
      await (this.#settings.enableAutoCommit ? this.commit() : this.#allSettled);
      return true;
    } catch (thrown) {
      const about = { group: this.#settings.groupId, reason: messageOf(thrown) };
      const { platform, interruptionLevel } = this.#parts.connection;
      const isFinal = outcomeOf(thrown) !== 'failed';
      platform.logger[isPeriodic && !isFinal ? interruptionLevel : 'warn']('consumer.commit.failed', about);
      return isFinal;
    }
  }

  /** Commits every `autoCommitIntervalMs` from now on. */
  start(): void {
    if (!this.#settings.enableAutoCommit) return;
    this.#interval?.cancel();
    this.#interval = this.#parts.connection.platform.timers.after(this.#settings.autoCommitIntervalMs, () => {
      this.start();
      this.#inBackground();
    });
  }

  stop(): void {
    this.#interval?.cancel();
    this.#earlyCommitTimer?.cancel();
    this.#earlyCommitTimer = undefined;
  }

  /** Commits before the interval is over. */
  soon(delayMs = 0): void {
    const { connection } = this.#parts;
    if (connection.isClosed) return;
    this.#earlyCommitTimer ??= connection.platform.timers.after(delayMs, () => {
      this.#earlyCommitTimer = undefined;
      this.#inBackground();
    });
  }

  /** The member has lost its partitions. */
  lose(): void {
    this.#queue.lose();
  }

  /** The error of a commit for partitions that this member has lost. */
  lossError(): OttlaClientError {
    const message = 'the member has lost its partitions, and the next one processes the records again';
    return errorOfItem({ code: ErrorCode.UNKNOWN_MEMBER_ID, message }, `commit of group ${this.#settings.groupId}`);
  }

  #inBackground(): void {
    if (this.#parts.member().mayCommit) detach(this.#parts.connection.platform.timers, this.finished(true));
  }

  #sendNext(): void {
    this.#renew();
    const commit = this.#queue.begin();
    if (commit === undefined) return;
    const callers = this.#callers.get(commit) ?? [];
    this.#callers.delete(commit);
    detach(
      this.#parts.connection.platform.timers,
      this.#send(commit, callers.find(({ context }) => context !== undefined)?.context)
        .then(
          () => callers.map(({ resolve }) => resolve()),
          (thrown: unknown) => callers.map(({ reject }) => reject(thrown)),
        )
        .then(() => this.#sendNext()),
    );
  }

  /**
   * Sends one commit. Each attempt leaves out the partitions that the member has lost since. If the application chose the offsets, it
   * rejects when any was left out.
   */
  async #send(commit: Commit, context: TraceContext | undefined): Promise<void> {
    const { connection, assignment, coordinator, member, changed, tracing } = this.#parts;
    let sent = 0;
    const attempt = () => {
      if (commit.isLost) throw this.lossError();
      const offsets = this.#queue.attempt();
      sent = offsets.length;
      return offsets;
    };
    try {
      const offsets = attempt();
      if (offsets.length > 0) {
        const span = tracing?.start('commit', {
          parent: context ?? tracing.root,
          topic: commonTopicOf(offsets),
          attributes: {},
        });
        const stored = coordinator.commit(attempt, () => member().committer, connection.settings.requestTimeoutMs);
        await (span?.endWith(stored) ?? stored);
      }
      this.#queue.end('stored');
    } catch (thrown) {
      this.#queue.end(outcomeOf(thrown));
      if (commit.isChosen || !isUnknownTopic(thrown)) throw thrown;
    } finally {
      if (assignment.owners.some(({ awaitsCommit }) => awaitsCommit)) this.soon(connection.settings.retryBackoffMaxMs);
      changed();
    }
    if (commit.isChosen && sent < commit.entries.length) throw this.lossError();
  }

  /** The offsets of a group expire while it has no members, unless they are committed again. */
  #renew(): void {
    const { connection, assignment } = this.#parts;
    const nowMs = connection.platform.clock.monotonicMs();
    if (nowMs - this.#renewedAtMs < offsetsRenewalMs) return;
    this.#renewedAtMs = nowMs;
    for (const owner of assignment.assigned) if (owner.terms === undefined) owner.renew();
  }
}

function outcomeOf(thrown: unknown): 'unknownTopic' | 'failed' | 'refused' {
  if (isUnknownTopic(thrown)) return 'unknownTopic';
  if (!(thrown instanceof OttlaClientError)) return 'failed';
  const { retriable, kafkaError } = thrown as OttlaClientError;
  return retriable || outdated.has(kafkaError) ? 'failed' : 'refused';
}
