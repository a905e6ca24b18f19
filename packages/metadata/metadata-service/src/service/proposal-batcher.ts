/**
 * Combines the records of several commands into one log entry, because each entry costs time on every node. The commands
 * of an entry are committed together, or none of them is.
 *
 * An entry contains the commands that are planned before the next microtask, for example all commands of one message. It
 * ends earlier if it reaches `entryBytesWanted`.
 */
import { joinEncodedRecords, type ReplayedStep } from '@ottla/metadata-core';
import type { ProposalResult, ReplicatedLog } from '../log/replicated-log.ts';
import type { CommittedState } from './committed-state.ts';

interface Batch {
  readonly parts: Uint8Array[];
  readonly steps: ReplayedStep[];
  bytes: number;
  /** Called if the entry is not committed, before another command can be planned on it. */
  readonly onFailed: () => void;
  readonly ended: Promise<ProposalResult>;
  readonly end: (result: ProposalResult) => void;
}

export class ProposalBatcher {
  readonly #log: Pick<ReplicatedLog, 'propose'>;
  readonly #committed: CommittedState;
  readonly #bytesWanted: number;
  #open: Batch | undefined;

  constructor(log: Pick<ReplicatedLog, 'propose'>, committed: CommittedState, bytesWanted: number) {
    this.#bytesWanted = bytesWanted;
    this.#log = log;
    this.#committed = committed;
  }

  /**
   * Proposes the records of one command, after those of earlier commands. `step` is the result of their replay. Never
   * rejects. `onFailed` is called if the records are refused or their outcome is unknown. This happens in the turn in which
   * the log accepts proposals again, so that no command that was planned on these records reaches the log.
   */
  propose(bytes: Uint8Array, step: ReplayedStep, onFailed: () => void): Promise<ProposalResult> {
    if (this.#open !== undefined && this.#open.bytes + bytes.byteLength > this.#bytesWanted) this.flush();
    const batch = (this.#open ??= this.#begin(onFailed));
    batch.parts.push(bytes);
    batch.steps.push(step);
    batch.bytes += bytes.byteLength;
    return batch.ended;
  }

  /** Proposes the current entry to the log. */
  flush(): void {
    const batch = this.#open;
    if (batch === undefined) return;
    this.#open = undefined;
    const bytes = joinEncodedRecords(batch.parts);
    this.#committed.keepReplayed(bytes, batch.steps);
    void this.#log.propose(bytes).then((result) => {
      if (result.kind !== 'committed') batch.onFailed();
      batch.end(result);
    });
  }

  /** Refuses the commands that are not proposed yet, because they were planned on records that will not be committed. */
  drop(): void {
    this.#open?.end({ kind: 'refused', reason: 'notLeader' });
    this.#open = undefined;
  }

  #begin(onFailed: () => void): Batch {
    const { promise: ended, resolve: end } = Promise.withResolvers<ProposalResult>();
    const batch: Batch = { parts: [], steps: [], bytes: 0, onFailed, ended, end };
    void Promise.resolve().then(() => {
      if (this.#open === batch) this.flush();
    });
    return batch;
  }
}
