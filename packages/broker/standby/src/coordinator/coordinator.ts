/**
 * Drives a site (one cluster of a standby pair) from one of its brokers. Its state is in the metadata, so another broker can take over. A
 * *round* is one attempt at the work of the site's phase, such as copying the next recovery point, or a promotion.
 */
import { type LogFields, messageOf, type Repeater, repeat, retryGraceMs, ThrottledLog, untilWoken } from '@ottla/base';
import type { DescribeOwnRoundResponse } from '@ottla/rpc';
import type { Contact } from '../contact.ts';
import type { StandbyContext } from '../context.ts';
import {
  closedMsMax,
  exchangeIntervalMs,
  interruptedMsMax,
  interruptionWindowMs,
  pointIntervalMs,
  quietFailuresMax,
} from '../limits.ts';
import type { SiteClient } from '../site-client.ts';
import { Following } from './following.ts';
import { Round } from './round.ts';
import { adoptPromotionPoint, endDrill, finishReturn, promote, startDrill } from './transitions.ts';

/**
 * Runs the site's rounds, and exchanges reports with the other site. An instance lasts for one phase, or until another broker takes over.
 */
export class Coordinator {
  /** When this instance was created, on the monotonic clock. */
  readonly beganMs: number;
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  readonly #contact: Contact;
  readonly #following: Following;
  readonly #exchangeLog: InterruptionLog;
  readonly #roundLog: InterruptionLog;
  readonly #rounds: Repeater;
  readonly #exchanges: Repeater;
  #round: Round | undefined;
  /** The rounds that have failed since the last success, and the reason of the last one. */
  #failures = 0;
  #problem = '';

  constructor(context: StandbyContext, client: SiteClient, contact: Contact) {
    this.#context = context;
    this.#client = client;
    this.#contact = contact;
    this.#following = new Following(client);
    this.#exchangeLog = new InterruptionLog(context, 'standby.other_site.unreachable');
    this.#roundLog = new InterruptionLog(context, 'standby.round.failed');
    this.beganMs = context.clock.monotonicMs();
    this.#rounds = repeat(context.timers, 0, () => this.#runRound());
    this.#exchanges = repeat(context.timers, exchangeIntervalMs, () => this.#exchange());
    this.#exchanges.reschedule(0);
  }

  describe(): DescribeOwnRoundResponse {
    const { stopReason, unprotected } = this.#following;
    return {
      stopReason,
      problem: this.#failures > quietFailuresMax ? this.#problem : stopReason || unprotected,
      remainingOffsets: this.#round?.remainingOffsets ?? 0,
      lacking: this.#following.lacking,
    };
  }

  close(): void {
    this.#rounds.stop();
    this.#exchanges.stop();
  }

  async #exchange(): Promise<void> {
    const { metadata, clock } = this.#context;
    const startMs = clock.monotonicMs();
    const site = metadata.image().standby;
    const reason = site && (await this.#contact.exchange(site).then(() => undefined, messageOf));
    if (this.#exchanges.isStopped) return;
    if (reason === undefined) this.#exchangeLog.succeeded(startMs);
    else this.#exchangeLog.failed(startMs, { reason });
  }

  /** Returns the pause until the next round. */
  async #runRound(): Promise<number> {
    const { metadata, clock } = this.#context;
    const site = metadata.image().standby;
    if (site === undefined) return untilWoken;
    const startMs = clock.monotonicMs();
    const dueMs = startMs + pointIntervalMs;
    this.#round = new Round(this.#context, site, () => !this.#rounds.isStopped);
    this.#problem = await this.#work(this.#round).then(() => '', messageOf);
    if (this.#rounds.isStopped) return untilWoken;
    this.#failures = this.#problem === '' ? 0 : this.#failures + 1;
    if (this.#failures === 0) this.#roundLog.succeeded(startMs);
    if (this.#failures > quietFailuresMax) this.#roundLog.failed(startMs, { phase: site.phase, reason: this.#problem });
    // One failure is ordinary: a leader has moved, or a log was compacted during its copy.
    return this.#failures === 1 ? 0 : Math.max(0, dueMs - clock.monotonicMs());
  }

  async #work(round: Round): Promise<void> {
    const { site } = round;
    if ((site.phase === 'following' || site.phase === 'replaced') && !this.#client.hasNode)
      await this.#contact.exchange(site);
    switch (site.phase) {
      case 'following':
        if (await this.#following.advance(round)) await this.#contact.exchange(site);
        return;
      case 'closing':
        if (this.#context.clock.monotonicMs() - this.beganMs >= closedMsMax) await round.enter('primary');
        return;
      case 'replaced':
        return adoptPromotionPoint(round, this.#client);
      case 'returning':
        return finishReturn(round);
      case 'promoting':
        return promote(round);
      case 'drillStarting':
        return startDrill(round);
      case 'drillEnding':
        return endDrill(round);
      case 'primary':
      case 'drill':
        return;
    }
  }
}

/** Logs failed attempts as warnings if one interruption lasts, or if short ones add up. `startMs` is the monotonic start of an attempt. */
class InterruptionLog {
  readonly #log: ThrottledLog;
  readonly #event: string;
  #pastInterruptions: { readonly endMs: number; readonly durationMs: number }[] = [];
  /** Set from a failure until the next success. */
  #sinceMs: number | undefined;

  constructor({ logger, clock }: StandbyContext, event: string) {
    this.#log = new ThrottledLog(logger, clock);
    this.#event = event;
  }

  failed(startMs: number, fields: LogFields): void {
    this.#log.warn('lasting', this.#event, fields, retryGraceMs);
    if (this.#sinceMs !== undefined) return;
    this.#sinceMs = startMs;
    this.#pastInterruptions = this.#pastInterruptions.filter(({ endMs }) => startMs - endMs < interruptionWindowMs);
    if (this.#pastInterruptions.reduce((sum, { durationMs }) => sum + durationMs, 0) > interruptedMsMax)
      this.#log.warn('repeated', this.#event, { ...fields, interruptions: this.#pastInterruptions.length + 1 });
  }

  succeeded(startMs: number): void {
    if (this.#sinceMs === undefined) return;
    // A long outage has had its own warning, and must not turn the next restart into one.
    this.#pastInterruptions.push({ endMs: startMs, durationMs: Math.min(retryGraceMs, startMs - this.#sinceMs) });
    this.#sinceMs = undefined;
    this.#log.forget('lasting');
  }
}
