import type { Clock } from '@ottla/base';
import {
  type ClockInput,
  type ClockLimits,
  type ClockState,
  isJump,
  isTrusted,
  newClockState,
  stepClock,
  timestampOffsetMs,
} from './step-clock.ts';

/**
 * The clock that all parts of a node read. It wraps the clock of the machine, and protects stored data if that one is wrong.
 *
 * If the machine's clock jumps 30 days ahead, `expiryMs` returns -Infinity, so that nothing has reached any age. `wallMs` keeps returning
 * the time of the other brokers, if that is known. Both return the machine's time again once `stepClock` trusts it.
 * Each reading checks for a jump, so no decision can use a time before it was checked.
 */
export class NodeClock implements Clock {
  readonly machine: Clock;
  readonly state: Readonly<ClockState>;
  /** Called during the reading that has found a jump. */
  onJump: (() => void) | undefined;

  constructor(machine: Clock, limits: ClockLimits) {
    this.machine = machine;
    this.state = newClockState(limits, machine.wallMs() - machine.monotonicMs());
  }

  monotonicMs(): number {
    return this.machine.monotonicMs();
  }

  /** The time for timestamps that the node stores. */
  wallMs(): number {
    const { state } = this;
    const wallMs = this.#read();
    return isTrusted(state) ? wallMs : Math.round(wallMs - state.offsetMs + timestampOffsetMs(state));
  }

  /** The time by which stored things expire. */
  expiryMs(): number {
    const wallMs = this.#read();
    return isTrusted(this.state) ? wallMs : -Infinity;
  }

  /** Call it periodically. It follows the slow drift between wall clock and monotonic clock, which would otherwise add up to a jump. */
  check(): void {
    this.#recordOffset(this.machine.wallMs() - this.monotonicMs());
  }

  step(input: ClockInput): void {
    stepClock(this.state, input, this.monotonicMs());
  }

  #read(): number {
    const wallMs = this.machine.wallMs();
    const offsetMs = wallMs - this.monotonicMs();
    if (isJump(this.state, offsetMs)) this.#recordOffset(offsetMs);
    return wallMs;
  }

  #recordOffset(offsetMs: number): void {
    const hasJumped = isJump(this.state, offsetMs);
    this.step({ kind: 'read', offsetMs });
    if (hasJumped) this.onJump?.();
  }
}
