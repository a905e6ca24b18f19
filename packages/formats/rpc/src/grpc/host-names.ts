/**
 * The addresses of host names, for all channels of a process. Node runs two look-ups at a time and cannot cancel one. If
 * each attempt to reach a dead node started its own slow look-up, those of the other nodes would wait behind them.
 */
import dns from 'node:dns';
import type { Channel } from '@grpc/grpc-js';
import type { Timers } from '@ottla/base';
import { hostNamesKeptMax, lookupWaitMsMax } from '../limits.ts';

/** Resolves with the IP addresses of a name, or rejects. */
export type HostLookup = (name: string) => Promise<readonly string[]>;

/** The hidden part of a channel that looks its host up. If a new version changes it, a test fails. */
interface HiddenParts {
  readonly internalChannel?: { readonly resolvingLoadBalancer?: { readonly innerResolver?: Resolver } };
}

interface Resolver {
  lookup(name: string): Promise<readonly { readonly host: string; readonly port: number }[]>;
}

export class HostNames {
  readonly #lookup: HostLookup;
  readonly #inFlight = new Map<string, Promise<readonly string[]>>();
  /** The result of the last successful look-up of each name, the oldest first. */
  readonly #lastGood = new Map<string, readonly string[]>();

  constructor(lookup: HostLookup) {
    this.#lookup = lookup;
  }

  /** From now on, the channel gets the addresses of its host from this object. */
  serve(channel: Channel, port: number, timers: Timers): void {
    const resolver = (channel as unknown as HiddenParts).internalChannel?.resolvingLoadBalancer?.innerResolver;
    if (resolver === undefined) return;
    resolver.lookup = async (name) => (await this.#addressesOf(name, timers)).map((host) => ({ host, port }));
  }

  /** The current addresses, or the last good ones if the look-up fails or is slow. */
  #addressesOf(name: string, timers: Timers): Promise<readonly string[]> {
    const current = this.#inFlight.get(name) ?? this.#begin(name);
    const lastGood = this.#lastGood.get(name);
    if (lastGood === undefined) return current;
    return new Promise((resolve) => {
      const timer = timers.after(lookupWaitMsMax, () => resolve(lastGood));
      void current.then(resolve, () => resolve(lastGood)).finally(() => timer.cancel());
    });
  }

  #begin(name: string): Promise<readonly string[]> {
    const current = this.#lookup(name)
      .then((addresses) => this.#keep(name, addresses))
      .finally(() => this.#inFlight.delete(name));
    this.#inFlight.set(name, current);
    return current;
  }

  #keep(name: string, addresses: readonly string[]): readonly string[] {
    this.#lastGood.delete(name);
    this.#lastGood.set(name, addresses);
    const [oldest = name] = this.#lastGood.keys();
    if (this.#lastGood.size > hostNamesKeptMax) this.#lastGood.delete(oldest);
    return addresses;
  }
}

/** Asks the operating system. */
export const systemHostNames: HostNames = new HostNames(async (name) =>
  (await dns.promises.lookup(name, { all: true })).map(({ address }) => address),
);
