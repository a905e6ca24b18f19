/**
 * A `VirtualMachine` as the simulator needs it. The seed decides how long a sync takes and what a power loss keeps. The
 * machine writes to the timeline, wraps its ports in the planted bug, and can have a wrong clock or a disk that hangs.
 *
 * For example, `powerLoss` keeps a random part of the unsynced writes, and the next `start` runs a real node's recovery on that disk.
 * A `Life` stands for one process: its promises and timers wait while it is paused, and never continue after its end.
 */
import { BufferPool, type LogFields, type PartitionIndex, type Platform, silentMetrics } from '@ottla/base';
import type { MetadataService } from '@ottla/metadata-service';
import { type AssembledNode, type AssembleOptions, assembleNode, resolveNodeSettings } from '@ottla/node';
import { adaptedToWindows, createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import type { ReplicationRules } from '@ottla/replication';
import {
  type Devices,
  type DiskImage,
  Life,
  livingFiles,
  livingStores,
  type ProcessPorts,
  randomCrash,
  type SeededRandomness,
  type StartResult,
  testedFiles,
  VirtualDisk,
  VirtualKeyValueStores,
  VirtualMachine,
  type VirtualMachineOptions,
} from '@ottla/testing';
import type { Timeline } from '../trace/timeline.ts';
import type { Plant } from './plant.ts';
import { SlowLife } from './slow-life.ts';
import { type NodeError, worldLogger } from './world-log.ts';

/** The host name of a machine that is alone, and the fixed ports of all. */
export const nodeHost = 'node';
export const kafkaPort = 9092;
export const grpcPort = 9093;
export const peerPort = 9094;

export const dataDirectory = '/data';

export interface MachineOptions extends Pick<VirtualMachineOptions, 'host' | 'time' | 'network' | 'rpc'> {
  readonly randomness: SeededRandomness;
  readonly timeline: Timeline;
  /** The shortest and the longest sync of a file. */
  readonly syncMs: readonly [number, number];
  /** Whether a sync of a key-value store takes as long. By default it takes no time. */
  readonly hasSlowStores?: boolean | undefined;
  readonly settings: ReadonlyMap<string, string>;
  /** A deliberate bug that the checks must find. */
  readonly plant: Plant | undefined;
  /** The rules of replication; by default those of the planted bug, or the correct ones. */
  readonly rules?: ReplicationRules;
  /** Gives each process its bucket. */
  readonly bucket?: BucketOfProcess | undefined;
  readonly mirroring?: ((platform: Platform, life: Life) => AssembleOptions['mirroring']) | undefined;
  readonly standby?: ((platform: Platform, life: Life) => AssembleOptions['standby']) | undefined;
  readonly metadata?: Pick<AssembleOptions, 'createMetadataService' | 'raftLimits'> | undefined;
  /** Called for each error in the log of the process. */
  readonly onError: (error: NodeError) => void;
  /** Called for each event of normal operation in the log of the process. */
  readonly onInfo?: (event: string, fields: LogFields) => void;
}

export type BucketOfProcess = (platform: Platform, life: Life) => AssembleOptions['remoteStorage'];

export class Machine extends VirtualMachine<AssembledNode> {
  /** Replace settings of the same names from the next start on. */
  changedSettings: Readonly<Record<string, string>> = {};
  /** The error of its wall clock. */
  clockSkewMs = 0;
  /** The speed of its monotonic clock and its timers, from the next start on. */
  clockRate = 1;
  /** The time that each event takes in its process. It applies to a process that starts while it is above 0. */
  eventMs = 0;
  readonly #options: MachineOptions;
  /** Passes the results of the disk to the process. It is paused while the disk hangs. */
  #diskResults = new Life();
  #gaveUp: Error | undefined;

  constructor(options: MachineOptions) {
    const delays = options.randomness.stream('disk');
    super({ ...options, newDisk: () => newDisk(options, delays), note: (event) => note(options, event) });
    this.#options = options;
  }

  get settings(): ReadonlyMap<string, string> {
    return this.#options.settings;
  }

  /** The reason why the node cannot continue, if it has reported one. */
  get gaveUp(): Error | undefined {
    return this.#gaveUp;
  }

  /** The log start of a partition; -1 if it is unknown. */
  logStartOf(topic: string, partition: number): number {
    const topicId = this.node?.metadata.image().topicIds.get(topic);
    if (topicId === undefined) return -1;
    return this.node?.logs.get(topicId, partition as PartitionIndex)?.startOffset ?? -1;
  }

  start(): Promise<StartResult<AssembledNode>> {
    this.#diskResults = new Life();
    this.#gaveUp = undefined;
    return this.run({
      life: this.eventMs === 0 ? new Life() : new SlowLife(this.#options.time.timers, () => this.eventMs),
      ports: (devices, life) => this.#ports(devices, life),
      start: (platform, life) => assembleNode(platform, this.#assembleOptions(platform, life)),
    });
  }

  /** Resolves with false if the node was not up. Never rejects: a stop may fail after a disk fault, and the timeline has the reason. */
  override stop(): Promise<boolean> {
    return this.stopOrThrow().catch(() => true);
  }

  /** For a stop that no fault can have disturbed. */
  stopOrThrow(): Promise<boolean> {
    return super.stop();
  }

  /** Any subset of the unsynced data exists at the next start. */
  powerLoss(): void {
    const choices = this.#options.randomness.stream(`crash-${this.starts}-${this.disk.boundary}`);
    this.crash(randomCrash(choices), (unsynced) => choices.between(0, unsynced));
  }

  /** Ends the process without a clean stop: by a power loss or a kill. */
  powerLossOrKill(isPowerLoss: boolean): void {
    if (isPowerLoss) this.powerLoss();
    else this.kill();
  }

  /** Ends the planned errors and delays of the disk, and its limit. */
  clearDiskFaults(): void {
    this.disk.faults.clear();
    this.disk.capacityBytes = Number.POSITIVE_INFINITY;
  }

  /** No call of a file or a store returns, until `thawDisk` or the end of the process. All other work continues. */
  freezeDisk(): void {
    note(this.#options, 'disk frozen');
    this.#diskResults.pause();
  }

  thawDisk(): void {
    this.#diskResults.resume(this.#options.time.timers);
  }

  #ports(devices: Devices, life: Life): ReturnType<ProcessPorts> {
    const { host, time, timeline, plant, onError, onInfo } = this.#options;
    const randomness = this.#options.randomness.stream(`process-${this.starts}`);
    // With OTTLA_TEST_WINDOWS=1, the disk follows the file rules of Windows.
    const disk = testedFiles(devices.files, adaptedToWindows);
    const files = plant?.files?.(disk, randomness.stream('plant'), host) ?? disk;
    const stores = plant?.keyValueStores?.(devices.keyValueStores) ?? devices.keyValueStores;
    const buffers = new BufferPool({ poison: true });
    const { clockRate } = this;
    const clock = { ...time.skewedClock(() => this.clockSkewMs), monotonicMs: () => time.elapsedMs * clockRate };
    return {
      clock: plant?.clock?.(clock) ?? clock,
      timers: { ...time.timers, after: (delayMs, fire) => time.timers.after(delayMs / clockRate, fire) },
      crc32c: plant?.crc32c ?? nodeCrc32c,
      compression: createNodeCompression(),
      randomness,
      files: livingFiles(files, this.#diskResults),
      keyValueStores: livingStores(stores, this.#diskResults),
      buffers: plant?.buffers?.(buffers) ?? buffers,
      bytes: plant?.bytes?.(devices.bytes) ?? devices.bytes,
      rpc: plant?.rpc?.(devices.rpc) ?? devices.rpc,
      logger: worldLogger({ timeline, who: host }, life, { onError, onInfo }),
      metrics: silentMetrics,
    };
  }

  #assembleOptions(platform: Platform, life: Life): AssembleOptions {
    const { settings, plant, rules, bucket, mirroring, standby, metadata } = this.#options;
    const texts = new Map([...settings, ...Object.entries(this.changedSettings)]);
    return {
      ...metadata,
      remoteStorage: bucket?.(platform, life),
      mirroring: mirroring?.(platform, life),
      standby: standby?.(platform, life),
      settings: resolveNodeSettings([{ name: 'simulation', texts }]),
      directory: dataDirectory,
      replicationRules: rules ?? plant?.rules,
      deletionRule: plant?.deletionRule,
      metadataPlanner: plant?.metadataPlanner,
      balancerPlanner: plant?.planner,
      // Simulated batches are small. With this threshold, most Kafka fetches take the `sendfile` path, and some are still copied.
      rangeBytesMin: 200,
      onFailure: life.call((error: Error) => {
        note(this.#options, `the node gave up: ${error.message}`);
        this.#gaveUp = error;
      }),
    };
  }
}

/** The metadata service of the running node that has applied the most changes. */
export function newestMetadata(members: readonly { readonly machine: Machine }[]): MetadataService | undefined {
  let newest: MetadataService | undefined;
  for (const { machine } of members) {
    const metadata = machine.node?.metadata;
    if (metadata !== undefined && metadata.position() > (newest?.position() ?? -1)) newest = metadata;
  }
  return newest;
}

function newDisk(options: MachineOptions, delays: SeededRandomness): DiskImage {
  const { timers } = options.time;
  const [least, most] = options.syncMs;
  const syncMs = (): number => least + ((most - least) * delays.below(1000)) / 1000;
  const disk = new VirtualDisk({
    timing: {
      timers,
      delayMs: (operation) => (operation === 'sync' || operation === 'syncDirectory' ? syncMs() : 0.02),
    },
  });
  const stores = new VirtualKeyValueStores(new Map(), options.hasSlowStores ? { latency: { timers, syncMs } } : {});
  return { disk, stores };
}

function note({ host, timeline }: MachineOptions, event: string): void {
  timeline.note(host === nodeHost ? 'machine' : host, event);
}
