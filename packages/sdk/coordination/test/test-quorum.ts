/** Several whole nodes in one cluster, and their clients. Only time, disks and network are virtual. */

import { silentLogger, silentMetrics } from '@ottla/base';
import { type AssembledNode, assembleNode, resolveNodeSettings } from '@ottla/node';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createMemoryRpc, unaryCall } from '@ottla/rpc';
import {
  allLost,
  createSeededRandomness,
  createVirtualLan,
  LossyRpc,
  type SeededRandomness,
  VirtualMachine,
  VirtualTime,
} from '@ottla/testing';
import { Coordination } from '../src/index.ts';

const hostOf = (id: number): string => `n${id}`;
const grpcPort = 9093;
const peerPort = 9094;
const clientHost = 'client';

export class TestQuorum {
  readonly failures: Error[] = [];
  readonly ids: readonly number[] = [1, 2, 3];
  readonly time: VirtualTime = new VirtualTime();
  readonly wires: LossyRpc = new LossyRpc(createMemoryRpc({ timers: this.time.timers }), this.time.timers);
  readonly #randomness: SeededRandomness;
  readonly #machines: readonly VirtualMachine<AssembledNode>[];
  #clients = 0;
  readonly #cutOff = new Set<string>();
  readonly #silent = new Set<string>();

  private constructor(seed: number) {
    const { time, wires } = this;
    const { network, links } = createVirtualLan(time, () => 0, { createMemoryRpc, unaryCall });
    this.#randomness = createSeededRandomness(seed);
    this.#machines = this.ids
      .map(hostOf)
      .map(
        (host) => new VirtualMachine<AssembledNode>({ host, time, network, rpc: links.ofHost(host, wires.of(host)) }),
      );
    this.wires.leavesNothingOut = true;
    this.wires.isCut = (from, to) => this.#isCut(from, to);
  }

  /** Three running nodes. */
  static async started(seed = 1): Promise<TestQuorum> {
    const quorum = new TestQuorum(seed);
    await quorum.time.settle(Promise.all(quorum.ids.map((id) => quorum.begin(id))));
    const isKnown = (id: number): boolean => quorum.node(id).metadata.image().brokers.size === 3;
    await quorum.time.runUntil(() => quorum.ids.every(isKnown), 30_000);
    return quorum;
  }

  node(id: number): AssembledNode {
    const { node } = this.#machine(id);
    if (node === undefined) throw new Error(`node ${id} is down`);
    return node;
  }

  /** The started nodes. */
  get up(): readonly number[] {
    return this.ids.filter((id) => this.#machine(id).node !== undefined);
  }

  /** Waits until the metadata has a leader. Returns it. */
  async leader(): Promise<number> {
    const leads = (id: number): boolean => this.node(id).metadata.quorum.local().role === 'leader';
    if (!(await this.time.runUntil(() => this.up.some(leads), 30_000))) throw new Error('nobody leads');
    return this.up.find(leads) ?? 0;
  }

  /** Partitions the nodes from the other nodes. Clients still reach them. */
  cutOff(...ids: readonly number[]): void {
    for (const id of ids) this.#cutOff.add(hostOf(id));
  }

  /**
   * The node no longer responds, also to clients, and its connections remain open, as if its process were suspended.
   */
  silence(id: number): void {
    this.#silent.add(hostOf(id));
  }

  heal(): void {
    this.#silent.clear();
    this.#cutOff.clear();
  }

  async start(id: number): Promise<void> {
    await this.time.settle(this.begin(id));
  }

  /** Starts a node. Resolves when it is ready, which requires a majority. */
  async begin(id: number): Promise<void> {
    const machine = this.#machine(id);
    const texts = new Map([
      ['host', hostOf(id)],
      ['kafka.port', '9092'],
      ['grpc.port', String(grpcPort)],
      ['peer.port', String(peerPort)],
      ['node.id', String(id)],
      ['cluster.id', 'AAAAAAAAAAAAAAAAAAAAAA'],
      ['metadata.nodes', this.ids.map((one) => `${one}@${hostOf(one)}:${peerPort}`).join(',')],
    ]);
    const settings = resolveNodeSettings([{ name: 'test', texts }]);
    const result = await machine.run({
      ports: () => ({
        randomness: this.#randomness.stream(machine.host).stream(`life ${machine.starts}`),
        logger: silentLogger,
        metrics: silentMetrics,
        compression: createNodeCompression(),
        crc32c: nodeCrc32c,
      }),
      start: (platform) =>
        assembleNode(platform, { settings, directory: '/data', onFailure: (error) => this.failures.push(error) }),
    });
    if (result.kind === 'refused') throw result.error;
  }

  /** Stops a node normally. */
  async stop(id: number): Promise<void> {
    await this.time.settle(this.#machine(id).stop());
  }

  /** A power loss of a node: all its unsynced data is lost. */
  async crash(id: number): Promise<void> {
    this.#machine(id).crash(allLost, () => 0);
    await this.time.advance(0);
  }

  client(options: ConstructorParameters<typeof Coordination>[0] = {}): Coordination {
    this.#clients += 1;
    const platform = {
      clock: this.time.clock,
      timers: this.time.timers,
      randomness: this.#randomness.stream(clientHost).stream(`client ${this.#clients}`),
      rpc: this.wires.of(clientHost),
      compression: createNodeCompression(),
      crc32c: nodeCrc32c,
      logger: silentLogger,
    };
    const bootstrapServers = this.ids.map((id) => `${hostOf(id)}:${grpcPort}`);
    return new Coordination({ bootstrapServers, platform, requestTimeoutMs: 15_000, ...options });
  }

  /** A client that connects to this node first, and gets the other nodes from it. */
  clientOf(id: number, options: ConstructorParameters<typeof Coordination>[0] = {}): Coordination {
    return this.client({ bootstrapServers: `${hostOf(id)}:${grpcPort}`, ...options });
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.time.settle(promise);
  }

  #isCut(from: string, to: string): boolean {
    if (this.#silent.has(from) || this.#silent.has(to)) return true;
    if (from === clientHost || to === clientHost) return false;
    return this.#cutOff.has(from) !== this.#cutOff.has(to);
  }

  #machine(id: number): VirtualMachine<AssembledNode> {
    return this.#machines[id - 1]!;
  }
}
