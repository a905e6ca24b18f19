import { connectionsShare, filesBesideConnections } from './limits.ts';

/** The maximum numbers of connections. */
export interface ConnectionLimitsOptions {
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: number;
}

/**
 * The maximum number of connections of one port, at most `wanted`. Part of the files that the process may open
 * (`handlesMax`) is reserved for logs and metadata.
 */
export function connectionsAllowed(wanted: number, handlesMax: number = Infinity): number {
  const allowed = Math.max(1, Math.floor(handlesMax * connectionsShare), handlesMax - filesBesideConnections);
  return Math.min(wanted, allowed);
}

/** Counts the open connections, in total and by remote address. */
export class ConnectionLimits {
  readonly #options: ConnectionLimitsOptions;
  readonly #byAddress = new Map<string, number>();
  #total = 0;

  constructor(options: ConnectionLimitsOptions) {
    this.#options = options;
  }

  get total(): number {
    return this.#total;
  }

  /** Counts a new connection, or returns the limit that it would exceed. */
  enter(address: string): 'admitted' | 'tooMany' | 'tooManyFromAddress' {
    const fromAddress = this.#byAddress.get(address) ?? 0;
    if (this.#total >= this.#options.connectionsMax) return 'tooMany';
    if (fromAddress >= this.#options.connectionsPerAddressMax) return 'tooManyFromAddress';
    this.#total += 1;
    this.#byAddress.set(address, fromAddress + 1);
    return 'admitted';
  }

  /** An admitted connection was closed. */
  leave(address: string): void {
    const left = (this.#byAddress.get(address) ?? 1) - 1;
    this.#total -= 1;
    if (left === 0) this.#byAddress.delete(address);
    else this.#byAddress.set(address, left);
  }
}
