/** The stream of produce requests to one node, and the limit of requests in flight. */
import type { Connection } from '@ottla/client-core';
import { RequestStream, type ServerAddress } from '@ottla/client-core';
import { logService, type ProduceRequest, type ProduceResponse } from '@ottla/rpc';
import type { ProducerSettings } from '../options.ts';
import { InFlightLimit } from './in-flight-limit.ts';

export type ProduceStream = RequestStream<ProduceRequest, ProduceResponse> & { readonly limit: InFlightLimit };

/** The streams by node. If the address of a node changes, it gets a new stream. */
export class ProduceStreams {
  readonly #connection: Connection;
  readonly #settings: ProducerSettings;
  readonly #drained: () => void;
  readonly #streams = new Map<
    number,
    { readonly key: string; readonly address: ServerAddress; readonly stream: ProduceStream }
  >();

  constructor(connection: Connection, settings: ProducerSettings, drained: () => void) {
    this.#connection = connection;
    this.#settings = settings;
    this.#drained = drained;
  }

  to(nodeId: number, address: ServerAddress): ProduceStream {
    const key = `${address.host}:${address.port}`;
    const known = this.#streams.get(nodeId);
    if (known?.key === key) return known.stream;
    known?.stream.close();
    const { channels, platform, settings } = this.#connection;
    const requests = new RequestStream(channels.streams(address, logService.produce), {
      timers: platform.timers,
      clientId: settings.clientId,
      drained: this.#drained,
      lendsRequests: true,
      budget: { bytesOf, applies: 'afterBreak', mayUpload: true },
    });
    const stream = Object.assign(requests, { limit: new InFlightLimit(this.#settings) });
    this.#streams.set(nodeId, { key, address, stream });
    return stream;
  }

  close(): void {
    for (const { stream } of this.#streams.values()) stream.close();
    this.#streams.clear();
  }
}

/** More than the topic id, the numbers and the framing of a request with one partition. */
const fieldBytes = 80;

function bytesOf({ partitions, transactionalId = '' }: ProduceRequest): number {
  return partitions.reduce(
    (sum, { topic, batches }) => sum + topic.length + batches.length + fieldBytes,
    transactionalId.length,
  );
}
