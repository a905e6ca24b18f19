/**
 * The addresses at which another node may be reachable: the one in the membership (its label), and the one that it has announced.
 * A moved node announces its new address before the label can be changed. But an announced address may not be reachable
 * from here, and then the label is right. So both are tried in turn until one works. The welcome message proves the
 * identity of the node.
 */

export interface PeerEndpoint {
  readonly host: string;
  readonly port: number;
}

export class PeerRoute {
  /** The address in the membership. */
  label: string | undefined;
  #announced: string | undefined;
  #attempt = 0;

  constructor(label: string | undefined, announced: string | undefined) {
    this.label = label;
    this.#announced = announced;
  }

  /** The address for the next attempt; undefined if none is known. */
  get address(): string | undefined {
    const addresses = this.#addresses;
    return addresses[this.#attempt % addresses.length];
  }

  get endpoint(): PeerEndpoint | undefined {
    return this.address === undefined ? undefined : peerEndpointOf(this.address);
  }

  /** The attempt has failed: the next one uses the other address. */
  failed(): void {
    this.#attempt += 1;
  }

  /** Records the address that the node has announced. */
  announce(address: string): void {
    this.#announced = address;
  }

  /**
   * Records that the node uses the announced address and not the one in its label. Returns whether this differs from
   * the address of the current attempt.
   */
  switchTo(address: string): boolean {
    const before = this.address;
    this.#announced = address;
    this.#attempt = Math.max(0, this.#addresses.indexOf(address));
    return this.address !== before;
  }

  get #addresses(): readonly string[] {
    const known = [this.label, this.#announced].filter(
      (address) => address !== undefined && peerEndpointOf(address) !== undefined,
    );
    return [...new Set(known as string[])];
  }
}

/** `host:port`, with brackets around an IPv6 address. */
export function peerEndpointOf(address: string): PeerEndpoint | undefined {
  const found = /^\[?(.+?)\]?:(\d+)$/.exec(address);
  const [, host, port] = found ?? [];
  return host === undefined || port === undefined ? undefined : { host, port: Number(port) };
}

/** Whether the text is an address: `host:port`, with brackets around an IPv6 address. */
export function isPeerAddress(address: string): boolean {
  const [, inBrackets, plain, port] = /^(?:\[([0-9A-Fa-f:.%]+)\]|([^\s:[\]]+)):(\d{1,5})$/.exec(address) ?? [];
  if (inBrackets === undefined && plain === undefined) return false;
  return Number(port) > 0 && Number(port) < 65_536;
}
