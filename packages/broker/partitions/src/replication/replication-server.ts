import {
  type BrokerEpoch,
  type BrokerId,
  ErrorCode,
  RpcError,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  serve,
} from '@ottla/base';
import { hasCapability, type MetadataImage } from '@ottla/metadata-core';
import { type ReplicateRequest, type ReplicateResponse, type ReplicationHello, replicationService } from '@ottla/rpc';
import { type FeedContext, ReplicaFeed } from './replica-feed.ts';

/** An open stream of a follower. */
interface OpenStream {
  readonly follower: number;
  readonly feed: ReplicaFeed;
  readonly stream: RpcStream<ReplicateResponse>;
}

/** What the server needs from its broker. */
export interface ReplicationContext extends Omit<FeedContext, 'sharesMessages' | 'sendsArrivalTimes'> {
  readonly nodeId: BrokerId;
  readonly image: () => MetadataImage;
}

/**
 * The service with which other brokers replicate partitions from this one. The peer port opens before the broker exists, so the broker is
 * attached later. Until then, and after the broker has stopped, followers get an error that they can retry.
 */
export class ReplicationServer {
  readonly registration: RpcRegistration = serve(replicationService.replicate, (stream) => this.#serve(stream));
  readonly #open = new Set<OpenStream>();
  #context: ReplicationContext | undefined;

  attach(context: ReplicationContext): void {
    this.#context = context;
  }

  /** Ends all streams. */
  close(): void {
    this.#context = undefined;
    for (const { feed, stream } of this.#open) {
      feed.close();
      stream.end();
    }
    this.#open.clear();
  }

  #serve(stream: RpcStream<ReplicateResponse>): RpcStreamHandler<ReplicateRequest> {
    let open: OpenStream | undefined;
    let isRefused = false;
    const close = (): void => {
      if (open === undefined) return;
      this.#open.delete(open);
      open.feed.close();
      open = undefined;
    };
    const end = (): void => {
      close();
      stream.end();
    };
    return {
      message: (request) => {
        if (isRefused) return;
        if (open === undefined) {
          open = this.#begin(stream, request.hello);
          if (open === undefined) {
            isRefused = true;
            return;
          }
          this.#endEarlier(open.follower);
          this.#open.add(open);
        }
        open.feed.take(request);
      },
      drained: () => open?.feed.drained(),
      ended: end,
      failed: close,
      closing: end,
    };
  }

  /**
   * Closes a follower's earlier streams. Late subscriptions on one of them would replace the current ones and end with its connection, and
   * the follower would wait for records forever.
   */
  #endEarlier(follower: number): void {
    for (const earlier of this.#open) {
      if (earlier.follower !== follower) continue;
      this.#open.delete(earlier);
      earlier.feed.close();
      earlier.stream.abort(new RpcError('cancelled', `broker ${follower} has opened another stream`));
    }
  }

  /** Checks the follower's first message. A previous process of that broker is rejected by its epoch. */
  #begin(stream: RpcStream<ReplicateResponse>, hello: ReplicationHello | undefined): OpenStream | undefined {
    const context = this.#context;
    if (context === undefined) {
      stream.abort(new RpcError('unavailable', 'this broker does not serve its partitions yet'));
      return undefined;
    }
    const image = context.image();
    const { clusterId } = image.cluster;
    const registered = image.brokers.get((hello?.from ?? -1) as BrokerId);
    if (hello === undefined || hello.clusterId !== clusterId || hello.to !== context.nodeId) {
      const message = `this is node ${context.nodeId} of cluster ${clusterId}; correct the address of the node that you want`;
      stream.abort(new RpcError('failedPrecondition', message));
      return undefined;
    }
    if (registered !== undefined && registered.epoch > hello.fromEpoch) {
      const message = `broker ${hello.from} has registered again with epoch ${registered.epoch}`;
      stream.abort(new RpcError('failedPrecondition', message, { kafkaCode: ErrorCode.STALE_BROKER_EPOCH }));
      return undefined;
    }
    stream.write({
      welcome: { clusterId, nodeId: context.nodeId },
      batches: [],
      progress: [],
      divergences: [],
      refusals: [],
    });
    const follower = { id: hello.from as BrokerId, epoch: hello.fromEpoch as BrokerEpoch };
    const sharesMessages = (): boolean => hasCapability(context.image(), 'sharedMessages');
    const sendsArrivalTimes = (): boolean => hasCapability(context.image(), 'arrivalTimes');
    const feed = new ReplicaFeed(stream, follower, { ...context, sharesMessages, sendsArrivalTimes });
    return { follower: hello.from, feed, stream };
  }
}
