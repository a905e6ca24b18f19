/**
 * Sends the bootstrap request to one other initial voter until it answers.
 *
 *     asking --no answer--> pausing --after a pause, or after a request from the other one--> asking
 *        `------ an answer ------> over
 */
import { backoffMs, RpcError, type Timer, type Timers } from '@ottla/base';
import { type MeetResponse, MeetVerdict } from '@ottla/rpc';
import { bootstrapRetryMsMax, bootstrapRetryMsMin } from '../limits.ts';
import { unreachedText } from '../transport/unreached.ts';
import type { BootstrapRefusal } from './bootstrap-error.ts';
import type { InitialVoter } from './initial-voter.ts';

export interface BootstrapRequesterOptions {
  readonly initialVoter: InitialVoter;
  /** Fails with an `RpcError`. */
  readonly ask: () => Promise<MeetResponse>;
  readonly timers: Timers;
  /** A number from 0 to below 1. */
  readonly chance: () => number;
  /** Called with the response: undefined if the other one has stored the directory id of this node. */
  readonly answered: (refusal: BootstrapRefusal | undefined) => void;
}

export class BootstrapRequester {
  readonly #options: BootstrapRequesterOptions;
  #phase: 'asking' | 'pausing' | 'over' = 'asking';
  #failures = 0;
  #timer: Timer | undefined;
  /** The reason why there is no answer yet. */
  fault = 'no response yet';

  constructor(options: BootstrapRequesterOptions) {
    this.#options = options;
    void this.#ask();
  }

  get initialVoter(): InitialVoter {
    return this.#options.initialVoter;
  }

  /** Ends a pause, because the other initial voter is running. */
  wake(): void {
    this.#failures = 0;
    if (this.#phase !== 'pausing') return;
    this.#timer?.cancel();
    void this.#ask();
  }

  close(): void {
    this.#phase = 'over';
    this.#timer?.cancel();
  }

  async #ask(): Promise<void> {
    this.#phase = 'asking';
    try {
      const response = await this.#options.ask();
      if (this.#isOver) return;
      const refusal = this.#refusalIn(response);
      this.close();
      this.#options.answered(refusal);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      if (!this.#isOver) this.#onError(error);
    }
  }

  /** Whether the requester was closed, also during a request. */
  get #isOver(): boolean {
    return this.#phase === 'over';
  }

  #onError(error: RpcError): void {
    if (error.code === 'failedPrecondition') {
      this.close();
      this.#options.answered(this.#refusal('stranger', error.message));
      return;
    }
    this.fault = unreachedText(error, this.#options.initialVoter.address);
    this.#phase = 'pausing';
    const { timers, chance } = this.#options;
    this.#failures += 1;
    const pauseMs = backoffMs({ firstMs: bootstrapRetryMsMin, maxMs: bootstrapRetryMsMax }, this.#failures, chance());
    this.#timer = timers.after(pauseMs, () => void this.#ask());
  }

  #refusalIn({ verdict, reason }: MeetResponse): BootstrapRefusal | undefined {
    switch (verdict) {
      case MeetVerdict.remembered:
        return undefined;
      case MeetVerdict.otherDirectory:
        return this.#refusal('otherDirectory', reason);
      case MeetVerdict.otherFounders:
        return this.#refusal('otherFounders', reason);
      case MeetVerdict.noMemory:
        return this.#refusal('noMemory', reason);
      default:
        throw new RpcError('unimplemented', 'this version does not support its response');
    }
  }

  #refusal(code: BootstrapRefusal['code'], reason: string): BootstrapRefusal {
    const { id, address } = this.#options.initialVoter;
    return { code, sentence: `initial voter ${id} at ${address} refuses this node: ${reason}` };
  }
}
