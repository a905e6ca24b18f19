/**
 * Compares the wall clock of this broker with those of other brokers, and reports while time-based expiry is paused.
 *
 * A broker asks the brokers with the next ids for their time: at its start, after a jump of its own clock, and then periodically. If broker
 * 1 is 30 days ahead of brokers 2 and 3, it stops deleting by age, logs `clock.expiry_paused`, and `ottla doctor` shows `problem`.
 * This file makes the calls and the reports. `stepClock` decides from the responses whether the clock is trusted.
 */
import { alignedTimers, type BrokerId, declareValue, type Platform, type Repeater, repeat } from '@ottla/base';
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

export class ClockChecks {
  readonly #options: ClockChecksOptions;
  /** Identifies the comparison in flight. A jump discards its responses: if the machine was suspended, their round trips were mismeasured. */
  #comparison: object | undefined;
  #comparedAtMs = -Infinity;
  #trustedAtMs = Infinity;
  /** The kind of pause that was logged last; undefined while expiry runs. */
  #warnedKind: string | undefined;
  /** Undefined before `start` and after `close`. */
  #ticker: Repeater | undefined;

  constructor(options: ClockChecksOptions) {
    const { clock, server, metrics, timers } = options;
    this.#options = options;
    clock.onJump = () => {
      this.#comparison = undefined;
      timers.soon(() => this.compareIfDue());
    };
    server.handle(peerClocksService.readClock, () => {
      clock.check();
      return Promise.resolve({ wallMs: clock.machine.wallMs(), hasJumped: clock.state.jump !== undefined });
    });
    declareValue(
      metrics,
      'ottla_clock_expiry_paused',
      '1 while time-based expiry is paused on this node because its clock may be wrong. `ottla doctor` gives the reason.',
      () => Number(this.problem !== undefined),
    );
  }

  /** Why expiry is paused; undefined if it is not, or during the first comparison. */
  get problem(): string | undefined {
    return this.#pauseReason()?.reason;
  }

  start(): void {
    const { clock, timers } = this.#options;
    this.#trustedAtMs = clock.monotonicMs();
    this.#ticker = repeat(alignedTimers(timers, clock), clockCheckMs, () => this.#tick());
    this.#tick();
  }

  close(): void {
    this.#ticker?.stop();
    this.#ticker = undefined;
  }

  /** Also called when the brokers have changed, so that a new process knows the time before it leads. */
  compareIfDue(): void {
    const { clock, metadata, nodeId, isRegistered } = this.#options;
    const isRecent = clock.state.peers === 'agree' && clock.monotonicMs() - this.#comparedAtMs < clockComparisonMs;
    if (this.#ticker === undefined || this.#comparison !== undefined || isRecent) return;
    const image = metadata.image();
    // The brokers of a host read one clock, so they confirm nothing to each other.
    const isCluster = hasCapability(image, 'clockChecks') && hasOtherHosts(image, nodeId);
    const ids = isCluster ? witnessesFor(image, nodeId).sort((left, right) => left - right) : [];
    const nextIdsFirst = [...ids.filter((id) => id > nodeId), ...ids.filter((id) => id < nodeId)];
    if (ids.length === 0) clock.step({ kind: 'noPeers', hasOtherHosts: isCluster });
    else if (isRegistered()) void this.#compare(nextIdsFirst.slice(0, comparedClocksMax));
  }

  #tick(): void {
    this.#options.clock.check();
    this.compareIfDue();
    this.#report();
  }

  /** Reads the clocks of these brokers, and passes them to this node's clock. The results are dropped if another comparison has begun. */
  async #compare(ids: readonly BrokerId[]): Promise<void> {
    const { clock } = this.#options;
    const comparison = {};
    this.#comparison = comparison;
    const peers: PeerClock[] = [];
    const isCurrent = (): boolean => {
      clock.check();
      return this.#comparison === comparison;
    };
    // A broker that had no peers until now stops trusting its clock, until they respond.
    clock.step({ kind: 'compared', peers, pending: ids.length });
    await Promise.all(
      ids.map(async (id) => {
        peers.push(...(await this.#read(id)));
        // Half of the responses may be enough. Otherwise a peer that has just died would pause expiry here until its call times out.
        if (2 * peers.length >= ids.length && isCurrent() && clock.state.peers === 'unknown')
          clock.step({ kind: 'compared', peers, pending: ids.length - peers.length });
      }),
    );
    if (!isCurrent()) return;
    clock.step({ kind: 'compared', peers, pending: 0 });
    this.#comparison = undefined;
    this.#comparedAtMs = clock.monotonicMs();
    this.#report();
  }

  /** Reads the clock of a peer. Empty without a response, or if the round trip was too long to measure the skew. */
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
    const pause = this.#pauseReason();
    if (pause !== undefined && pause.kind !== this.#warnedKind) {
      const hint = 'nothing expires by time on this node meanwhile; if the clock of its machine is wrong, correct it';
      logger.warn('clock.expiry_paused', { reason: pause.reason, hint });
      this.#warnedKind = pause.kind;
    }
    if (!isTrusted(clock.state)) return;
    if (this.#warnedKind !== undefined) logger.info('clock.expiry_resumed', {});
    this.#warnedKind = undefined;
    this.#trustedAtMs = clock.monotonicMs();
  }

  #pauseReason(): { readonly kind: string; readonly reason: string } | undefined {
    const { clock } = this.#options;
    const { peers, jump, offsetMs } = clock.state;
    const nowMs = clock.monotonicMs();
    if (typeof peers === 'object')
      return { kind: 'differs', reason: `the clock is ${describeSkew(peers.aheadMs)} the clocks of other brokers` };
    if (peers === 'unknown') {
      const reason = 'no other broker has confirmed the clock since its last jump, or since the start';
      return nowMs - this.#trustedAtMs > clockUncomparedMsMax ? { kind: 'unknown', reason } : undefined;
    }
    if (jump === undefined) return undefined;
    const earlier = jump.whileStopped ? 'the time at which this node ran last' : 'its time before a jump';
    const wait = `it counts as right in ${describeDuration(jump.untilMs - nowMs)} (clock.jump.wait.ms)`;
    return { kind: 'jumped', reason: `the clock is ${describeSkew(offsetMs - jump.fromOffsetMs)} ${earlier}; ${wait}` };
  }
}

function describeSkew(aheadMs: number): string {
  return `${describeDuration(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}

const units = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const;

function describeDuration(ms: number): string {
  const [name, unitMs] = units.find(([, one]) => ms >= 2 * one) ?? ['s', 1000];
  return `${Math.max(0, Math.round(ms / unitMs))} ${name}`;
}
