import type { BrokerId, Platform, Timer } from '@ottla/base';
import { hasCapability, hasOtherHosts, type MetadataAccess, witnessesFor } from '@ottla/metadata-core';
import { peerClocksService } from '@ottla/rpc';
import { clockCheckMs, clockComparisonMs, clockUncomparedMsMax, comparedClocksMax } from '../limits.ts';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { NodeClock } from './node-clock.ts';
import { isTrusted, type PeerClock } from './step-clock.ts';

interface ClockChecksOptions extends Pick<Platform, 'timers' | 'logger' | 'metrics'> {
  readonly clock: NodeClock;
  readonly nodeId: BrokerId;
  readonly metadata: Pick<MetadataAccess, 'image'>;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
  /** Other brokers take calls only from a process whose registration they know. */
  readonly isRegistered: () => boolean;
}

/** Compares the clock of this broker with those of others, and reports while nothing expires. `stepClock` decides. */
export class ClockChecks {
  readonly #options: ClockChecksOptions;
  /** The running comparison. A jump abandons it, because the monotonic clock may have stood still too. */
  #round: object | undefined;
  #comparedAtMs = -Infinity;
  #trustedAtMs = Infinity;
  /** The kind of the last warning. */
  #warned: string | undefined;
  #timer: Timer | undefined;

  constructor(options: ClockChecksOptions) {
    const { clock, server, metrics, timers } = options;
    this.#options = options;
    clock.onJump = () => {
      this.#round = undefined;
      timers.soon(() => this.compareIfDue());
    };
    server.handle(peerClocksService.readClock, () => {
      clock.check();
      return Promise.resolve({ wallMs: clock.machine.wallMs(), hasJumped: clock.state.jump !== undefined });
    });
    metrics.reading(
      {
        name: 'ottla_clock_expiry_paused',
        help: '1 while time-based expiry is paused on this node because its clock may be wrong. `ottla doctor` gives the reason.',
      },
      (report) => report(Number(this.problem !== undefined)),
    );
  }

  /** Why nothing expires; undefined if things do, or during the first comparison. */
  get problem(): string | undefined {
    return this.#doubt()?.reason;
  }

  start(): void {
    this.#trustedAtMs = this.#options.clock.monotonicMs();
    this.#tick();
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Also called when the brokers have changed, so that a new process knows the time before it leads. */
  compareIfDue(): void {
    const { clock, metadata, nodeId, isRegistered } = this.#options;
    const isRecent = clock.state.others === 'agree' && clock.monotonicMs() - this.#comparedAtMs < clockComparisonMs;
    if (this.#timer === undefined || this.#round !== undefined || isRecent) return;
    const image = metadata.image();
    // The brokers of a host read one clock, so they confirm nothing to each other.
    const hasOthers = hasCapability(image, 'clockChecks') && hasOtherHosts(image, nodeId);
    const ids = hasOthers ? witnessesFor(image, nodeId).sort((left, right) => left - right) : [];
    const following = [...ids.filter((id) => id > nodeId), ...ids.filter((id) => id < nodeId)];
    if (ids.length === 0) clock.step({ kind: 'alone', hasOthers });
    else if (isRegistered()) void this.#compare(following.slice(0, comparedClocksMax));
  }

  #tick(): void {
    const { clock, timers } = this.#options;
    this.#timer = timers.after(clockCheckMs, () => this.#tick());
    clock.check();
    this.compareIfDue();
    this.#report();
  }

  async #compare(ids: readonly BrokerId[]): Promise<void> {
    const { clock } = this.#options;
    const round = {};
    this.#round = round;
    const peers: PeerClock[] = [];
    const isCurrent = (): boolean => {
      clock.check();
      return this.#round === round;
    };
    // A broker that was alone until now no longer counts as a single node.
    clock.step({ kind: 'compared', peers, pending: ids.length });
    await Promise.all(
      ids.map(async (id) => {
        peers.push(...(await this.#read(id)));
        // A broker that has just died must not keep this one without a verdict until the call times out.
        if (2 * peers.length >= ids.length && isCurrent() && clock.state.others === 'unknown')
          clock.step({ kind: 'compared', peers, pending: ids.length - peers.length });
      }),
    );
    if (!isCurrent()) return;
    clock.step({ kind: 'compared', peers, pending: 0 });
    this.#round = undefined;
    this.#comparedAtMs = clock.monotonicMs();
    this.#report();
  }

  /** Empty without a response, or if it took so long that it proves no agreement. */
  async #read(id: BrokerId): Promise<PeerClock[]> {
    const { clock, peers } = this.#options;
    const sentMs = clock.monotonicMs();
    const response = await peers.call(id, peerClocksService.readClock, {});
    const errorMs = (clock.monotonicMs() - sentMs) / 2;
    if (response === undefined || 4 * errorMs > clock.state.limits.skewMsMax) return [];
    return [{ offsetMs: response.wallMs - sentMs - errorMs, errorMs, hasJumped: response.hasJumped }];
  }

  #report(): void {
    const { clock, logger } = this.#options;
    const doubt = this.#doubt();
    if (doubt !== undefined && doubt.kind !== this.#warned) {
      const hint = 'nothing expires by time on this node meanwhile; if the clock of its machine is wrong, correct it';
      logger.warn('clock.expiry_paused', { reason: doubt.reason, hint });
      this.#warned = doubt.kind;
    }
    if (!isTrusted(clock.state)) return;
    if (this.#warned !== undefined) logger.info('clock.expiry_resumed', {});
    this.#warned = undefined;
    this.#trustedAtMs = clock.monotonicMs();
  }

  #doubt(): { readonly kind: string; readonly reason: string } | undefined {
    const { clock } = this.#options;
    const { others, jump, offsetMs } = clock.state;
    const nowMs = clock.monotonicMs();
    if (typeof others === 'object')
      return { kind: 'differs', reason: `the clock is ${distance(others.aheadMs)} the clocks of other brokers` };
    if (others === 'unknown') {
      const reason = 'no other broker has confirmed the clock since its last jump, or since the start';
      return nowMs - this.#trustedAtMs > clockUncomparedMsMax ? { kind: 'unknown', reason } : undefined;
    }
    if (jump === undefined) return undefined;
    const earlier = jump.whileStopped ? 'the time at which this node ran last' : 'its time before a jump';
    const wait = `it counts as right in ${rounded(jump.untilMs - nowMs)} (clock.jump.wait.ms)`;
    return { kind: 'jumped', reason: `the clock is ${distance(offsetMs - jump.fromOffsetMs)} ${earlier}; ${wait}` };
  }
}

function distance(aheadMs: number): string {
  return `${rounded(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}

const units = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const;

function rounded(ms: number): string {
  const [name, unitMs] = units.find(([, one]) => ms >= 2 * one) ?? ['s', 1000];
  return `${Math.max(0, Math.round(ms / unitMs))} ${name}`;
}
