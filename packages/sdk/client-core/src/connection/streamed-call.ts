/** Reads the responses of a streaming call one after another. The stream is paused while the caller reads none. */
import { RpcError, type RpcMethod, type RpcStream } from '@ottla/base';
import type { ServerAddress } from '../arguments/address.ts';
import { errorOfRpc } from '../errors/from-server.ts';
import { ChangedClusterError, NotPrimaryError } from './cluster-check.ts';
import type { Connection } from './connection.ts';

/** A call with several responses. */
export interface StreamedCall<Request, Response> {
  readonly method: RpcMethod<Request, Response>;
  readonly request: Request;
  /** The subject of an error message. */
  readonly about: string;
  /** Whether a response is the last one. A stream that ends without it is incomplete. */
  readonly isLast: (response: Response) => boolean;
}

/**
 * Yields the responses up to the last one. Throws a client error if the stream ends earlier. If a server cannot be
 * reached, the next one is tried, as long as no response has arrived.
 */
export async function* responsesOf<Request, Response>(
  connection: Connection,
  call: StreamedCall<Request, Response>,
): AsyncGenerator<Response> {
  const { bootstrapServers } = connection.settings;
  const servers = [...bootstrapServers];
  for (const [at, server] of servers.entries()) {
    const incoming = new Incoming(connection, server, call);
    let hasBegun = false;
    try {
      for (;;) {
        const response = await incoming.next();
        hasBegun = true;
        yield response;
        if (call.isLast(response)) return;
      }
    } catch (thrown) {
      if (!(thrown instanceof RpcError)) throw thrown;
      // The server may accept the call when the client has compared its addresses, or has accepted the new cluster.
      const mayPass = thrown instanceof NotPrimaryError || thrown instanceof ChangedClusterError;
      if (mayPass && servers.length === bootstrapServers.length) {
        servers.push(server);
        await connection.channels.cluster.whenCompared();
      }
      const isAway = thrown.code === 'unavailable' || thrown.code === 'deadlineExceeded';
      if (hasBegun || !isAway || at === servers.length - 1) throw errorOfRpc(thrown, call.about);
    } finally {
      incoming.close();
    }
  }
}

/** Buffers one response. */
class Incoming<Request, Response> {
  readonly #connection: Connection;
  readonly #stream: RpcStream<Request>;
  readonly #responses: Response[] = [];
  #endError: RpcError | undefined;
  #wake: () => void = () => undefined;

  constructor(connection: Connection, server: ServerAddress, { method, request }: StreamedCall<Request, Response>) {
    this.#connection = connection;
    const fail = (error: RpcError): void => {
      this.#endError ??= error;
      this.#wake();
    };
    this.#stream = connection.channels.to(server).open(
      method,
      {
        message: (response) => {
          this.#responses.push(response);
          this.#stream.pause();
          this.#wake();
        },
        drained: () => undefined,
        ended: () => fail(new RpcError('unavailable', 'the server ended its response before the last part')),
        failed: fail,
      },
      { metadata: connection.callMetadata },
    );
    this.#stream.write(request);
    this.#stream.end();
  }

  async next(): Promise<Response> {
    const { timers } = this.#connection.platform;
    const { requestTimeoutMs } = this.#connection.settings;
    for (;;) {
      const response = this.#responses.shift();
      if (response !== undefined) return response;
      if (this.#endError !== undefined) throw this.#endError;
      this.#stream.resume();
      await new Promise<void>((resolve) => {
        const timer = timers.after(requestTimeoutMs, () => {
          this.#endError ??= new RpcError('deadlineExceeded', `nothing was received within ${requestTimeoutMs} ms`);
          resolve();
        });
        this.#wake = () => {
          timer.cancel();
          resolve();
        };
      });
    }
  }

  close(): void {
    if (this.#endError === undefined) this.#stream.abort(new RpcError('cancelled', 'the response is no longer needed'));
  }
}
