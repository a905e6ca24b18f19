/**
 * The commits of a consumer, without I/O. One is in flight at a time, so a retry never puts an older offset over a newer one. Each offset
 * belongs to an ownership, and is not sent after that has ended: it would replace the offset of the next member.
 */
import type { OffsetToCommit } from '../record.ts';
import type { Assignment } from './assignment.ts';
import type { Ownership } from './ownership.ts';

interface Entry {
  readonly position: OffsetToCommit;
  /** Undefined if the application commits a partition that is not assigned. */
  readonly owner: Ownership | undefined;
}

export interface Commit {
  /** The application has chosen the offsets. Otherwise they are those of the records that are finished when the commit begins. */
  readonly isChosen: boolean;
  entries: readonly Entry[];
  /** The member has lost its partitions. The coordinator would accept the offsets as soon as it has joined again. */
  isLost: boolean;
}

/** An offset for the coordinator. With the id, an offset of a deleted topic is refused. */
export interface SentOffset extends OffsetToCommit {
  readonly topicId: string | undefined;
}

export class CommitQueue {
  readonly #assignment: Assignment;
  readonly #waiting: Commit[] = [];
  #inFlight: Commit | undefined;

  constructor(assignment: Assignment) {
    this.#assignment = assignment;
  }

  /** Successive commits of the finished records are one, so the queue does not grow while the coordinator is away. */
  add(chosen?: readonly OffsetToCommit[]): Commit {
    const last = this.#waiting.at(-1);
    if (chosen === undefined && last !== undefined && !last.isChosen && !last.isLost) return last;
    const entries = (chosen ?? []).map((position) => ({ position, owner: this.#assignment.ofCommit(position) }));
    const commit = { isChosen: chosen !== undefined, entries, isLost: false };
    this.#waiting.push(commit);
    return commit;
  }

  /** The next commit; undefined if there is none, or one is in flight. */
  begin(): Commit | undefined {
    const commit = this.#inFlight === undefined ? this.#waiting.shift() : undefined;
    if (commit === undefined) return undefined;
    this.#inFlight = commit;
    if (!commit.isChosen)
      commit.entries = this.#assignment.owners.flatMap((owner) => {
        const position = owner.uncommitted;
        return position === undefined ? [] : [{ position, owner }];
      });
    return commit;
  }

  /** The offsets for the next attempt of the commit in flight. */
  attempt(): SentOffset[] {
    return this.#owned().map(({ position, owner }) => ({ ...position, topicId: owner?.terms?.topicId }));
  }

  /**
   * The commit in flight is over. `unknownTopic`: the offsets of the existing topics are stored, and those of a deleted one have no
   * meaning. `refused`: another attempt does not help.
   */
  end(outcome: 'stored' | 'unknownTopic' | 'failed' | 'refused'): void {
    const isChosen = this.#inFlight?.isChosen === true;
    for (const { position, owner } of this.#owned()) {
      // The coordinator may not know a new topic yet, so a starting position stays uncommitted and is sent again.
      const isSettled = outcome === 'unknownTopic' && !isChosen && owner?.awaitsCommit === false;
      if (outcome === 'stored' || isSettled) owner?.committed(position.offset, isChosen);
      else if (outcome === 'refused' && !isChosen) owner?.commitRefused();
    }
    this.#inFlight = undefined;
  }

  /** The member has lost its partitions. */
  lose(): void {
    for (const commit of [this.#inFlight, ...this.#waiting]) if (commit !== undefined) commit.isLost = true;
  }

  #owned(): readonly Entry[] {
    const commit = this.#inFlight;
    return commit === undefined || commit.isLost ? [] : commit.entries.filter(({ owner }) => owner?.isOwned !== false);
  }
}
