/**
 * The metrics of requests through all listeners: their number, their duration, and the time in each stage. Labels are
 * resolved once for each API. A request costs a few additions and two reads of the clock.
 */
import type { Clock, Count, Counter, Distribution, Histogram, Metrics } from '@ottla/base';

/** The upper bounds of the duration histogram in seconds, from memory access to timeouts. */
export const latencyBucketsSeconds: readonly number[] = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30,
];

export type ListenerName = 'kafka' | 'grpc';

/**
 * The stages of a request. The metric label of `handle` is `append` for APIs that write and `read` for APIs that read.
 */
type Station = 'queue' | 'handle' | 'wait' | 'send';

/** The APIs whose `handle` stage has a label of its own. */
const handleNames: ReadonlyMap<string, string> = new Map([
  ['Produce', 'append'],
  ['Publish', 'append'],
  ['PublishOne', 'append'],
  ['PublishBatch', 'append'],
  ['Fetch', 'read'],
  ['Subscribe', 'read'],
]);

export interface ApiMeter {
  readonly requests: Count;
  readonly latency: Distribution;
  readonly stations: Readonly<Record<Station, Distribution>>;
}

export class RequestMetrics {
  readonly #clock: Clock;
  readonly #requests: Counter<'door' | 'api'>;
  readonly #latency: Histogram<'door' | 'api'>;
  readonly #stations: Histogram<'door' | 'api' | 'station'>;
  readonly #bytes: Counter<'door' | 'direction'>;

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock;
    this.#requests = metrics.counter({
      name: 'ottla_requests_total',
      help: 'Answered requests, by listener and API.',
      labels: ['door', 'api'],
    });
    this.#latency = metrics.histogram({
      name: 'ottla_request_seconds',
      help: 'Time from receiving a complete request to its response, by listener and API. It includes the time that a fetch waits for records.',
      labels: ['door', 'api'],
      buckets: latencyBucketsSeconds,
    });
    this.#stations = metrics.histogram({
      name: 'ottla_request_station_seconds',
      help: 'Time that requests spend in each stage: queue (from receiving the complete frame until processing starts), append (validating records and adding them to the write queue), read, handle (all other APIs), wait (until produced records are durable, or until a fetch has records), send (until the response is handed to the socket; Kafka only).',
      labels: ['door', 'api', 'station'],
      buckets: latencyBucketsSeconds,
    });
    this.#bytes = metrics.counter({
      name: 'ottla_door_bytes_total',
      help: 'Bytes of requests and responses, by listener and direction. For gRPC only keys, values and batches are counted.',
      labels: ['door', 'direction'],
    });
  }

  /** The metrics of an API on a listener (`door` in the labels). Callers get them once, and reuse them. */
  api(door: ListenerName, api: string): ApiMeter {
    const of = (station: string): Distribution => this.#stations.with({ door, api, station });
    const handle = of(handleNames.get(api) ?? 'handle');
    return {
      requests: this.#requests.with({ door, api }),
      latency: this.#latency.with({ door, api }),
      stations: { queue: of('queue'), handle, wait: of('wait'), send: of('send') },
    };
  }

  /** The byte counters of a listener. */
  bytes(door: ListenerName): { readonly received: Count; readonly sent: Count } {
    return {
      received: this.#bytes.with({ door, direction: 'in' }),
      sent: this.#bytes.with({ door, direction: 'out' }),
    };
  }

  /** A request begins. `arrivedMs` is the time at which it was complete, if that was earlier. */
  begin(meter: ApiMeter, begunMs: number = this.#clock.monotonicMs(), arrivedMs: number = begunMs): RequestTiming {
    return new RequestTiming(this.#clock, meter, begunMs, arrivedMs);
  }
}

/** The times of one request in its stages. The response may come before the handler has returned. */
export class RequestTiming {
  readonly #clock: Clock;
  readonly #meter: ApiMeter;
  readonly #begunMs: number;
  readonly #arrivedMs: number;
  #handledMs = -1;
  #respondedMs = -1;

  constructor(clock: Clock, meter: ApiMeter, begunMs: number, arrivedMs: number) {
    this.#clock = clock;
    this.#meter = meter;
    this.#begunMs = begunMs;
    this.#arrivedMs = arrivedMs;
    meter.stations.queue.observe((begunMs - arrivedMs) / 1000);
  }

  handled(): void {
    this.#handledMs = this.#respondedMs >= 0 ? this.#respondedMs : this.#clock.monotonicMs();
    this.#meter.stations.handle.observe((this.#handledMs - this.#begunMs) / 1000);
  }

  /** The response is complete, or none is needed. */
  responded(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#respondedMs = nowMs;
    this.#meter.requests.add(1);
    this.#meter.latency.observe((nowMs - this.#arrivedMs) / 1000);
    if (this.#handledMs >= 0) this.#meter.stations.wait.observe((nowMs - this.#handledMs) / 1000);
  }

  /** The socket has sent the response. */
  sent(nowMs: number): void {
    if (this.#respondedMs >= 0) this.#meter.stations.send.observe((nowMs - this.#respondedMs) / 1000);
  }
}
