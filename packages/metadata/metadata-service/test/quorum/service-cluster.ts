/**
 * Metadata services with a real quorum, in virtual time, with virtual stores and a lossy network. The same seed has the
 * same run.
 */
import { type BrokerId, type Logger, type RpcNetwork, type RpcRegistration, silentLogger } from '@ottla/base';
import type { CreateTopics, MetadataCommand, RegisterBroker, ReplyTo, SubmitResult } from '@ottla/metadata-core';
import { imageHash } from '@ottla/metadata-core';
import { nodeCrc32c } from '@ottla/platform-node';
import { emptyMembership, membershipOf, type NodeId, type RaftLimits } from '@ottla/raft-core';
import { RpcPeerTransport, withOwnListener } from '@ottla/raft-node';
import { createMemoryRpc } from '@ottla/rpc';
import { createSeededRandomness, LossyRpc, VirtualKeyValueStores, VirtualTime } from '@ottla/testing';
import { MetadataService, QuorumLog, type Removal } from '../../src/index.ts';
import { nodeFacts } from '../identity/node-facts.ts';
import { joiningNode } from './joining-node.ts';

interface Member {
  stores: VirtualKeyValueStores;
  service: MetadataService | undefined;
  log: QuorumLog | undefined;
  lives: number;
  readonly failures: Error[];
}

export interface ServiceClusterOptions {
  readonly initialVoters: readonly number[];
  /** Nodes that are only brokers. They join as learners. */
  readonly onlyBrokers?: readonly number[];
  readonly seed?: number;
  readonly limits?: Partial<RaftLimits>;
  /** Records outside of the store that a log exists. */
  readonly remember?: (id: number) => Promise<void>;
  /** The removal of this node, if it knows of one. */
  readonly removal?: (id: number) => Removal | undefined;
  /** The election timeout of each node in ticks. */
  readonly electionTicks?: (id: number) => number;
  readonly logger?: (id: number) => Logger;
  /** The required generation, from the next start on. */
  generation?: number;
}

const clusterId = 'cluster-a';
const hostOf = (id: number): string => `n${id}`;

export class ServiceCluster {
  readonly time = new VirtualTime();
  readonly wires = new LossyRpc(createMemoryRpc({ timers: this.time.timers }), this.time.timers);
  readonly #members = new Map<number, Member>();
  readonly #options: ServiceClusterOptions;

  private constructor(options: ServiceClusterOptions) {
    this.#options = options;
    this.wires.leavesNothingOut = true;
  }

  /** No node is started. */
  static of(options: ServiceClusterOptions): ServiceCluster {
    return new ServiceCluster(options);
  }

  static async started(options: ServiceClusterOptions): Promise<ServiceCluster> {
    const cluster = ServiceCluster.of(options);
    for (const id of options.initialVoters) await cluster.start(id);
    return cluster;
  }

  get ids(): readonly number[] {
    return [...this.#members.keys()];
  }

  member(id: number): Member {
    const member = this.#members.get(id) ?? {
      stores: new VirtualKeyValueStores(),
      service: undefined,
      log: undefined,
      lives: 0,
      failures: [],
    };
    this.#members.set(id, member);
    return member;
  }

  service(id: number): MetadataService {
    const { service } = this.member(id);
    if (service === undefined) throw new Error(`node ${id} is down`);
    return service;
  }

  log(id: number): QuorumLog {
    const { log } = this.member(id);
    if (log === undefined) throw new Error(`node ${id} is down`);
    return log;
  }

  async start(id: number): Promise<void> {
    const { log, service, listen } = this.begin(id);
    await this.time.settle(listen());
    await this.time.settle(service.start());
    const member = this.member(id);
    member.log = log;
    member.service = service;
  }

