/** Live traffic: buyers arrive on a timetable, however long the shop takes for the earlier ones. */
import { sleep } from '../../support/wait.ts';
import type { Service } from './stage.ts';

/** Its 47 seconds do not divide the time between two faults, so these meet different phases. */
const cycle = [
  { seconds: 20, share: 1 },
  { seconds: 3, share: 5 },
  { seconds: 12, share: 1 },
  { seconds: 12, share: 0 },
];
const countries = ['PT', 'CZ', 'JP', 'BR', 'KE', 'NZ', 'CA'];
export const badCountry = 'Atlantis';
const requestMsMax = 30_000;
const requestAttempts = 5;

/** An order whose placement the shop has acknowledged. */
export interface Order {
  readonly id: string;
  readonly country: string;
  readonly beganMs: number;
  /** When its payment was acknowledged. Undefined if the buyer has given up. */
  paidMs: number | undefined;
}

export class Buyers {
  readonly orders: Order[] = [];
  readonly failedRequests: { readonly atMs: number; readonly text: string }[] = [];
  readonly #shops: readonly Service[];
  #requests = 0;

  constructor(shops: readonly Service[]) {
    this.#shops = shops;
  }

  /** Resolves when the last buyer has left. */
  async run(ordersPerSecond: number, signal: AbortSignal): Promise<void> {
    const shares = cycle.flatMap(({ seconds, share }) => Array<number>(seconds).fill(share));
    const visits = new Set<Promise<unknown>>();
    const beganMs = Date.now();
    let count = 0;
    for (let second = 0; !signal.aborted; second += 1) {
      const arrivals = ordersPerSecond * shares[second % shares.length]!;
      for (let index = 0; index < arrivals; index += 1) {
        await sleep(Math.max(0, beganMs + 1000 * (second + index / arrivals) - Date.now()));
        count += 1;
        const visit: Promise<unknown> = this.#buy(count).then(() => visits.delete(visit));
        visits.add(visit);
      }
      await sleep(Math.max(0, beganMs + 1000 * (second + 1) - Date.now()));
    }
    await Promise.all(visits);
  }

  async #buy(number: number): Promise<void> {
    const beganMs = Date.now();
    const id = await this.#post('/orders');
    if (id === undefined) return;
    const country = number % 1000 === 100 ? badCountry : countries[number % countries.length]!;
    const order: Order = { id, country, beganMs, paidMs: undefined };
    this.orders.push(order);
    // "nothing to pay" acknowledges it too: an earlier attempt has paid.
    if ((await this.#post(`/pay/${id}/${country}`)) !== undefined) order.paidMs = Date.now();
    if (number % 10 === 0) await this.#post(`/token/${id}`);
  }

  /** Asks the shops in turn. Undefined if all attempts have failed. */
  async #post(path: string): Promise<string | undefined> {
    for (let attempt = 1; attempt <= requestAttempts; attempt += 1) {
      const urls = this.#shops.flatMap(({ url }) => url ?? []);
      this.#requests += 1;
      try {
        const url = urls[this.#requests % urls.length];
        if (url === undefined) throw new Error('no shop runs');
        const response = await fetch(url + path, { method: 'POST', signal: AbortSignal.timeout(requestMsMax) });
        const text = await response.text();
        if (!response.ok) throw new Error(`status ${response.status}`);
        return text;
      } catch (error) {
        this.failedRequests.push({ atMs: Date.now(), text: `${path}: ${String(error)}` });
        await sleep(200 * attempt);
      }
    }
    return undefined;
  }
}
