/**
 * The outgoing stream to another node. After a failure it is opened again on a new connection, because a dead
 * connection, or one to an old address, may report no error.
 *
 *     waiting --after a pause--> opening --welcome--> open
 *        ^                          |                   |
 *        `------ failure -----------'<------------------'        closed: from any state, final
 *
 * Messages wait in a bounded queue. If it is full, the oldest are dropped and reported. The receiver acknowledges each frame
 * with a heartbeat. A stream without heartbeats is closed and opened again.
 */
import { assert, backoffMs, type RpcChannel, RpcError, type RpcStream, type Timer, type Timers } from '@ottla/base';
import { bytesOf, type Message, type NodeId } from '@ottla/raft-core';
import { type DeliverRequest, type DeliverResponse, type RaftHello, raftService } from '@ottla/rpc';
import {
  frameBytesMax,
  linkBytesPerMsMin,
  linkQueueBytesMax,
  linkQueueMessagesMax,
  linkSilenceMsMax,
  linkSilenceMsMost,
  reconnectMsMax,
  reconnectMsMin,
} from '../limits.ts';
import { toWire } from './wire-messages.ts';

export interface PeerLinkOptions {
  /** Opens a connection to a known address of the node. Called for each attempt. */
  readonly connect: () => RpcChannel;
  readonly timers: Timers;
  /** A number from 0 to below 1, so that nodes do not reconnect at the same moment. */
  readonly chance: () => number;
  readonly hello: Pick<RaftHello, 'clusterId' | 'from' | 'to'>;
  /** The rest of the hello, which can change between two attempts. */
  readonly details: () => Omit<RaftHello, 'clusterId' | 'from' | 'to'>;
  /** Messages were dropped. */
  readonly dropped: () => void;
  /** The other node has accepted the stream. */
  readonly opened: () => void;
  /** The stream has failed or could not be opened. The link tries again. `isAnnounced`: the other node ended it in order to stop. */
  readonly broken: (error: RpcError, wasOpen: boolean, isAnnounced: boolean) => void;
}

interface Queued {
  readonly message: Message;
  readonly bytes: number;
}

