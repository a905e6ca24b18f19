/**
 * Sends Raft messages over the peer port. Each pair of members has two streams, one for each direction. A stream begins
 * with the cluster id and the ids of both nodes. That message is the hello, and its response the welcome. A stream with
 * wrong ids is refused, so that nodes of two clusters never join each other (FAULT-33).
 */
import {
  alignedTimers,
  assert,
  type Platform,
  type RpcCallInfo,
  RpcError,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  restartGraceMs,
  serve,
  setNewest,
  ThrottledLog,
} from '@ottla/base';
import { type Membership, type Message, membersOf, type NodeId } from '@ottla/raft-core';
import { type DeliverRequest, type DeliverResponse, type RaftHello, raftService } from '@ottla/rpc';
import {
  announcedAddressesMax,
  directoryIdCharsMax,
  leavingMs,
  peerAddressCharsMax,
  peerMessageBytesMax,
} from '../limits.ts';
import { FailureDetector } from './failure-detector.ts';
import { LinkHeartbeats } from './link-heartbeats.ts';
import { PeerLink } from './peer-link.ts';
import { PeerRoute } from './peer-route.ts';
import type { PeerReceiver, PeerTransport } from './peer-transport.ts';
import { fromWire } from './wire-messages.ts';

export interface RpcPeerTransportOptions {
  readonly platform: Pick<Platform, 'rpc' | 'clock' | 'timers' | 'randomness' | 'logger'>;
  readonly clusterId: string;
  readonly id: NodeId;
  /** The address of this node's peer port, `host:port`. Called when a stream is opened. */
  readonly address: () => string;
  /** More addresses of nodes, besides those in their labels. Needed if all nodes of a cluster have moved at once. */
  readonly hints?: ReadonlyMap<NodeId, string>;
  /** The nodes to which a stream is opened at the start, also without a message. They learn the address of this node from it. */
  readonly announcesTo?: () => readonly NodeId[];
  /** The ids in the hellos of this node, besides those of the cluster and the node. */
  readonly identity?: () => Pick<RaftHello, 'bootstrapId' | 'directoryId' | 'directoryCreatedAtMs'>;
  /** Gets every hello, also before the start and from other clusters. Returns false if the sender belongs to another cluster. */
  readonly admits?: (hello: RaftHello, call: RpcCallInfo) => boolean;
}

interface Link {
  readonly link: PeerLink;
  readonly route: PeerRoute;
}

export class RpcPeerTransport implements PeerTransport {
  readonly #options: RpcPeerTransportOptions;
  readonly #log: ThrottledLog;
  readonly #links = new Map<NodeId, Link>();
  /**
   * The addresses of nodes that have contacted this one. A new member does not know the members yet, but must respond.
   */
  readonly #announcedAddresses: Map<NodeId, string>;
  /** Members that have contacted this node before its start. */
  readonly #contactedBeforeStart = new Set<NodeId>();
  #receiver: PeerReceiver | undefined;
  /** Functions that end the incoming streams. */
  readonly #incoming = new Set<() => void>();
  #members: readonly NodeId[] = [];
  #isClosed = false;

  constructor(options: RpcPeerTransportOptions) {
    this.#options = options;
    this.#announcedAddresses = new Map(options.hints);
    const { clock, logger } = options.platform;
    this.#log = new ThrottledLog(logger.child({ component: 'raft.transport' }), clock);
  }

