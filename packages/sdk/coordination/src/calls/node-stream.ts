/**
 * The stream to one node. First the node is asked to describe the cluster. So requests are sent only to a node that
 * responds, and an unreachable node never gets one.
 *
 *   probing ──responded──▶ open ──replaced by another stream──▶ retired ──nothing in flight──▶ closed
 */
import { RpcError } from '@ottla/base';
import { type Connection, RequestStream, type ServerAddress } from '@ottla/client-core';
import { type CallRequest, type CallResponse, clusterService, type DescribeClusterResponse } from '@ottla/rpc';
import { probeMsMax } from '../limits.ts';
import { bytesOfCall, packedCalls } from './packed-calls.ts';

/** The result of a request. `sent`: the node may have begun it. */
export type StreamEnd =
  | { readonly kind: 'responded'; readonly response: CallResponse }
  | { readonly kind: 'failed'; readonly error: RpcError; readonly sent: boolean };

export class NodeStream {
  readonly server: ServerAddress;
  /** Resolves with the node's response or with the error. Never rejects. */
  readonly probed: Promise<DescribeClusterResponse | RpcError>;
  readonly #stream: RequestStream<CallRequest, CallResponse>;
  #isRetired = false;
  #lastServedMs = -Infinity;
  /** When the first request was sent that has been refused since the last success. */
  #refusingSinceMs: number | undefined;

  /** `over` is called when the node is gone or shutting down. */
  constructor(connection: Connection, server: ServerAddress, over: (stream: NodeStream) => void) {
    const { platform, settings, channels, callMetadata } = connection;
    this.server = server;
    const channel = channels.to(server);
    this.#stream = new RequestStream(packedCalls(channel, platform.timers), {
      timers: platform.timers,
      clientId: settings.clientId,
      endsWhenDrained: true,
      timesOutAlone: true,
      budget: { bytesOf: bytesOfCall, applies: 'always' },
      over: () => over(this),
    });
    const deadlineMs = Math.min(probeMsMax, settings.requestTimeoutMs);
    this.probed = channel
      .unary(clusterService.describeCluster, {}, { deadlineMs, metadata: callMetadata })
      .catch((thrown: unknown) => (thrown instanceof RpcError ? thrown : new RpcError('internal', String(thrown))));
  }

  /** Sends a request. `end` is called once. */
  send(request: Omit<CallRequest, 'correlationId'>, timeoutMs: number, end: (end: StreamEnd) => void): void {
    this.#stream.send((correlationId) => ({ ...request, correlationId }), timeoutMs, {
      responded: (response) => {
        this.#closeWhenIdle();
        end({ kind: 'responded', response });
      },
      failed: (error, sent) => {
        this.#closeWhenIdle();
        end({ kind: 'failed', error, sent });
      },
    });
  }

  /** The node completed a request that requires the metadata leader. */
  served(nowMs: number): void {
    this.#lastServedMs = nowMs;
    this.#refusingSinceMs = undefined;
  }

  /**
   * The node refused a request that was sent at this time. Returns since when it has completed no request that requires
   * the metadata leader.
   */
  refused(askedMs: number): number {
    this.#refusingSinceMs ??= Math.max(askedMs, this.#lastServedMs);
    return this.#refusingSinceMs;
  }

  /** No further requests are sent here. Those in flight may complete. */
  retire(): void {
    this.#isRetired = true;
    this.#closeWhenIdle();
  }

  /** Rejects the requests in flight. */
  close(): void {
    this.#isRetired = true;
    this.#stream.close();
  }

  get isIdle(): boolean {
    return this.#stream.inFlight === 0;
  }

  #closeWhenIdle(): void {
    if (this.#isRetired && this.isIdle) this.#stream.close();
  }
}
