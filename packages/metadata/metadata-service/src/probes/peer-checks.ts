/**
 * Checks the peer ports, each time with a new connection: a firewall or an expired certificate does not affect open ones. `probeAll` is for
 * `ottla doctor`. For its readiness, a node asks the others to connect to it, because its own connections, and so its session, work
 * also if nobody reaches it.
 *
 * A node counts as reachable until others report the opposite. So no start waits for this check, and the last running node stays ready.
 */
import {
  type BrokerId,
  declareValue,
  hostAndPort,
  type Platform,
  type Repeater,
  type RpcChannel,
  RpcError,
  type RpcRegistration,
  repeat,
} from '@ottla/base';
import { hasCapability, hostOf, type MetadataImage } from '@ottla/metadata-core';
import { peerEndpointOf, unreachedText } from '@ottla/raft-node';
import { introductionService, serveUnary } from '@ottla/rpc';
import {
  introductionBytesMax,
  peerCheckFailuresMax,
  peerCheckMs,
  peerCheckSettledMs,
  peerCheckSuccessesMin,
  peerProbeMsMax,
} from '../limits.ts';
import type { ReplicatedLog } from '../log/replicated-log.ts';

interface PeerChecksOptions {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly platform: Pick<Platform, 'rpc' | 'timers' | 'logger' | 'metrics'>;
  readonly log: Pick<ReplicatedLog, 'member'>;
  readonly image: () => MetadataImage;
}

interface Peer {
  readonly nodeId: number;
  readonly address: string;
}

/** The result of a connection between this node and another one. */
interface PeerProbe {
  readonly nodeId: number;
  /** Part of a sentence; empty after a success. */
  readonly fault: string;
  /** The process that has responded. */
  readonly processId?: string;
}

export class PeerChecks {
  /** The service for the peer port. */
  readonly registration: RpcRegistration;
  readonly #options: PeerChecksOptions;
  /** The channels with a call in flight. */
  readonly #channels = new Set<RpcChannel>();
  /** Callers at the same time share their connections. */
  #probing: Promise<readonly PeerProbe[]> | undefined;
  #ownPortChecks: Repeater | undefined;
  #isStopped = false;
  #checks = 0;
  /** Consecutive checks in which another node has reached this one. */
  #successes = 0;
  /** Consecutive failed checks. `#unreachableBecause` is set if and only if there are at least `peerCheckFailuresMax`. */
  #failures = 0;
  #unreachableBecause: string | undefined;