  /** A service on the stores of this node that is not started yet. */
  begin(id: number): {
    readonly log: QuorumLog;
    readonly service: MetadataService;
    /** Opens the peer port of a node that is only a broker. That of other nodes opens with the log. */
    readonly listen: () => Promise<void>;
  } {
    const { initialVoters, onlyBrokers = [], seed = 1, limits = {}, remember } = this.#options;
    const { electionTicks = () => 10, logger = () => silentLogger, removal = () => undefined } = this.#options;
    const member = this.member(id);
    member.lives += 1;
    const platform = {
      clock: this.time.clock,
      timers: this.time.timers,
      rpc: this.wires.of(hostOf(id)),
      randomness: createSeededRandomness(seed).stream(`node ${id}, life ${member.lives}`),
      logger: logger(id),
    };
    const nodeId = id as NodeId;
    // A node that was bootstrapped as a single-node cluster has no address.
    const named = initialVoters.length > 1 ? initialVoters : [];
    const labels = new Map(named.map((one) => [one as NodeId, `${hostOf(one)}:9094`]));
    // The peer port serves Raft and the forwarded commands.
    const listeners = { registrations: [] as readonly RpcRegistration[] };
    const peerPort: RpcNetwork = {
      ...platform.rpc,
      listen: (options, own) => platform.rpc.listen(options, [...own, ...listeners.registrations]),
    };
    const address = `${hostOf(id)}:9094`;
    const listener = { rpc: peerPort, listen: { host: hostOf(id), port: 9094 } };
    const onlyBroker = onlyBrokers.includes(id);
    const joining = onlyBroker
      ? joiningNode(nodeFacts(id, { joinsAs: 'broker', hints: [...labels.values()] }), {
          platform,
          member: () => log.member,
        })
      : undefined;
    const transport = new RpcPeerTransport({
      platform,
      clusterId,
      id: nodeId,
      address: () => address,
      ...(onlyBroker ? { hints: labels } : {}),
    });
    const log: QuorumLog = new QuorumLog({
      platform,
      storage: {
        stores: member.stores,
        path: '/metadata',
        crc32c: nodeCrc32c,
        owner: { clusterId, nodeId },
        expectExisting: member.lives > 1,
      },
      initialVoters: initialVoters.includes(id)
        ? membershipOf({ voters: initialVoters as readonly NodeId[], learners: [], labels })
        : emptyMembership,
      transport: joining?.around(transport) ?? withOwnListener(transport, listener),
      ...(joining === undefined ? {} : { bootstrap: joining.gate }),
      raft: { limits, electionTicks: electionTicks(id) },
      ...(remember === undefined ? {} : { remember: () => remember(id) }),
    });
    const service = new MetadataService({
      log,
      platform,
      peers: { clusterId, rpc: platform.rpc, address, removal: () => removal(id), onlyBroker },
      node: { brokerId: id as BrokerId, texts: new Map() },
      generation: this.#options.generation ?? 0,
      ...(limits.proposalBytesMax === undefined ? {} : { entryBytesWanted: limits.proposalBytesMax / 6 }),
      onFailure: (error) => member.failures.push(error),
    });
    listeners.registrations = service.registrations;
    const listen = (): Promise<void> => joining?.listen(listener, transport.registrations) ?? Promise.resolve();
    return { log, service, listen };
  }

  /** The node loses its disk. */
  async wipe(id: number): Promise<void> {
    await this.stop(id);
    const member = this.member(id);
    member.stores = new VirtualKeyValueStores();
    member.lives = 0;
  }

  async stop(id: number): Promise<void> {
    const member = this.member(id);
    const { service } = member;
    member.service = undefined;
    member.log = undefined;
    if (service !== undefined) await this.time.settle(service.stop());
  }

  /** A power loss of this node's machine: unconfirmed data is lost. */
  async crash(id: number): Promise<void> {
    const member = this.member(id);
    member.stores = member.stores.crash(() => 0);
    await this.stop(id);
  }

  /** Partitions these nodes from the others, in both directions. */
  isolate(...ids: readonly number[]): void {
    const inside = ids.map(hostOf);
    this.wires.isCut = (from, to) => inside.includes(from) !== inside.includes(to);
  }

  heal(): void {
    this.wires.isCut = () => false;
  }

  /** Waits until one of these nodes is ready to accept commands as the leader. Returns its id. */
  async leader(among: readonly number[] = this.ids): Promise<number> {
    const leads = (id: number): boolean => this.member(id).log?.leadership().kind === 'leader';
    await this.until(() => among.some(leads));
    return among.find(leads) ?? 0;
  }

  async until(goal: () => boolean, withinMs = 30_000): Promise<void> {
    if (!(await this.time.runUntil(goal, withinMs))) throw new Error('it does not come to that');
  }

  /** Submits a command and advances the time until there is a result. */
  submit<Command extends MetadataCommand>(id: number, command: Command): Promise<SubmitResult<ReplyTo<Command>>> {
    return this.time.settle(this.service(id).submit(command));
  }

  /** Waits until these nodes have the same state. */
  async agreed(among: readonly number[] = this.ids): Promise<void> {
    const hashes = (): Set<string> => new Set(among.map((id) => imageHash(this.service(id).image())));
    const applied = (): Set<number> => new Set(among.map((id) => this.log(id).node.applied));
    await this.until(() => applied().size === 1 && hashes().size === 1);
  }
}

export function register(brokerId = 1): RegisterBroker {
  return {
    kind: 'registerBroker',
    brokerId: brokerId as BrokerId,
    incarnationId: '0'.repeat(32),
    endpoints: [],
    rack: undefined,
    fenced: false,
  };
}

export function create(name: string): CreateTopics {
  const topic = { name, partitions: 2, replicationFactor: 1, assignments: [], configs: new Map() };
  return { kind: 'createTopics', topics: [topic], validateOnly: false };
}

/** One command with many records. */
export function createMany(count: number): CreateTopics {
  const topics = Array.from({ length: count }, (_, index) => create(`m-${index}`).topics).flat();
  return { kind: 'createTopics', topics, validateOnly: false };
}

export function more(name: string): { readonly name: string; readonly count: number; readonly assignments: undefined } {
  return { name, count: 3, assignments: undefined };
}
