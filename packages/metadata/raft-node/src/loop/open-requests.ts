/** Proposals and reads that wait for their outcome, and the outcomes. */
import type { Entry, Leadership, LogIndex, ProposeRefusal, ReadOutcome, Term } from '@ottla/raft-core';
import { readsOpenMax } from '../limits.ts';

/**
 * The outcome of a proposal. `committed`: this node has applied the entry at `index`. `refused`: nothing has changed.
 * `lost`: another entry was committed at this index. `unknown`: the entry may be committed now or later.
 */
export type ProposalOutcome =
  | { readonly kind: 'committed'; readonly index: LogIndex; readonly term: Term }
  | { readonly kind: 'refused'; readonly reason: ProposeRefusal | 'failed' | 'stopped' }
  | { readonly kind: 'lost' }
  | { readonly kind: 'unknown'; readonly reason: 'leadershipLost' | 'failed' | 'stopped' };

/** `readable`: this node has applied all entries up to `index`, so a read is linearizable now. `refused`: retry. */
export type ReadResult =
  | { readonly kind: 'readable'; readonly index: LogIndex }
  | { readonly kind: 'refused'; readonly reason: 'noLeader' | 'busy' | 'lost' | 'failed' | 'stopped' };

/** An accepted proposal with its future outcome, or a refused one. */
export type ProposalBegun =
  | { readonly kind: 'accepted'; readonly outcome: Promise<ProposalOutcome> }
  | Extract<ProposalOutcome, { kind: 'refused' }>;

export function outcomeOf(begun: ProposalBegun): Promise<ProposalOutcome> {
  return begun.kind === 'accepted' ? begun.outcome : Promise.resolve(begun);
}

interface OpenProposal {
  readonly term: Term;
  readonly settle: (outcome: ProposalOutcome) => void;
}

/** Proposals without an outcome yet. The core limits their number. */
export class OpenProposals {
  readonly #open = new Map<LogIndex, OpenProposal>();

  get size(): number {
    return this.#open.size;
  }

  /** Adds a proposal. The promise resolves with its outcome. */
  add(index: LogIndex, term: Term): Promise<ProposalOutcome> {
    // A proposal of an earlier term may have the same index.
    this.#open.get(index)?.settle({ kind: 'unknown', reason: 'leadershipLost' });
    return new Promise((settle) => {
      this.#open.set(index, { term, settle });
    });
  }

  /** Settles the proposals at the indexes of applied entries. An entry with another term has replaced the proposal. */
  applied(entries: readonly Entry[]): void {
    if (this.#open.size === 0) return;
    for (const { index, term } of entries) {
      const proposal = this.#open.get(index);
      if (proposal === undefined) continue;
      this.#open.delete(index);
      proposal.settle(proposal.term === term ? { kind: 'committed', index, term } : { kind: 'lost' });
    }
  }

  /** Settles the proposals of earlier terms. Another leader may still commit them. */
  leadershipChanged({ role, term }: Leadership): void {
    for (const [index, proposal] of this.#open) {
      if (role === 'leader' && proposal.term === term) continue;
      this.#open.delete(index);
      proposal.settle({ kind: 'unknown', reason: 'leadershipLost' });
    }
  }

  /** Settles all proposals, because the node stops. */
  end(reason: 'failed' | 'stopped'): void {
    for (const { settle } of this.#open.values()) settle({ kind: 'unknown', reason });
    this.#open.clear();
  }
}

type Settle = (result: ReadResult) => void;

/** Reads that wait for their index, and then until that index is applied. */
export class OpenReads {
  readonly #requested = new Map<number, Settle>();
  #confirmed: { readonly index: LogIndex; readonly settle: Settle }[] = [];

  get size(): number {
    return this.#requested.size + this.#confirmed.length;
  }

  get hasRoom(): boolean {
    return this.size < readsOpenMax;
  }

  add(read: number): Promise<ReadResult> {
    return new Promise((settle) => {
      this.#requested.set(read, settle);
    });
  }

  /** Handles the outcomes from the core. `applied` is the last applied index. */
  outcomes(outcomes: readonly ReadOutcome[], applied: LogIndex): void {
    for (const outcome of outcomes) {
      const settle = this.#requested.get(outcome.read);
      if (settle === undefined) continue;
      this.#requested.delete(outcome.read);
      if (outcome.kind === 'refused') settle({ kind: 'refused', reason: 'lost' });
      else this.#confirmed.push({ index: outcome.index, settle });
    }
    this.applied(applied);
  }

  applied(applied: LogIndex): void {
    if (this.#confirmed.length === 0) return;
    const due = this.#confirmed.filter(({ index }) => index <= applied);
    this.#confirmed = this.#confirmed.filter(({ index }) => index > applied);
    for (const { index, settle } of due) settle({ kind: 'readable', index });
  }

  end(reason: 'failed' | 'stopped'): void {
    for (const settle of this.#requested.values()) settle({ kind: 'refused', reason });
    for (const { settle } of this.#confirmed) settle({ kind: 'refused', reason });
    this.#requested.clear();
    this.#confirmed = [];
  }
}
