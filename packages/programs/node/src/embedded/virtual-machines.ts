/**
 * Machines on the virtual platform: time, disks and connections exist only in memory, and nothing happens between the
 * calls of the clock. The same seed and the same calls give the same run.
 */

import { hostAndPort, silentLogger } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import {
  createRecordingMetrics,
  createSeededRandomness,
  createVirtualLan,
  Life,
  type SeededRandomness,
  VirtualMachine,
  VirtualTime,
} from '@ottla/platform-virtual';
import { createMemoryRpc, unaryCall } from '@ottla/rpc';
import { virtualSettleMsMax, virtualWireMs } from '../limits.ts';
import { type AssembledNode, assembleNode } from '../node/assemble.ts';
import { StartWatch } from '../node/start-watch.ts';
import { NodeError } from '../node-error.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { Machine, MachineAddress, MachineNode, Machines, MachinesOptions } from './machine.ts';
import { killedInStart, nodeWithStop } from './node-process.ts';
import { createPacer } from './pacer.ts';

const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };

export function createVirtualMachines(
  { seed = 1, startTime = new Date() }: { readonly seed?: number; readonly startTime?: Date },
  options: MachinesOptions,
): Machines {
  const randomness = createSeededRandomness(seed);
  const time = new VirtualTime({ wallMs: startTime.getTime() });
  const clock = clockOf(time);
  const { network, links } = createVirtualLan(time, () => virtualWireMs, { createMemoryRpc, unaryCall });
  return {
    clock,
    clientPlatform: {
      clock: time.clock,
      timers: time.timers,
      randomness: randomness.stream('clients'),
      rpc: links.of('clients', new Life()),
      ...tools,
      logger: silentLogger,
      hasVirtualNetwork: true,
      paceClockBy: createPacer(time),
    },
    isInMemory: true,
    servesKafkaClients: false,
    all: options.addresses.map((address) => {
      const machine = new VirtualMachine<AssembledNode>({
        host: address.name,
        time,
        network,
        rpc: links.ofHost(address.name),
      });
      return new SelfTimedMachine(machine, { ...options, address, clock, randomness: randomness.stream(address.name) });
    }),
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

interface SelfTimedOptions extends Pick<MachinesOptions, 'logger' | 'errors'> {
  readonly address: MachineAddress;
  readonly clock: ClusterClock;
  readonly randomness: SeededRandomness;
}

/** Advances the virtual clock during a start or a stop, so that users can await both as they do with a real clock. */
class SelfTimedMachine implements Machine {
  readonly name: string;
  readonly #machine: VirtualMachine<AssembledNode>;
  readonly #options: SelfTimedOptions;

  constructor(machine: VirtualMachine<AssembledNode>, options: SelfTimedOptions) {
    this.name = machine.host;
    this.#machine = machine;
    this.#options = options;
  }

  async start(settings: NodeSettings, stopRequested: Promise<unknown>): Promise<MachineNode> {
    const { randomness, logger, errors } = this.#options;
    const { promise: failed, resolve: fail } = Promise.withResolvers<Error>();
    const starting = this.#machine.run({
      ports: () => ({
        randomness: randomness.stream(`process ${this.#machine.starts}`),
        ...tools,
        logger,
        metrics: createRecordingMetrics(),
      }),
      start: (platform) => {
        const watch = new StartWatch(platform);
        void stopRequested.then(() => watch.stop());
        const onFailure = (error: Error): void => {
          fail(error);
          watch.giveUp(error);
        };
        return assembleNode(platform, { settings, directory: '/ottla', isInMemory: true, watch, onFailure });
      },
    });
    const result = await this.#settle(starting);
    if (result.kind === 'died') throw killedInStart();
    if (result.kind === 'refused') throw result.error;
    const { node } = result;
    errors.install(node.broker.services);
    return nodeWithStop(this.#describe(node, failed), () => this.#stop(node));
  }

  async kill(): Promise<void> {
    this.#machine.kill();
  }

  pause(): void {
    this.#machine.pause();
  }

  resume(): void {
    this.#machine.resume();
  }

  #describe({ identity, kafka }: AssembledNode, failed: Promise<Error>): Parameters<typeof nodeWithStop>[0] {
    const { host, ports } = this.#options.address;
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

  /** Stops the node cleanly. A paused node is resumed first, because it has to run its own stop. */
  async #stop(node: AssembledNode): Promise<void> {
    if (this.#machine.node !== node) return;
    this.#machine.resume();
    await this.#settle(this.#machine.stop());
  }

  /** Kills the process if its start or stop does not end. */
  async #settle<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await this.#options.clock.settle(work);
    } catch (error) {
      this.#machine.kill();
      throw error;
    }
  }
}