export class PeerLink {
  readonly #options: PeerLinkOptions;
  #phase: 'waiting' | 'opening' | 'open' | 'closed' = 'waiting';
  #channel: RpcChannel | undefined;
  #stream: RpcStream<DeliverRequest> | undefined;
  #isStreamFull = false;
  #queue: Queued[] = [];
  #queuedBytes = 0;
  #failures = 0;
  #timer: Timer | undefined;
  /** Runs while a frame has no response. */
  #heartbeatTimer: Timer | undefined;
  /** Additional milliseconds for large frames. */
  #graceMs = 0;
  /** Successive streams that were closed because the other node did not respond in time. */
  #silentStreams = 0;
  /** The response is late. It gets more time if earlier streams were silent too. */
  #isLate = false;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.#open();
  }

  get to(): NodeId {
    return this.#options.hello.to as NodeId;
  }

  get isOpen(): boolean {
    return this.#phase === 'open';
  }

  /** Adds a message to the current frame, which is sent with the next `flush` or when it is full. */
  send(message: Message): void {
    const bytes = sizeOf(message);
    this.#queue.push({ message, bytes });
    this.#queuedBytes += bytes;
    if (this.#queuedBytes >= frameBytesMax || this.#queue.length >= linkQueueMessagesMax) this.flush();
    let dropped = 0;
    while (this.#queue.length - dropped > linkQueueMessagesMax || this.#queuedBytes > linkQueueBytesMax) {
      if (this.#queue.length - dropped <= 1) break;
      this.#queuedBytes -= this.#queue[dropped]?.bytes ?? 0;
      dropped += 1;
    }
    if (dropped === 0) return;
    this.#queue.splice(0, dropped);
    this.#options.dropped();
  }

  flush(): void {
    while (this.#phase === 'open' && !this.#isStreamFull && this.#queue.length > 0) {
      assert(this.#stream !== undefined, 'an open link has a stream');
      const frame = this.#takeFrame();
      this.#isStreamFull = !this.#stream.write({ messages: frame.map(({ message }) => toWire(message)) });
      this.#expectHeartbeat(this.#stream, frame);
    }
  }

  /** Connects immediately if the link is not open, because there is a new address. */
  retry(): void {
    if (this.#phase === 'open' || this.#phase === 'closed') return;
    this.#timer?.cancel();
    this.#endStream('the node has another address');
    this.#failures = 0;
    this.#open();
  }

  /** Ends a pause, because the other node is running. */
  wake(): void {
    if (this.#phase !== 'waiting') return;
    this.#timer?.cancel();
    this.#failures = 0;
    this.#open();
  }

  close(): void {
    if (this.#phase === 'closed') return;
    this.#phase = 'closed';
    this.#timer?.cancel();
    this.#endStream('the link to this node is no longer needed');
    this.#channel?.close();
  }

  /** Ends the current stream. */
  #endStream(reason: string): void {
    this.#stopWaiting();
    const stream = this.#stream;
    this.#stream = undefined;
    stream?.abort(new RpcError('cancelled', reason));
  }

  #open(): void {
    const { connect, hello, details } = this.#options;
    this.#phase = 'opening';
    this.#isStreamFull = false;
    this.#channel?.close();
    const channel = connect();
    this.#channel = channel;
    const stream = channel.open(raftService.deliver, {
      message: (response) => this.#onResponse(stream, response),
      drained: () => {
        if (this.#stream !== stream) return;
        this.#isStreamFull = false;
        this.flush();
      },
      ended: () => this.#onStreamFailure(stream, new RpcError('unavailable', 'the other node ended the stream'), true),
      failed: (error) => this.#onStreamFailure(stream, error),
    });
    this.#stream = stream;
    stream.write({ hello: { ...hello, ...details() }, messages: [] });
    this.#expectHeartbeat(stream, []);
  }

  #expectHeartbeat(stream: RpcStream<DeliverRequest>, frame: readonly Queued[]): void {
    this.#graceMs += frame.reduce((sum, { bytes }) => sum + bytes, 0) / linkBytesPerMsMin;
    this.#heartbeatTimer ??= this.#waitForHeartbeat(stream, linkSilenceMsMax);
  }

  /** Fails the stream if no heartbeat arrives in `ms`. Large frames and earlier silent streams extend the wait. */
  #waitForHeartbeat(stream: RpcStream<DeliverRequest>, ms: number): Timer {
    return this.#options.timers.after(ms, () => {
      const graceMs = this.#graceMs + (this.#isLate ? 0 : this.#extraWaitMs);
      this.#graceMs = 0;
      this.#isLate = true;
      this.#heartbeatTimer = graceMs >= 1 ? this.#waitForHeartbeat(stream, graceMs) : undefined;
      if (this.#heartbeatTimer === undefined) this.#onSilence(stream);
    });
  }

  /** The additional time for a late response. */
  get #extraWaitMs(): number {
    return Math.min(linkSilenceMsMax * this.#silentStreams, linkSilenceMsMost - linkSilenceMsMax);
  }

  #onSilence(stream: RpcStream<DeliverRequest>): void {
    this.#silentStreams += 1;
    const error = new RpcError('unavailable', `node ${this.to} sends no heartbeat; the stream to it is opened again`);
    this.#onStreamFailure(stream, error);
    stream.abort(error);
  }

  #stopWaiting(): void {
    this.#heartbeatTimer?.cancel();
    this.#heartbeatTimer = undefined;
    this.#graceMs = 0;
    this.#isLate = false;
  }

  /** Handles a heartbeat. It may acknowledge an earlier frame than the last one. */
  #onHeartbeat(stream: RpcStream<DeliverRequest>): void {
    const graceMs = this.#graceMs;
    if (!this.#isLate) this.#silentStreams = 0;
    this.#stopWaiting();
    if (!this.#isStreamFull) return;
    this.#graceMs = graceMs;
    this.#heartbeatTimer = this.#waitForHeartbeat(stream, linkSilenceMsMax);
  }

  /** The first response is the welcome, the others are heartbeats. */
  #onResponse(stream: RpcStream<DeliverRequest>, { clusterId, nodeId }: DeliverResponse): void {
    if (this.#stream !== stream) return;
    this.#onHeartbeat(stream);
    if (this.#phase !== 'opening') return;
    const { hello } = this.#options;
    if (clusterId !== hello.clusterId || nodeId !== hello.to) {
      const error = new RpcError(
        'failedPrecondition',
        `node ${nodeId} of cluster ${clusterId} responded at the address of node ${hello.to} of cluster ${hello.clusterId}; correct that address`,
      );
      this.#onStreamFailure(stream, error);
      stream.abort(error);
      return;
    }
    this.#phase = 'open';
    this.#failures = 0;
    this.#options.opened();
    this.flush();
  }

  /** Reports sent and waiting messages as dropped: sent ones may be lost, and waiting ones will be outdated. */
  #onStreamFailure(stream: RpcStream<DeliverRequest>, error: RpcError, isAnnounced = false): void {
    if (this.#stream !== stream || this.#phase === 'closed') return;
    this.#stream = undefined;
    this.#stopWaiting();
    const wasOpen = this.#phase === 'open';
    this.#phase = 'waiting';
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#options.broken(error, wasOpen, isAnnounced);
    this.#options.dropped();
    const { timers, chance } = this.#options;
    this.#failures += 1;
    const pauseMs = backoffMs({ firstMs: reconnectMsMin, maxMs: reconnectMsMax }, this.#failures, chance());
    this.#timer = timers.after(pauseMs, () => this.#open());
  }

  #takeFrame(): readonly Queued[] {
    let bytes = 0;
    let count = 0;
    for (const queued of this.#queue) {
      bytes += queued.bytes;
      if (bytes > frameBytesMax && count > 0) break;
      count += 1;
    }
    const taken = this.#queue.splice(0, count);
    for (const queued of taken) this.#queuedBytes -= queued.bytes;
    return taken;
  }
}

/** The approximate size of a message in bytes. */
function sizeOf(message: Message): number {
  const envelope = 64;
  if (message.kind === 'snapshotChunk') return envelope + message.bytes.byteLength;
  if (message.kind !== 'append') return envelope;
  return message.entries.reduce((sum, entry) => sum + bytesOf(entry), envelope);
}
