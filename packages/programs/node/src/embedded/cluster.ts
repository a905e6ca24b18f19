/** A running cluster in the caller's process, with the faults that a test can cause. */

import type { ErrorName } from '@ottla/base';
import type { ByteSize, Client, ConnectOptions } from '@ottla/client';
import { httpAddressOf, OwnClients } from '../launch/own-clients.ts';
import { unlessTimersStall } from '../launch/real-timers.ts';
import type { Node } from '../launch/start-node.ts';
import { clusterClientsCloseMs } from '../limits.ts';
import { invalidSettings } from '../node-error.ts';
import type { TestSecurity } from '../security/test-security.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { type ClusterClock, realClusterClock } from './cluster-clock.ts';
import type { ClusterClientPlatform, Machine, MachineNode, Machines } from './machine.ts';
import type { FailingApi, PlannedErrors } from './planned-errors.ts';

/** A running cluster. */
export interface Cluster {
  /** The id of the cluster, which all its nodes share. */
  readonly clusterId: string;
  /**
   * The cluster's nodes. The node at `index` has the id `index + 1`. A stopped node stays in the list until it is
   * restarted.
   */
  readonly nodes: readonly Node[];
  /**
   * All brokers, for Kafka clients: `host:port,host:port`. Throws with a virtual clock, because these clients use real
   * connections.
   */
  readonly kafkaBootstrap: string;
  /** All nodes, for the SDKs and other gRPC clients. */
  readonly grpcBootstrap: string;
  /** Pass this as the `platform` option of the SDK's clients. Required with a virtual clock. */
  readonly clientPlatform: ClusterClientPlatform;
  /**
   * The cluster's clock. `advance(ms)` lets time pass, and `settle(promise)` does so until the promise settles. A
   * virtual clock moves only in these calls.
   */
  readonly clock: ClusterClock;
  /** Present if you passed the `security` option. */
  readonly security?: TestSecurity;
  /**
   * The `connect` options for this cluster, for an application that creates its own client. With these options, the
   * client ignores the `OTTLA_*` variables.
   */
  readonly clientOptions: ConnectOptions;
  /**
   * Creates a client, which `stop` closes for you. With `security`, it logs in as the super user unless you pass
   * `sasl`. You don't need to wrap this call in `clock.settle`.
   */
  connect(options?: ConnectOptions<ByteSize>): Promise<Client>;
  /** Restarts a node with its data and ports. A running node is stopped first. */
  restart(index: number): Promise<Node>;
  /** Kills a node, like SIGKILL. Its data remains, and `restart` starts it again. */
  kill(index: number): Promise<void>;
  /** Freezes a node, like SIGSTOP. Its connections stay open, but it does not respond. */
  pause(index: number): void;
  /** Resumes a paused node. */
  resume(index: number): void;
  /**
   * Creates a network partition between groups of nodes: `partition([0], [1, 2])`. Any nodes that you don't list form
   * one more group. Clients can still reach all nodes.
   */
  partition(...groups: readonly (readonly number[])[]): void;
  /** Removes all network partitions. */
  heal(): void;
  /**
   * Makes the next requests to this API fail with this error, on any node:
   * `failNext('Produce', 'NOT_LEADER_OR_FOLLOWER', 3)`. Default: one request.
   */
  failNext(api: FailingApi, error: ErrorName, times?: number): void;
  /**
   * Closes the clients from `connect`, and stops all nodes. In-memory nodes stop immediately, so close any other
   * clients first. May be called more than once.
   */
  stop(): Promise<void>;
  /** Same as `stop`, for `await using cluster = await startCluster(…)`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A machine, and the settings of its node. */
export interface Member {
  readonly machine: Machine;
  readonly settings: NodeSettings;
}

export interface ClusterParts {
  readonly clusterId: string;
  readonly machines: Machines;
  readonly members: readonly Member[];
  readonly errors: PlannedErrors;
  /** Called after the stop. */
  readonly releasePorts: (() => Promise<void>) | undefined;
}

/** Starts all nodes. If one fails, all are stopped. */
export async function startMembers(parts: ClusterParts): Promise<Cluster> {
  return new RunningCluster(parts, await startAll(parts.members));
}

class RunningCluster implements Cluster {
  readonly nodes: Node[];
  /** `withTestSecurity` sets it. */
  declare readonly security?: TestSecurity;
  readonly #parts: ClusterParts;
  readonly #clients = new OwnClients();
  readonly #restarts = new Set<Promise<Node>>();
  readonly #stopRequested = Promise.withResolvers<void>();
  #stopping: Promise<void> | undefined;

