/**
 * A minimal Kafka client: one connection, pipelined requests, responses by correlation id. It knows only the protocol.
 * A request that was written but got no response has an unknown outcome.
 */

import { type ByteConnection, type ByteNetwork, type ConnectionHandler, messageOf, type Timers } from '@ottla/base';
import {
  type ApiDescriptor,
  FrameSplitter,
  openResponse,
  type Reader,
  startRequest,
  type Writer,
} from '@ottla/kafka-protocol';
import { connectWithinMs, responseWithinMs } from '../limits.ts';

/** A call without a response. */
export class CallFailed extends Error {}

/** A request with its API key and version. */
export interface Call<Result> {
  readonly key: number;
  readonly version: number;
  readonly write: (writer: Writer) => void;
  readonly read: (body: Reader) => Result;
}

/** A request in one version of its API. */
export function callOf<Request, Result>(
  api: ApiDescriptor<unknown, Request, Result, never>,
  version: number,
  request: NoInfer<Request>,
): Call<Result> {
  return {
    key: api.key,
    version,
    write: (writer) => api.encodeRequest(writer, request, version),
    read: (body) => api.decodeResponse(body, version),
  };
}

interface Pending {
  readonly key: number;
  readonly version: number;
  receive(body: Reader): void;
  fail(error: CallFailed): void;
}

/** The options of the client. */
export interface KafkaClientOptions {
  readonly network: ByteNetwork;
  readonly timers: Timers;
  readonly host: string;
  readonly port: number;
  readonly clientId: string;
  /** The connection was lost, or could not be opened. */
  readonly onDropped?: () => void;
}

/** A client with at most one connection, which it opens on demand. */
export class KafkaClient {
  readonly #options: KafkaClientOptions;
  #connection: Promise<ByteConnection> | undefined;
  #open: ByteConnection | undefined;
  readonly #pending = new Map<number, Pending>();
  #correlation = 0;
  #isClosed = false;

  constructor(options: KafkaClientOptions) {
    this.#options = options;
  }

  /** Connects if there is no connection. */
  async connect(): Promise<void> {
    if (this.#isClosed) throw new CallFailed('the client was closed');
    this.#connection ??= this.#dial();
    await this.#connection;
  }

  /** Sends immediately, in the order of the calls, and resolves with the response. */
  async call<Result>(call: Call<Result>): Promise<Result> {
    await this.connect();
    const connection = this.#open;
    if (connection === undefined) throw new CallFailed('the connection is closed');
    return new Promise((resolve, reject) => {
      const correlationId = this.#send(connection, call);
      const timer = this.#options.timers.after(responseWithinMs, () => {
        this.#drop(new CallFailed(`no answer in ${responseWithinMs} ms`));
      });
      this.#pending.set(correlationId, {
        key: call.key,
        version: call.version,
        receive: (body) => {
          timer.cancel();
          resolve(call.read(body));
        },
        fail: (error) => {
          timer.cancel();
          reject(error);
        },
      });
    });
  }

  /** Sends a request that has no response. */
  async notify(call: Call<void>): Promise<void> {
    await this.connect();
    if (this.#open !== undefined) this.#send(this.#open, call);
  }

  /** Closes the connection for good. Calls in flight fail with an unknown outcome. */
  close(): void {
    this.#isClosed = true;
    this.#drop(new CallFailed('the client dropped the connection'));
  }

  #send(connection: ByteConnection, call: Call<unknown>): number {
    const correlationId = this.#correlation;
    this.#correlation += 1;
    const { clientId } = this.#options;
    const writer = startRequest({ requestApiKey: call.key, requestApiVersion: call.version, correlationId, clientId });
    call.write(writer);
    connection.write(writer.finishFrame());
    return correlationId;
  }

  async #dial(): Promise<ByteConnection> {
    const { network, host, port } = this.#options;
    const splitter = new FrameSplitter();
    try {
      return await network.connect({ host, port, timeoutMs: connectWithinMs }, (connection) => {
        this.#open = connection;
        return this.#handler(connection, splitter);
      });
    } catch (error) {
      this.#connection = undefined;
      this.#options.onDropped?.();
      throw new CallFailed(messageOf(error));
    }
  }

  #handler(connection: ByteConnection, splitter: FrameSplitter): ConnectionHandler {
    return {
      data: (chunk) => {
        for (const frame of splitter.push(chunk.slice())) this.#take(frame);
      },
      drained: () => undefined,
      ended: () => {
        if (this.#open === connection) this.#drop(new CallFailed('the broker ended the connection'));
      },
      closed: () => {
        if (this.#open === connection) this.#drop(new CallFailed('the connection broke'));
      },
    };
  }

  #take(frame: Uint8Array): void {
    const correlationId = new DataView(frame.buffer, frame.byteOffset, 4).getInt32(0);
    const [first] = this.#pending.keys();
    const pending = this.#pending.get(correlationId);
    if (pending === undefined) return;
    if (first !== correlationId) {
      this.#drop(new CallFailed(`answer ${correlationId} came before ${String(first)}`));
      return;
    }
    this.#pending.delete(correlationId);
    pending.receive(openResponse(frame, pending.key, pending.version).body);
  }

  #drop(error: CallFailed): void {
    const connection = this.#open;
    this.#open = undefined;
    this.#connection = undefined;
    connection?.destroy();
    const pending = [...this.#pending.values()];
    this.#pending.clear();
    this.#options.onDropped?.();
    for (const call of pending) call.fail(error);
  }
}
