import type { Clock, Counter, Metrics } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { effectiveQuota, type KnownQuota, type MetadataImage, QuotaName } from '@ottla/metadata-core';
import { quotaClientIdCharsMax, quotaClientsMax, throttleMsMax } from '../limits.ts';
import { QuotaWindows } from './quota-windows.ts';
import type { RateWindowShape } from './rate-window.ts';

/** The collaborators and settings of the quotas. */
export interface ClientQuotasOptions extends RateWindowShape {
  readonly clock: Clock;
  readonly metrics: Metrics;
}

/**
 * A limit of one client and the key of its window. The window is looked up each time, because windows can be evicted.
 */
interface Limited {
  readonly limit: number;
  readonly windowKey: string;
}

/** The limits of one client; undefined where it has none. */
type LimitsOfClient = Readonly<Record<KnownQuota, Limited | undefined>>;

/**
 * The quotas of clients. Callers report all use here and receive the time in milliseconds for which the client must be
 * throttled; the listeners enforce it. While no quota is set, `isActive` is false and no other method may be called.
 */
export class ClientQuotas {
  readonly #clock: Clock;
  readonly #sampleMs: number;
  readonly #windows: QuotaWindows;
  readonly #requests: Counter<'quota'>;
  readonly #seconds: Counter<'quota'>;
  #quotas: MetadataImage['quotas'] | undefined;
  /** The limits that apply to each client, cached. The order is that of use, least recently used first. */
  readonly #clients = new Map<string, LimitsOfClient>();

  constructor(options: ClientQuotasOptions) {
    this.#clock = options.clock;
    this.#sampleMs = options.sampleMs;
    this.#windows = new QuotaWindows(options);
    this.#requests = options.metrics.counter({
      name: 'ottla_throttled_requests_total',
      help: 'Requests and messages after which their client was throttled, by the exceeded quota.',
      labels: ['quota'],
    });
    this.#seconds = options.metrics.counter({
      name: 'ottla_throttle_seconds_total',
      help: 'Time for which clients were throttled, by the exceeded quota.',
      labels: ['quota'],
    });
  }

  /** Whether any quota is set. */
  get isActive(): boolean {
    return this.#quotas !== undefined;
  }

  /** The number of cached clients. */
  get clients(): number {
    return this.#clients.size;
  }

  /** Applies the quotas from the metadata. The measured use of clients is kept. */
  update(quotas: MetadataImage['quotas']): void {
    this.#quotas = quotas.size === 0 ? undefined : quotas;
    this.#clients.clear();
  }

  /** Counts what a client used. Returns the throttle time in milliseconds. */
  charge(caller: Caller, quota: KnownQuota, amount: number): number {
    const limited = this.#limitsOf(caller)?.[quota];
    if (limited === undefined) return 0;
    const nowMs = this.#clock.monotonicMs();
    const window = this.#windows.get(limited.windowKey, nowMs);
    window.record(amount, nowMs);
    return this.#throttle(quota, window.throttleMs(limited.limit, nowMs));
  }

  /**
   * Asks whether a client may receive `amount`, and counts it if so. A result above 0 is a throttle time: the client
   * receives nothing, and nothing is counted. A client within its quota may receive any amount, and is throttled for
   * longer afterwards. So even the smallest quota allows a large batch, and other clients with the same quota cannot
   * prevent it.
   */
  mayTake(caller: Caller, quota: KnownQuota, amount: number): number {
    const limited = this.#limitsOf(caller)?.[quota];
    if (limited === undefined) return 0;
    const nowMs = this.#clock.monotonicMs();
    const window = this.#windows.get(limited.windowKey, nowMs);
    const throttleMs = window.throttleMs(limited.limit, nowMs);
    if (throttleMs > 0) return this.#throttle(quota, throttleMs);
    window.record(amount, nowMs);
    return 0;
  }

  /**
   * How much a client may receive before it exceeds its quota: 0 if it already does, otherwise at least 1; Infinity
   * without a quota.
   */
  left(caller: Caller, quota: KnownQuota): number {
    const limited = this.#limitsOf(caller)?.[quota];
    if (limited === undefined) return Infinity;
    const nowMs = this.#clock.monotonicMs();
    const left = this.#windows.get(limited.windowKey, nowMs).left(limited.limit, nowMs);
    return left < 0 ? 0 : Math.max(1, Math.floor(left));
  }

  /**
   * As in Kafka, the throttle time for CPU use is at most one sample. For bytes and requests there is no such limit.
   */
  #throttle(quota: KnownQuota, throttleMs: number): number {
    if (throttleMs === 0) return 0;
    const most = quota === QuotaName.requestPercentage ? this.#sampleMs : throttleMsMax;
    const bounded = Math.min(most, Math.ceil(throttleMs));
    this.#requests.add(1, { quota });
    this.#seconds.add(bounded / 1000, { quota });
    return bounded;
  }

  #limitsOf(caller: Caller): LimitsOfClient | undefined {
    if (this.#quotas === undefined) return undefined;
    const { name: user, formerName: formerUser } = caller.principal;
    const clientId = (caller.clientId ?? '').slice(0, quotaClientIdCharsMax);
    const key = `${user.length}:${formerUser?.length ?? ''}:${user}${formerUser ?? ''}${clientId}`;
    const known = this.#clients.get(key);
    if (known !== undefined) {
      this.#clients.delete(key);
      this.#clients.set(key, known);
      return known;
    }
    const found = this.#find(this.#quotas, { user, formerUser, clientId });
    if (this.#clients.size >= quotaClientsMax) {
      const [oldest] = this.#clients.keys();
      if (oldest !== undefined) this.#clients.delete(oldest);
    }
    this.#clients.set(key, found);
    return found;
  }

  #find(quotas: MetadataImage['quotas'], client: Parameters<typeof effectiveQuota>[2]): LimitsOfClient {
    const limited = (quota: KnownQuota): Limited | undefined => {
      const found = effectiveQuota(quotas, quota, client);
      if (found === undefined) return undefined;
      const { user, clientId } = found.sharedBy;
      return { limit: found.limit, windowKey: JSON.stringify([quota, user ?? 0, clientId ?? 0]) };
    };
    return {
      producer_byte_rate: limited(QuotaName.producerByteRate),
      consumer_byte_rate: limited(QuotaName.consumerByteRate),
      request_percentage: limited(QuotaName.requestPercentage),
      request_rate: limited(QuotaName.requestRate),
    };
  }
}