  constructor(parts: ClusterParts, nodes: readonly MachineNode[]) {
    this.#parts = parts;
    this.nodes = nodes.map((node) => this.#withConnect(node));
  }

  get clusterId(): string {
    return this.#parts.clusterId;
  }

  get clock(): ClusterClock {
    return this.#parts.machines.clock;
  }

  get clientPlatform(): ClusterClientPlatform {
    return this.#parts.machines.clientPlatform;
  }

  get kafkaBootstrap(): string {
    if (!this.#parts.machines.servesKafkaClients)
      throw invalidSettings("Kafka clients use real connections and timers, so they need a cluster with clock: 'real'");
    return this.nodes
      .map(({ kafkaBootstrap }) => kafkaBootstrap)
      .filter((text) => text !== '')
      .join();
  }

  get grpcBootstrap(): string {
    return this.nodes.map(({ grpcBootstrap }) => grpcBootstrap).join();
  }

  get clientOptions(): ConnectOptions {
    const common = { bootstrapServers: this.grpcBootstrap, env: {} };
    // Virtual time stands still during `await connect()`, so no node would respond.
    if (!this.#parts.machines.servesKafkaClients) return { ...common, platform: this.clientPlatform, lazy: true };
    return { ...common, httpUrl: this.nodes.map(httpAddressOf), ...this.security?.clientOptions };
  }

  async connect(options: ConnectOptions<ByteSize> = {}): Promise<Client> {
    if (this.#stopping !== undefined) throw invalidSettings('the cluster is stopped');
    return await this.#clients.connect({ ...this.clientOptions, ...options });
  }

  async restart(index: number): Promise<Node> {
    const member = this.#member(index);
    const restart = this.#restart(index, member);
    this.#restarts.add(restart);
    try {
      return await restart;
    } finally {
      this.#restarts.delete(restart);
    }
  }

  async kill(index: number): Promise<void> {
    await this.#member(index).machine.kill();
  }

  pause(index: number): void {
    this.#member(index).machine.pause();
  }

  resume(index: number): void {
    this.#member(index).machine.resume();
  }

  partition(...groups: readonly (readonly number[])[]): void {
    const groupOf = new Map(groups.flatMap((group, number) => group.map((index) => [this.#member(index), number])));
    const { machines, members } = this.#parts;
    members.forEach((left, index) => {
      for (const right of members.slice(index + 1))
        if (groupOf.get(left) !== groupOf.get(right)) machines.cut(left.machine, right.machine);
    });
  }

  heal(): void {
    this.#parts.machines.heal();
  }

  failNext(api: FailingApi, error: ErrorName, times = 1): void {
    this.#parts.errors.plan(api, error, times);
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop().finally(this.#parts.releasePorts);
    return this.clock === realClusterClock ? unlessTimersStall(this.#stopping) : this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #member(index: number): Member {
    const member = this.#parts.members[index];
    if (member === undefined || this.#stopping !== undefined)
      throw invalidSettings(`the cluster has no node with index ${index}, or is stopped`);
    return member;
  }

  /** The clients belong to the cluster, because they outlive the node through which they have found it. */
  #withConnect(node: MachineNode): Node {
    return { ...node, connect: (options) => this.connect({ bootstrapServers: node.grpcBootstrap, ...options }) };
  }

  async #restart(index: number, { machine, settings }: Member): Promise<Node> {
    await this.nodes[index]?.stop();
    const node = this.#withConnect(await machine.start(settings, this.#stopRequested.promise));
    this.nodes[index] = node;
    return node;
  }

  /**
   * Cancels restarts first, because a starting node may wait for the others forever. Nodes in memory have nothing to
   * finish, and the last ones could not leave the cluster, because the metadata has no leader any more.
   */
  async #stop(): Promise<void> {
    this.#stopRequested.resolve();
    await Promise.allSettled(this.#restarts);
    const { machines } = this.#parts;
    machines.heal();
    if (!this.#clients.isEmpty) await this.clock.settle(this.#clients.close(clusterClientsCloseMs));
    if (machines.isInMemory) await Promise.all(machines.all.map((machine) => machine.kill()));
    else await stopAll(this.nodes);
  }
}

/** Starts all nodes at once, because each waits for the others. */
async function startAll(members: readonly Member[]): Promise<readonly MachineNode[]> {
  const { promise: stopRequested, resolve: giveUp } = Promise.withResolvers<void>();
  let failure: unknown;
  const starts = members.map(async ({ machine, settings }) => {
    try {
      return await machine.start(settings, stopRequested);
    } catch (error) {
      failure ??= error;
      giveUp();
      return undefined;
    }
  });
  const nodes = (await Promise.all(starts)).filter((node) => node !== undefined);
  if (nodes.length === members.length) return nodes;
  await stopAll(nodes);
  throw failure;
}

/** Stops all nodes, even if one fails to stop. Rejects with the first error. */
async function stopAll(nodes: readonly MachineNode[]): Promise<void> {
  const ends = await Promise.allSettled(nodes.map((node) => node.stop()));
  const failed = ends.find((end) => end.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
