import {
  type BrokerId,
  RpcError,
  type RpcMethod,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  serve,
  type Timers,
} from '@ottla/base';
import {
  type CarryRequest,
  type CarryResponse,
  PackWriter,
  type PeerCall,
  type PeerResult,
  peerCallsService,
} from '@ottla/rpc';
import { peerCallsMax } from '../limits.ts';

/** Serves one call. It must not reject, and its effects up to the first `await` have the order of the calls. */
export type PeerHandler<Request, Response> = (request: Request) => Promise<Response>;

export interface PeerServerContext {
  readonly nodeId: BrokerId;
  readonly clusterId: () => string;
  readonly timers: Pick<Timers, 'next'>;
}

/** The latest stream of a broker. */
interface Carrier {
  readonly brokerEpoch: number;
  readonly streamNumber: number;
  readonly stream: RpcStream<CarryResponse>;
  readonly results: PackWriter<PeerResult>;
  isOpen: boolean;
  inFlight: number;
}

/**
 * Serves the calls of brokers, also those of this one. The peer port opens before the broker exists, so the broker is
 * attached later.
 *
 * Calls of one broker begin in the order in which it made them, or never. A call on a stream that the broker has given
 * up must not follow its repetition: a late marker would end the next transaction. So a new stream ends the earlier ones.
 */
export class PeerCallServer {
  readonly registration: RpcRegistration = serve(peerCallsService.carry, (stream) => this.#serve(stream));
  readonly #methods = new Map<string, { method: RpcMethod<unknown, unknown>; handler: PeerHandler<never, unknown> }>();
  readonly #carriers = new Map<number, Carrier>();
  #context: PeerServerContext | undefined;

  attach(context: PeerServerContext): void {
    this.#context = context;
  }

  handle<Request, Response>(method: RpcMethod<Request, Response>, handler: PeerHandler<Request, Response>): void {
    this.#methods.set(method.path, { method, handler });
  }

  /** A call of this broker to itself. */
  async callHere<Request, Response>(
    { path }: RpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response | undefined> {
    return (await this.#methods.get(path)?.handler(request as never)) as Response | undefined;
  }

  close(): void {
    this.#context = undefined;
    for (const carrier of this.#carriers.values()) end(carrier);
  }

  #serve(stream: RpcStream<CarryResponse>): RpcStreamHandler<CarryRequest> {
    let carrier: Carrier | undefined;
    let isFirst = true;
    const ended = (): void => (carrier === undefined ? stream.end() : end(carrier));
    return {
      message: (pack) => {
        if (isFirst) carrier = this.#begin(stream, pack);
        isFirst = false;
        for (const call of pack.calls) if (carrier?.isOpen === true) this.#call(carrier, call);
      },
      drained: () => stream.resume(),
      ended,
      closing: ended,
      failed: () => {
        if (carrier !== undefined) stop(carrier);
      },
    };
  }

  /** Accepts a broker's stream, and ends its earlier one. Aborts the stream if it is outdated, is for another node, or comes too early. */
  #begin(stream: RpcStream<CarryResponse>, { hello, streamNumber }: CarryRequest): Carrier | undefined {
    const context = this.#context;
    if (context === undefined) {
      stream.abort(new RpcError('unavailable', 'this broker does not serve calls yet'));
      return undefined;
    }
    if (hello?.clusterId !== context.clusterId() || hello.to !== context.nodeId) {
      stream.abort(
        new RpcError('failedPrecondition', `this is node ${context.nodeId} of cluster ${context.clusterId()}`),
      );
      return undefined;
    }
    const earlier = this.#carriers.get(hello.from);
    if (earlier !== undefined && (hello.fromEpoch - earlier.brokerEpoch || streamNumber - earlier.streamNumber) <= 0) {
      stream.abort(new RpcError('failedPrecondition', `broker ${hello.from} has opened a later stream`));
      return undefined;
    }
    if (earlier !== undefined) end(earlier);
    const results = new PackWriter<PeerResult>({
      timers: context.timers,
      write: (items) => {
        if (!stream.write({ results: items })) stream.pause();
      },
      bytesOf: ({ response }) => response?.length ?? 0,
      failed: () => stop(carrier),
    });
    const carrier: Carrier = { brokerEpoch: hello.fromEpoch, streamNumber, stream, results, isOpen: true, inFlight: 0 };
    this.#carriers.set(hello.from, carrier);
    return carrier;
  }

  #call(carrier: Carrier, { id, path, request }: PeerCall): void {
    const served = this.#methods.get(path);
    const decoded = carrier.inFlight < peerCallsMax ? served && decode(served.method, request) : undefined;
    if (served === undefined || decoded === undefined) {
      carrier.results.add({ id });
      return;
    }
    carrier.inFlight += 1;
    void served.handler(decoded as never).then((response) => {
      carrier.inFlight -= 1;
      if (carrier.isOpen) carrier.results.add({ id, response: served.method.response.encode(response) });
    });
  }
}

function decode(method: RpcMethod<unknown, unknown>, request: Uint8Array): unknown {
  try {
    return method.request.decode(request);
  } catch (error) {
    if (error instanceof RpcError) return undefined;
    throw error;
  }
}

function stop(carrier: Carrier): void {
  carrier.isOpen = false;
  carrier.results.drop();
}

function end(carrier: Carrier): void {
  if (!carrier.isOpen) return;
  stop(carrier);
  carrier.stream.end();
}
