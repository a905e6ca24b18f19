/** Remembers the Kafka clients whose protocol is too old. They only see closed connections, and many retry in silence. */
import { type Clock, printable, setNewest } from '@ottla/base';
import { outdatedClientMemoryMs, outdatedClientsMax } from '../limits.ts';
import type { NodeFinding } from './node-finding.ts';

export const outdatedClientRemedy =
  'upgrade the client, or set its protocol version to 2.1.0 or newer, as with kafka_version in Telegraf or Config.Version in Sarama';

export class OutdatedClients {
  readonly #clock: Clock;
  /** The time of the last refusal, by the description of the request and its client. The oldest comes first. */
  readonly #refusedAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `request` is like `Fetch (version 3) of client "telegraf"`. */
  refused(request: string, host: string): void {
    const key = `${printable(request.slice(0, 200))} from ${host}`;
    setNewest(this.#refusedAtMs, key, this.#clock.monotonicMs(), outdatedClientsMax);
  }

  findings(): NodeFinding[] {
    const sinceMs = this.#clock.monotonicMs() - outdatedClientMemoryMs;
    return [...this.#refusedAtMs]
      .filter(([, atMs]) => atMs > sinceMs)
      .map(([request]) => ({
        level: 'warning',
        check: 'Kafka clients',
        found: `${request} was refused, because Kafka 4 has removed that version`,
        remedy: outdatedClientRemedy,
      }));
  }
}