  /** The services for the peer port. Before the start and after the end, callers get an error that they can retry. */
  get registrations(): readonly RpcRegistration[] {
    return [serve(raftService.deliver, (stream, call) => this.#takeStream(stream, call))];
  }

  start(receiver: PeerReceiver): Promise<void> {
    this.#receiver = receiver;
    // Nodes that were refused before the start are backing off. A stream from this node makes them retry at once.
    for (const id of this.#contactedBeforeStart) this.#linkTo(id);
    this.#contactedBeforeStart.clear();
    for (const id of this.#options.announcesTo?.() ?? []) this.#linkTo(id);
    return Promise.resolve();
  }

  send(messages: readonly Message[]): void {
    const touched = new Set<PeerLink>();
    for (const message of messages) {
      const link = this.#linkTo(message.to);
      link?.send(message);
      if (link !== undefined) touched.add(link);
    }
    for (const link of touched) link.flush();
  }

  /** Follows a new membership: closes the links to nodes that have moved, and after a while those to removed nodes. */
  retain(membership: Membership): void {
    this.#members = membersOf(membership);
    for (const [id, { link, route }] of this.#links) {
      const label = membership.labels.get(id) ?? route.label;
      const hasMoved = label !== route.label && label !== route.address;
      route.label = label;
      if (hasMoved) this.#drop(id, link);
      else if (!this.#members.includes(id)) this.#dropLater(id, link);
    }
  }

  addressOf(id: NodeId): string | undefined {
    return this.#links.get(id)?.route.address ?? this.#receiver?.addressOf(id) ?? this.#announcedAddresses.get(id);
  }

  /** Closes all streams. The caller closes the peer port itself. */
  close(): Promise<void> {
    this.#isClosed = true;
    for (const { link } of this.#links.values()) link.close();
    this.#links.clear();
    for (const end of [...this.#incoming]) end();
    return Promise.resolve();
  }

  /** Closes a link after a while, so that a removed node still learns about its removal. */
  #dropLater(id: NodeId, link: PeerLink): void {
    this.#options.platform.timers.after(leavingMs, () => {
      if (!this.#members.includes(id)) this.#drop(id, link);
    });
  }

  #drop(id: NodeId, link: PeerLink): void {
    link.close();
    this.#log.forget(outgoingLogKey(id));
    if (this.#links.get(id)?.link === link) this.#links.delete(id);
  }

  #linkTo(to: NodeId): PeerLink | undefined {
    const known = this.#links.get(to);
    if (known !== undefined || this.#isClosed) return known?.link;
    const route = new PeerRoute(this.#receiver?.addressOf(to), this.#announcedAddresses.get(to));
    if (route.endpoint === undefined) return undefined;
    const link = this.#makeLink(to, route);
    this.#links.set(to, { link, route });
    return link;
  }

  /** Creates the outgoing stream to a node. Its failures feed the failure detector, and make the route try its other address. */
  #makeLink(to: NodeId, route: PeerRoute): PeerLink {
    const { platform, clusterId, id } = this.#options;
    let hasAnnouncedStop = false;
    const detector = new FailureDetector((state) => {
      if (state === 'down') platform.logger[hasAnnouncedStop ? 'info' : 'warn']('raft.peer_down', { peer: to });
      this.#notifyLater((receiver) => receiver.peerChanged(to, state));
    });
    return new PeerLink({
      connect: () => {
        assert(route.endpoint !== undefined, 'a node with a route has an address');
        return platform.rpc.channel({ ...route.endpoint, messageBytesMax: peerMessageBytesMax });
      },
      timers: platform.timers,
      chance: () => platform.randomness.uint32() / 2 ** 32,
      hello: { clusterId, from: id, to },
      details: () => ({
        ...this.#options.identity?.(),
        address: this.#options.address(),
        isGuess: route.address !== route.label,
      }),
      dropped: () => this.#notifyLater((receiver) => receiver.unreachable(to)),
      opened: () => {
        this.#log.over(outgoingLogKey(to), 'peer.reachable', { peer: to, address: route.address });
        detector.opened(route.address);
      },
      broken: (error, wasOpen, isAnnounced) => {
        const { address } = route;
        if (wasOpen) hasAnnouncedStop = isAnnounced;
        // A node that this link has never reached may still be starting.
        const isExpected = wasOpen ? isAnnounced : error.code === 'unavailable';
        const fields = { peer: to, address, code: error.code, error: error.message };
        this.#log.warn(outgoingLogKey(to), 'peer.unreachable', fields, isExpected ? restartGraceMs : 0);
        if (wasOpen) detector.lost();
        else {
          detector.failed(address, error.reason === 'refused');
          route.failed();
        }
      },
    });
  }

  /** Calls the receiver in a later turn, because it must not be called during a call of `send`. */
  #notifyLater(what: (receiver: PeerReceiver) => void): void {
    this.#options.platform.timers.soon(() => {
      if (!this.#isClosed && this.#receiver !== undefined) what(this.#receiver);
    });
  }

  /** Serves an incoming stream. Its first request must be a valid hello, and the later ones carry Raft messages. */
  #takeStream(stream: RpcStream<DeliverResponse>, call: RpcCallInfo): RpcStreamHandler<DeliverRequest> {
    let hello: RaftHello | undefined;
    let isRefused = false;
    const { clusterId, id, platform } = this.#options;
    const timers = alignedTimers(platform.timers, platform.clock);
    const heartbeats = new LinkHeartbeats(timers, () => stream.write({ clusterId, nodeId: id }));
    const end = (): void => {
      this.#incoming.delete(end);
      heartbeats.stop();
      stream.end();
    };
    this.#incoming.add(end);
    return {
      message: (request) => {
        if (isRefused) return;
        if (hello === undefined) {
          hello = this.#onHello(stream, request, call);
          isRefused = hello === undefined;
          if (isRefused) this.#incoming.delete(end);
          return;
        }
        heartbeats.frameReceived();
        this.#deliver(hello, request);
      },
      drained: () => undefined,
      ended: end,
      failed: () => {
        this.#incoming.delete(end);
        heartbeats.stop();
      },
      closing: end,
    };
  }

  /** Returns a valid hello. Otherwise ends the stream and returns undefined. */
  #onHello(stream: RpcStream<DeliverResponse>, { hello }: DeliverRequest, call: RpcCallInfo): RaftHello | undefined {
    const { clusterId, id } = this.#options;
    const isAdmitted = hello !== undefined && isBounded(hello) && this.#options.admits?.(hello, call) !== false;
    const isForUs = isAdmitted && hello.clusterId === clusterId && hello.to === id && hello.from !== id;
    if (!isForUs) {
      const who =
        hello === undefined
          ? 'a sender without a hello'
          : `node ${hello.from} of cluster ${hello.clusterId}, which requested node ${hello.to}`;
      const advice =
        !isAdmitted && hello?.clusterId === clusterId
          ? `it belongs to another cluster with the same id, so check the data directory of the node at ${hello.address}`
          : 'correct the cluster id or the address';
      const message = `node ${id} of cluster ${clusterId} refused a stream from ${who}; ${advice}`;
      this.#log.warn(incomingLogKey(hello?.from), 'peer.refused', { message });
      // The refusal does not reveal the ids of this node and its cluster.
      stream.abort(new RpcError('failedPrecondition', refusalText));
      return undefined;
    }
    const from = hello.from as NodeId;
    if (this.#receiver === undefined || this.#isClosed) {
      stream.abort(new RpcError('unavailable', `node ${id} does not accept Raft messages now; try again shortly`));
      if (this.#isClosed) return undefined;
      if (this.#announcedAddresses.has(from)) this.#contactedBeforeStart.add(from);
      return undefined;
    }
    this.#log.over(incomingLogKey(from), 'peer.accepted', { peer: from });
    this.#learnAddress(from, hello.address);
    stream.write({ clusterId, nodeId: id });
    return hello;
  }

  /**
   * Uses the address in a hello if there is no open link to that node. The welcome then proves that the address is
   * right.
   */
  #learnAddress(from: NodeId, address: string): void {
    setNewest(this.#announcedAddresses, from, address, announcedAddressesMax);
    const known = this.#links.get(from);
    if (known === undefined) return;
    if (known.link.isOpen) known.route.announce(address);
    else if (known.route.switchTo(address)) known.link.retry();
    else known.link.wake();
  }

  #deliver(hello: RaftHello, request: DeliverRequest): void {
    if (this.#isClosed) return;
    const messages: Message[] = [];
    for (const wire of request.messages) {
      const message = wire.from === hello.from && wire.to === hello.to ? fromWire(wire) : undefined;
      if (message !== undefined) messages.push(message);
    }
    if (messages.length > 0) this.#receiver?.received(messages, hello.directoryId);
  }
}

/** Whether the texts of a hello are short enough. They may be stored in the membership and in the data directory. */
function isBounded({ clusterId, address, directoryId = '' }: RaftHello): boolean {
  return Math.max(clusterId.length, directoryId.length) <= directoryIdCharsMax && address.length <= peerAddressCharsMax;
}

/** The key for log events about the connection to a node. */
function outgoingLogKey(id: NodeId): string {
  return `to ${id}`;
}

/** The key for log events about accepted and refused nodes. */
function incomingLogKey(from: number | undefined): string {
  return `from ${from ?? 'unknown'}`;
}

const refusalText =
  'the stream is for another node or cluster, or names no receiver; see the log of this node; correct the cluster id or the address';
