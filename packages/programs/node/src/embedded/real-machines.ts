/**
 * Machines with the real clock and real connections. The ports of each node are wrapped, so that its process can end or
 * pause alone within this one.
 */
import {
  BufferPool,
  type Platform,
  type RpcListener,
  type RpcNetwork,
  silentLogger,
  type Timer,
  type Timers,
} from '@ottla/base';
import { createNodeCompression, createNodeRandomness, nodeClock, nodeCrc32c, nodeTimers } from '@ottla/platform-node';
import { type Life, LinkFaults, livingBytes, livingFiles, livingStores, RpcLinks } from '@ottla/platform-virtual';
import { createGrpcNetwork, createMemoryRpc, unaryCall } from '@ottla/rpc';
import { createMemoryDisk, type MemoryDisk } from '../launch/memory-disk.ts';
import { type Node, type ProcessControl, startNodeWith } from '../launch/start-node.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { realClusterClock } from './cluster-clock.ts';
import type { ClusterClientPlatform, Machine, MachineNode, Machines, MachinesOptions } from './machine.ts';
import { NodeProcess, nodeWithStop } from './node-process.ts';

export function createRealMachines(options: MachinesOptions): Machines {
  const names = new Map(
    options.addresses.flatMap(({ name, ports }) => Object.values(ports).map((port: number) => [port, name] as const)),
  );
  const peerPorts = new Set(options.addresses.map(({ ports }) => ports.peer));
  const inMemory = createMemoryRpc({ timers: nodeTimers });
  const faults = new LinkFaults();
  const links = new RpcLinks({
    rpc: createGrpcNetwork({ clock: nodeClock, timers: nodeTimers }),
    unaryCall,
    timers: nodeTimers,
    nowMs: () => nodeClock.monotonicMs(),
    faults,
    hostAt: ({ host, port }) => names.get(port) ?? host,
  });
  return {
    clock: realClusterClock,
    clientPlatform: clientPlatform(),
    isInMemory: options.isInMemory,
    servesKafkaClients: true,
    all: options.addresses.map(({ name }) => {
      const around = (rpc: RpcNetwork): RpcNetwork =>
        options.isInMemory ? withPeersInMemory(rpc, inMemory, peerPorts) : rpc;
      return new RealMachine(name, { links, around }, options);
    }),
    cut: ({ name: left }, { name: right }) => {
      faults.cut(left, right);
      links.reset(left, right);
    },
    heal: () => {
      faults.heal();
      links.heal();
    },
  };
}

/**
 * The nodes of a cluster in memory call each other in memory too, because connections are a large part of the time to
 * start it. Other nodes reach their peer ports with gRPC.
 */
function withPeersInMemory(rpc: RpcNetwork, inMemory: RpcNetwork, peerPorts: ReadonlySet<number>): RpcNetwork {
  const host = 'cluster';
  return {
    listen: async (options, registrations) => {
      const listener = await rpc.listen(options, registrations);
      if (!peerPorts.has(options.port)) return listener;
      const inner = await inMemory.listen({ ...options, host }, registrations);
      const both: RpcListener = {
        address: listener.address,
        get connections(): number {
          return listener.connections;
        },
        close: async (graceMs) => {
          await Promise.all([inner.close(graceMs), listener.close(graceMs)]);
        },
      };
      return both;
    },
    channel: (options) => (peerPorts.has(options.port) ? inMemory.channel({ ...options, host }) : rpc.channel(options)),
  };
}

/** Unlike the timers of nodes, those of a client keep the process alive while it waits for them. */
function clientPlatform(): ClusterClientPlatform {
  const timers: Timers = {
    ...nodeTimers,
    after: (delayMs, fire) => {
      const handle = setTimeout(fire, delayMs);
      return { cancel: () => clearTimeout(handle) };
    },
  };
  return {
    clock: nodeClock,
    timers,
    randomness: createNodeRandomness(),
    rpc: createGrpcNetwork({ clock: nodeClock, timers: nodeTimers, buffers: new BufferPool() }),
    compression: createNodeCompression(),
    crc32c: nodeCrc32c,
    logger: silentLogger,
  };
}

