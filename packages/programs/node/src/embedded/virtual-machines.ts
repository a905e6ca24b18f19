/**
 * Machines on the virtual platform: time, disks and connections exist only in memory, and nothing happens between the
 * calls of the clock. The same seed and the same calls give the same run.
 */
import { BufferPool, createSameThreadPool, hostAndPort, type Platform, silentLogger } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import {
  createRecordingMetrics,
  createSeededRandomness,
  Life,
  livingBytes,
  livingFiles,
  livingStores,
  RpcLinks,
  type SeededRandomness,
  VirtualDisk,
  VirtualKeyValueStores,
  VirtualNetwork,
  VirtualTime,
} from '@ottla/platform-virtual';
import { createMemoryRpc, unaryCall } from '@ottla/rpc';
import { virtualSettleMsMax, virtualWireMs } from '../limits.ts';
import { type AssembledNode, assembleNode } from '../node/assemble.ts';
import { StartWatch } from '../node/start-watch.ts';
import { NodeError } from '../node-error.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { Node } from '../start-node.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { Machine, MachinePlace, Machines, MachinesOptions } from './machine.ts';
import { NodeProcess, nodeWithStop } from './node-process.ts';

const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };

/** What all machines and clients share. */
interface World {
  readonly time: VirtualTime;
  readonly clock: ClusterClock;
  readonly network: VirtualNetwork;
  readonly links: RpcLinks;
  readonly options: MachinesOptions;
}

export function createVirtualMachines(seed: number, options: MachinesOptions): Machines {
  const randomness = createSeededRandomness(seed);
  const time = new VirtualTime();
  const { timers } = time;
  const delayMs = (): number => virtualWireMs;
  const network = new VirtualNetwork({ timers, delayMs });
  const links = new RpcLinks({
    rpc: createMemoryRpc({ timers }),
    unaryCall,
    timers,
    nowMs: () => time.elapsedMs,
    faults: network.faults,
    delayMs,
  });
  const world: World = { time, clock: clockOf(time), network, links, options };
  const clientRandomness = randomness.stream('clients');
  return {
    clock: world.clock,
    clientPlatform: {
      clock: time.clock,
      timers,
      randomness: clientRandomness,
      rpc: links.of('clients', new Life()),
      ...tools,
      logger: silentLogger,
      hasVirtualNetwork: true,
    },
    isInMemory: true,
    servesKafkaClients: false,
    all: options.places.map((place) => new VirtualMachine(place, world, randomness.stream(place.name))),
    cut: ({ name: left }, { name: right }) => {
      network.cut(left, right);
      links.reset(left, right);
    },
    heal: () => {
      network.heal();
      links.heal();
    },
  };
}

function clockOf(time: VirtualTime): ClusterClock {
  return {
    wallMs: () => time.clock.wallMs(),
    advance: (durationMs) => time.advance(durationMs),
    jump: (durationMs) => {
      time.jumpWall(durationMs);
      return time.advance(2_000);
    },
    settle: async (work) => {
      let isSettled = false;
      const mark = (): void => {
        isSettled = true;
      };
      work.then(mark, mark);
      if (await time.runUntil(() => isSettled, virtualSettleMsMax)) return work;
      const minutes = virtualSettleMsMax / 60_000;
      throw new NodeError('stopped', `the promise did not settle within ${minutes} minutes of virtual time`);
    },
  };
}

class VirtualMachine implements Machine {
  readonly #place: MachinePlace;
  readonly #world: World;
  readonly #randomness: SeededRandomness;
  #disk = new VirtualDisk();
  #stores = new VirtualKeyValueStores();
  #process: NodeProcess | undefined;
  #starts = 0;

  constructor(place: MachinePlace, world: World, randomness: SeededRandomness) {
    this.#place = place;
    this.#world = world;
    this.#randomness = randomness;
  }

  get name(): string {
    return this.#place.name;
  }

  async start(settings: NodeSettings, stopRequested: Promise<unknown>): Promise<Node> {
    const process = new NodeProcess();
    this.#process = process;
    this.#starts += 1;
    const platform = this.#platform(process.life);
    const watch = new StartWatch(platform);
    void stopRequested.then(() => watch.stop());
    let fail: (error: Error) => void = () => undefined;
    const failed = new Promise<Error>((resolve) => {
      fail = resolve;
    });
    const onFailure = (error: Error): void => {
      fail(error);
      watch.giveUp(error);
    };
    const { clock, options } = this.#world;
    try {
      const starting = assembleNode(platform, { settings, directory: '/ottla', isInMemory: true, watch, onFailure });
      const node = await clock.settle(process.started(starting));
      options.errors.install(node.broker.services);
      return nodeWithStop(this.#describe(node, failed), () => this.#stop(process, node));
    } catch (error) {
      this.#end(process);
      throw error;
    }
  }

  async kill(): Promise<void> {
    if (this.#process !== undefined) this.#end(this.#process);
  }

  pause(): void {
    this.#process?.life.pause();
  }

  resume(): void {
    this.#process?.life.resume(this.#world.time.timers);
  }

  #describe({ identity, kafka }: AssembledNode, failed: Promise<Error>): Parameters<typeof nodeWithStop>[0] {
    const { host, ports } = this.#place;
    return {
      ports: { ...ports, kafka: kafka?.port ?? 0, http: 0 },
      host,
      nodeId: identity.nodeId,
      clusterId: identity.clusterId,
      kafkaBootstrap: '',
      grpcBootstrap: hostAndPort(host, ports.grpc),
      remarks: [],
      failed,
    };
  }

  /** A paused node continues, because it has to stop itself. */
  async #stop(process: NodeProcess, node: AssembledNode): Promise<void> {
    process.life.resume(this.#world.time.timers);
    try {
      await this.#world.clock.settle(process.stopped(node.stop()));
    } finally {
      this.#end(process);
    }
  }

  /** Written data remains, as after SIGKILL. */
  #end(process: NodeProcess): void {
    process.end();
    if (this.#process !== process) return;
    this.#process = undefined;
    this.#world.network.crashHost(this.name);
    void this.#world.links.ended(process.life);
    this.#disk = this.#disk.killProcess();
    this.#stores = this.#stores.crash((unsynced) => unsynced);
  }

  #platform(life: Life): Platform {
    const { time, network, links, options } = this.#world;
    const timers = life.timers(time.timers);
    return {
      clock: time.clock,
      timers,
      randomness: this.#randomness.stream(`process ${this.#starts}`),
      files: livingFiles(this.#disk, life),
      keyValueStores: livingStores(this.#stores, life),
      buffers: new BufferPool(),
      bytes: livingBytes(network.host(this.name), life),
      rpc: links.of(this.name, life),
      ...tools,
      workerPool: createSameThreadPool({ timers, ...tools }),
      logger: options.logger,
      metrics: createRecordingMetrics(),
    };
  }
}
