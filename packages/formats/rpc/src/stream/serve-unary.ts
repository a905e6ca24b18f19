/** Serves a method with one request and one response by a function. */
import {
  type RpcCallInfo,
  RpcError,
  type RpcMethod,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  serve,
} from '@ottla/base';
import { asRpcError } from './as-rpc-error.ts';

/**
 * Returns the response to a request. If it throws an `RpcError`, the call ends with it; any other error becomes
 * `internal`.
 */
export type UnaryHandler<Request, Response> = (request: Request, call: RpcCallInfo) => Response | Promise<Response>;

export function serveUnary<Request, Response>(
  method: RpcMethod<Request, Response>,
  handle: UnaryHandler<Request, Response>,
): RpcRegistration {
  return serve(method, (stream, call) => new UnaryServing(method.path, stream, (request) => handle(request, call)));
}

class UnaryServing<Request, Response> implements RpcStreamHandler<Request> {
  readonly #path: string;
  readonly #stream: RpcStream<Response>;
  readonly #handle: (request: Request) => Response | Promise<Response>;
  #hasRequest = false;
  #hasFailed = false;

  constructor(path: string, stream: RpcStream<Response>, handle: (request: Request) => Response | Promise<Response>) {
    this.#path = path;
    this.#stream = stream;
    this.#handle = handle;
  }

  message(request: Request): void {
    if (this.#hasRequest) {
      this.#fail(new RpcError('invalidArgument', `${this.#path} accepts one request; more than one was sent`));
      return;
    }
    this.#hasRequest = true;
    void this.#respond(request);
  }

  drained(): void {
    // A single response always fits into the queue.
  }

  ended(): void {
    if (!this.#hasRequest)
      this.#fail(new RpcError('invalidArgument', `${this.#path} needs one request; none was sent`));
  }

  failed(): void {
    this.#hasFailed = true;
  }

  async #respond(request: Request): Promise<void> {
    try {
      const response = await this.#handle(request);
      if (this.#hasFailed) return;
      this.#stream.write(response);
      this.#stream.end();
    } catch (thrown) {
      this.#fail(asRpcError(thrown));
    }
  }

  #fail(error: RpcError): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#stream.abort(error);
  }
}
