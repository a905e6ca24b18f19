import type { Count } from '@ottla/base';
import { findApi } from '@ottla/kafka-protocol';
import type { ApiMeter, BrokerMetrics, RequestMetrics, RequestTiming } from '@ottla/services';
import type { PendingResponse } from './connection/pending-response.ts';

/** The four bytes before each frame. */
const sizeBytes = 4;

/** The metrics of the Kafka listener: requests by API key, and bytes. */
export class ListenerMetrics {
  readonly #requests: RequestMetrics;
  readonly #received: Count;
  readonly #sent: Count;
  readonly #apis: ApiMeter[] = [];

  constructor({ requests }: Pick<BrokerMetrics, 'requests'>) {
    this.#requests = requests;
    const { received, sent } = requests.bytes('kafka');
    this.#received = received;
    this.#sent = sent;
  }

  received(frameBytes: number): void {
    this.#received.add(frameBytes + sizeBytes);
  }

  /** A frame is sent; its size field is counted too. */
  sent(bytes: number): void {
    this.#sent.add(bytes);
  }

  /** A request of a supported API begins. */
  begin(key: number, pending: PendingResponse): RequestTiming {
    const meter = (this.#apis[key] ??= this.#requests.api('kafka', findApi(key)?.name ?? String(key)));
    const timing = this.#requests.begin(meter, pending.begunMs, pending.arrivedMs);
    pending.timing = timing;
    return timing;
  }
}