  constructor(options: PeerChecksOptions) {
    this.#options = options;
    this.registration = serveUnary(introductionService.probeBack, async ({ clusterId, nodeId }) => {
      const caller = this.#peers().find((peer) => peer.nodeId === nodeId && clusterId === options.clusterId);
      const probe = caller && (await this.#probe(caller));
      if (caller === undefined || probe === undefined || this.#isStopped)
        throw new RpcError('failedPrecondition', `This node does not know node ${nodeId} as a member, or is stopping.`);
      return { fault: probe.fault, address: caller.address, processId: probe.processId ?? '' };
    });
    declareValue(
      options.platform.metrics,
      'ottla_peer_port_reachable',
      "0 if every other node that responds fails to connect to this node's peer port, otherwise 1. /readyz gives the reason.",
      () => Number(this.#unreachableBecause === undefined),
    );
  }

  /** Why this node is not ready, as part of a sentence. */
  get unreachableBecause(): string | undefined {
    return this.#unreachableBecause;
  }

  /** Connects to each other member. */
  probeAll(): Promise<readonly PeerProbe[]> {
    this.#probing ??= Promise.all(this.#peers().map((peer) => this.#probe(peer))).finally(() => {
      this.#probing = undefined;
    });
    return this.#probing;
  }

  /** Starts the periodic check of the own port. */
  begin(): void {
    if (this.#isStopped) return;
    this.#ownPortChecks = repeat(this.#options.platform.timers, peerCheckMs, async () => {
      const reports = await this.#askOthers();
      if (!this.#isStopped) this.#judge(reports);
      return this.#successes < peerCheckSuccessesMin ? peerCheckMs : peerCheckSettledMs;
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#ownPortChecks?.stop();
    for (const channel of this.#channels) channel.close();
  }

  /** Asks other nodes to connect to this one. One success is enough, so a healthy node asks only one, a different one each time. */
  async #askOthers(): Promise<readonly PeerProbe[]> {
    const { image, nodeId } = this.#options;
    if (!hasCapability(image(), 'peerChecks')) return [];
    // A connection within a host passes no firewall.
    const own = hostOf(image(), nodeId as BrokerId);
    const peers = this.#peers().filter((peer) => hostOf(image(), peer.nodeId as BrokerId) !== own);
    this.#checks += 1;
    const first = this.#failures === 0 ? peers[(nodeId + this.#checks) % peers.length] : undefined;
    const report = first && (await this.#ask(first));
    if (report?.fault === '') return [report];
    return (await Promise.all(peers.map((peer) => this.#ask(peer)))).filter((one) => one !== undefined);
  }

  #judge(reports: readonly PeerProbe[]): void {
    const { logger } = this.#options.platform;
    const [first] = reports;
    const isReached = reports.some(({ fault }) => fault === '');
    this.#successes = isReached ? this.#successes + 1 : 0;
    if (first === undefined || isReached) {
      if (this.#unreachableBecause !== undefined) logger.info('peer.port_reachable');
      this.#failures = 0;
      this.#unreachableBecause = undefined;
      return;
    }
    this.#failures += 1;
    if (this.#failures < peerCheckFailuresMax) return;
    this.#unreachableBecause = `no other node reaches the peer port of this node (node ${first.nodeId}: ${first.fault}); check firewalls, and its address in advertised.host or metadata.nodes`;
    if (this.#failures === peerCheckFailuresMax)
      logger.warn('peer.port_unreachable', { reason: this.#unreachableBecause });
  }

  /** Undefined if that node does not respond, which proves nothing about the own port. */
  async #ask(peer: Peer): Promise<PeerProbe | undefined> {
    const { clusterId, nodeId } = this.#options;
    const response = await this.#call(peer, (channel) =>
      channel.unary(introductionService.probeBack, { clusterId, nodeId }, { deadlineMs: 2 * peerProbeMsMax }),
    );
    return typeof response === 'string' ? undefined : { nodeId: peer.nodeId, fault: response.fault };
  }

  async #probe(peer: Peer): Promise<PeerProbe> {
    const { nodeId, address } = peer;
    const found = await this.#call(peer, (channel) =>
      channel.unary(introductionService.introduce, {}, { deadlineMs: peerProbeMsMax }),
    );
    if (typeof found === 'string') return { nodeId, fault: found };
    if (found.clusterId !== this.#options.clusterId)
      return { nodeId, fault: `the node at ${address} belongs to another cluster` };
    if (found.nodeId !== nodeId) return { nodeId, fault: `${address} is the address of node ${found.nodeId}` };
    return { nodeId, fault: '', processId: found.processId };
  }

  /** Returns the response, or the fault as text. */
  async #call<Response>(
    { address }: Peer,
    call: (channel: RpcChannel) => Promise<Response>,
  ): Promise<Response | string> {
    const endpoint = peerEndpointOf(address);
    if (endpoint === undefined) return `"${address}" is no address`;
    if (this.#isStopped) return 'the connecting node is stopping';
    const channel = this.#options.platform.rpc.channel({ ...endpoint, messageBytesMax: introductionBytesMax });
    this.#channels.add(channel);
    try {
      return await call(channel);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      return unreachedText(error, address);
    } finally {
      this.#channels.delete(channel);
      channel.close();
    }
  }

  /** Followers connect to the address that a broker has registered. That can be wrong although the one in the membership is right. */
  #peers(): readonly Peer[] {
    const { log, image, nodeId: own } = this.#options;
    const labels = [...(log.member?.status().membership.labels ?? [])].filter(([id]) => id !== own);
    return labels.map(([nodeId, label]) => {
      const broker = image().brokers.get(nodeId as number as BrokerId);
      const endpoint = broker?.fenced === false ? broker.endpoints.find(({ name }) => name === 'peer') : undefined;
      return { nodeId, address: endpoint?.host ? hostAndPort(endpoint.host, endpoint.port) : label };
    });
  }
}
