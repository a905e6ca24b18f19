/** The host names of running pods, as the DNS server of the cluster knows them. */

export class HostNames {
  readonly #names = new Map<string, readonly string[]>();

  add(address: string, names: readonly string[]): void {
    this.#names.set(address, names);
  }

  delete(address: string): void {
    this.#names.delete(address);
  }

  /** The address of one pod with this name. */
  addressOf(name: string): string | undefined {
    return [...this.#names].find(([, names]) => names.includes(name))?.[0];
  }

  /** One address for each name. */
  table(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#names].flatMap(([address, names]) => names.map((name) => [name, address])));
  }
}
