/** On the metadata leader, checks for silent brokers, and requests elections that avoid them. On other nodes it does nothing. */
import { alignedTimers, type BrokerId, type Clock, type Logger, type Repeater, repeat, type Timers } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import {
  brokerSilenceCheckAloneMs,
  brokerSilenceCheckMs,
  brokerSilenceElectionMs,
  brokerSilenceMs,
} from '../limits.ts';
import type { ReplicatedLog } from '../log/replicated-log.ts';
import { SilentBrokers } from './silent-brokers.ts';

export interface SilenceWatchOptions {
  readonly platform: { readonly timers: Timers; readonly clock: Clock; readonly logger: Logger };
  readonly image: () => MetadataImage;
  readonly log: Pick<ReplicatedLog, 'member'>;
  /** Elects leaders where they are missing or silent. These brokers have just become silent, and leave the ISRs. */
  readonly elect: (leaving: readonly BrokerId[]) => void;
}

export class SilenceWatch {
  readonly #options: SilenceWatchOptions;
  readonly #brokers = new SilentBrokers();
  #checks: Repeater | undefined;
  #electedAtMs = 0;

  constructor(options: SilenceWatchOptions) {
    this.#options = options;
  }

  /** Whether the node of this broker does not respond. Always false on a node that is not the leader. */
  isSilent(id: BrokerId): boolean {
    return this.#brokers.has(id);
  }

  /** Called when this node has become the leader. */
  begin(): void {
    this.end();
    const { timers, clock } = this.#options.platform;
    this.#checks = repeat(alignedTimers(timers, clock), brokerSilenceCheckMs, () => this.#check());
  }

  /** Called when this node is no longer the leader, or stops. */
  end(): void {
    this.#checks?.stop();
    this.#brokers.clear();
  }

  /** Returns the pause until the next check. */
  #check(): number {
    const { image, log, platform, elect } = this.#options;
    if (log.member === undefined) return brokerSilenceCheckMs;
    const { followers } = log.member.status();
    const nowMs = platform.clock.monotonicMs();
    const { began, ended } = this.#brokers.check(image(), { followers, tickMs: log.member.tickMs, nowMs });
    for (const broker of began) platform.logger.warn('broker.silent', { broker, silentForMs: brokerSilenceMs });
    for (const broker of ended) platform.logger.info('broker.silence_over', { broker });
    const isDue = this.#brokers.size > 0 && nowMs - this.#electedAtMs >= brokerSilenceElectionMs;
    if (began.length > 0 || isDue) {
      this.#electedAtMs = nowMs;
      elect(began);
    }
    return followers.length === 0 ? brokerSilenceCheckAloneMs : brokerSilenceCheckMs;
  }
}