/** The connections of a machine. `around` wraps its network, so that peers can call each other in memory. */
interface Connections {
  readonly links: RpcLinks;
  readonly around: (rpc: RpcNetwork) => RpcNetwork;
}

class RealMachine implements Machine {
  readonly name: string;
  readonly #connections: Connections;
  readonly #options: MachinesOptions;
  readonly #memory: MemoryDisk | false;
  #process: NodeProcess | undefined;

  constructor(name: string, connections: Connections, options: MachinesOptions) {
    this.name = name;
    this.#connections = connections;
    this.#options = options;
    this.#memory = options.isInMemory ? createMemoryDisk() : false;
  }

  async start(settings: NodeSettings, stopRequested: Promise<unknown>): Promise<MachineNode> {
    const process = new NodeProcess();
    this.#process = process;
    const { logger, errors } = this.#options;
    const control: ProcessControl = {
      wrap: (platform) => this.#wrap(platform, process.life),
      owns: (close) => void process.life.owns(Promise.resolve(), close),
      assembled: ({ broker }) => errors.install(broker.services),
    };
    try {
      const starting = startNodeWith(settings, {
        memory: this.#memory,
        logger,
        stopRequested,
        process: control,
        isEmbedded: true,
      });
      const node = await process.started(starting);
      return nodeWithStop(node, () => this.#stop(process, node));
    } catch (error) {
      await this.#end(process);
      throw error;
    }
  }

  async kill(): Promise<void> {
    if (this.#process !== undefined) await this.#end(this.#process);
  }

  pause(): void {
    this.#process?.life.pause();
  }

  resume(): void {
    this.#process?.life.resume(immediateTimers);
  }

  #wrap(platform: Platform, life: Life): Platform {
    const { workerPool } = platform;
    const { links, around } = this.#connections;
    return {
      ...platform,
      timers: timersOfProcess(platform.timers, life),
      files: livingFiles(platform.files, life),
      keyValueStores: livingStores(platform.keyValueStores, life),
      bytes: livingBytes(platform.bytes, life),
      rpc: links.of(this.name, life, around(platform.rpc)),
      workerPool: {
        threads: workerPool.threads,
        run: (task, input) => life.guard(workerPool.run(task, input)),
        close: () => workerPool.close(),
      },
    };
  }

  /** Stops the node cleanly. A paused node is resumed first, because it has to run its own stop. */
  async #stop(process: NodeProcess, node: Node): Promise<void> {
    process.life.resume(immediateTimers);
    try {
      await process.stopped(node.stop());
    } finally {
      await this.#end(process);
    }
  }

  async #end(process: NodeProcess): Promise<void> {
    if (this.#process === process) this.#process = undefined;
    process.end();
    await this.#connections.links.ended(process.life);
    await process.life.release();
  }
}

/** Runs each event that was held back during a pause in its own turn of the event loop. */
const immediateTimers: Pick<Timers, 'after'> = {
  after: (_, task) => {
    const turn = setImmediate(task);
    return { cancel: () => clearImmediate(turn) };
  },
};

/** Timers that are cancelled at the end of the process. Code that still runs after it gets none. */
function timersOfProcess(timers: Timers, life: Life): Timers {
  const pending = new Set<Timer>();
  let isOver = false;
  life.owns(Promise.resolve(), async () => {
    isOver = true;
    for (const timer of pending) timer.cancel();
  });
  const guardedTimers = life.timers(timers);
  return {
    ...guardedTimers,
    after: (delayMs, fire) => {
      if (isOver) return { cancel: () => undefined };
      const timer = guardedTimers.after(delayMs, () => {
        pending.delete(timer);
        fire();
      });
      pending.add(timer);
      return {
        cancel: () => {
          pending.delete(timer);
          timer.cancel();
        },
      };
    },
  };
}
