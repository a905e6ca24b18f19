import type { ClientQuotas } from '@ottla/admission';
import type { Caller } from '@ottla/login';
import { QuotaName } from '@ottla/metadata-core';

/** The quota use of one request, from its frame to its response. It exists only while some client has a quota. */
export class RequestQuota {
  readonly #quotas: ClientQuotas;
  readonly #caller: Caller;
  readonly #nowMs: () => number;
  /** When the handler was called; undefined after it has returned. */
  #workingSinceMs: number | undefined;
  #workedMs = 0;
  #isTimeCharged = false;
  /** For how long the client is throttled: the longest time that any quota demands, as in Kafka. */
  throttleMs = 0;

  constructor(quotas: ClientQuotas, caller: Caller, nowMs: () => number) {
    this.#quotas = quotas;
    this.#caller = caller;
    this.#nowMs = nowMs;
  }

  /** The request begins. `producedBytes` is its size if it contains records. */
  begin(producedBytes: number): void {
    this.#add(this.#quotas.charge(this.#caller, QuotaName.requestRate, 1));
    if (producedBytes > 0) this.#add(this.#quotas.charge(this.#caller, QuotaName.producerByteRate, producedBytes));
    this.#workingSinceMs = this.#nowMs();
  }

  /** The handler has returned, possibly before the response. */
  worked(): void {
    if (this.#workingSinceMs !== undefined) this.#workedMs = this.#nowMs() - this.#workingSinceMs;
    this.#workingSinceMs = undefined;
    if (this.#isTimeCharged) return;
    this.#chargeTime();
  }

  /** Whether this many fetched bytes may be sent. */
  mayTake(bytes: number): boolean {
    const throttleMs = this.#quotas.mayTake(this.#caller, QuotaName.consumerByteRate, bytes);
    this.#add(throttleMs);
    return throttleMs === 0;
  }

  /** The maximum number of bytes to fetch; 0 if the client is already over its quota. */
  fetchableBytes(): number {
    return this.mayTake(0) ? Math.max(1, this.#quotas.left(this.#caller, QuotaName.consumerByteRate)) : 0;
  }

  /** The response is about to be written: counts the time so far. */
  responding(): void {
    if (this.#isTimeCharged) return;
    if (this.#workingSinceMs !== undefined) this.#workedMs = this.#nowMs() - this.#workingSinceMs;
    this.#chargeTime();
  }

  #chargeTime(): void {
    this.#isTimeCharged = true;
    // The quota is a percentage of the event loop's time: 10 ms in one second are 1 %.
    this.#add(this.#quotas.charge(this.#caller, QuotaName.requestPercentage, this.#workedMs / 10));
  }

  #add(throttleMs: number): void {
    this.throttleMs = Math.max(this.throttleMs, throttleMs);
  }
}
