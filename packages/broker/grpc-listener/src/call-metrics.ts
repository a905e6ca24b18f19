/**
 * The metrics of the gRPC listener. Unary calls and the requests of streams are counted in the same way, by the name of
 * their method.
 */
import type { PublishRecord } from '@ottla/rpc';
import type { ApiMeter, RequestMetrics, RequestTiming } from '@ottla/services';

export class CallMetrics {
  readonly #requests: RequestMetrics;
  readonly #bytes: ReturnType<RequestMetrics['bytes']>;
  readonly #apis = new Map<string, ApiMeter>();

  constructor(requests: RequestMetrics) {
    this.#requests = requests;
    this.#bytes = requests.bytes('grpc');
  }

  /** The metrics of a method. A stream gets them once, and reuses them for all its requests. */
  api(method: string): ApiMeter {
    const known = this.#apis.get(method);
    if (known !== undefined) return known;
    const meter = this.#requests.api('grpc', method);
    this.#apis.set(method, meter);
    return meter;
  }

  /** A request with this many bytes of records begins. */
  begin(meter: ApiMeter, bytes: number): RequestTiming {
    this.#bytes.received.add(bytes);
    return this.#requests.begin(meter);
  }

  /** A unary call received this many bytes of records. */
  received(bytes: number): void {
    this.#bytes.received.add(bytes);
  }

  /** This many bytes of records are sent. */
  sent(bytes: number): void {
    this.#bytes.sent.add(bytes);
  }

  /** Runs a unary call and measures it. */
  unary<Response>(method: string, serve: () => Promise<Response>): Promise<Response> {
    const timing = this.begin(this.api(method), 0);
    const response = serve().finally(() => timing.responded());
    timing.handled();
    return response;
  }
}

/** The size of keys, values and headers in bytes. */
export function payloadBytes(records: readonly PublishRecord[]): number {
  let bytes = 0;
  for (const { key, value, headers } of records) {
    bytes += (key?.length ?? 0) + (value?.length ?? 0);
    for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  }
  return bytes;
}
