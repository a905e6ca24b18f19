import type { Clock } from '@ottla/base';
import {
  type ClockInput,
  type ClockLimits,
  type ClockState,
  isJump,
  isTrusted,
  newClockState,
  stampOffsetMs,
  stepClock,
} from './step-clock.ts';

/** The clock that all parts of a node read. Each reading looks for a jump, so no decision can use a time before it was checked. */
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

  wallMs(): number {
    const { state } = this;
    const wallMs = this.#read();
    return isTrusted(state) ? wallMs : Math.round(wallMs - state.offsetMs + stampOffsetMs(state));
  }

  expiryMs(): number {
    const wallMs = this.#read();
    return isTrusted(this.state) ? wallMs : -Infinity;
  }

  /** Follows the slow drift between the two clocks of the machine, which would otherwise add up to a jump. */
  check(): void {
    this.#note(this.machine.wallMs() - this.monotonicMs());
  }

  step(input: ClockInput): void {
    stepClock(this.state, input, this.monotonicMs());
  }

  #read(): number {
    const wallMs = this.machine.wallMs();
    const offsetMs = wallMs - this.monotonicMs();
    if (isJump(this.state, offsetMs)) this.#note(offsetMs);
    return wallMs;
  }

  #note(offsetMs: number): void {
    const hasJumped = isJump(this.state, offsetMs);
    this.step({ kind: 'read', offsetMs });
    if (hasJumped) this.onJump?.();
  }
}
