/**
 * The simulated machine of the node. Its disk and stores survive the process. Its process can be killed, and it can
 * lose power.
 *
 *   down ──start()──▶ starting ──▶ up ──powerLoss(), kill(), stop()──▶ down
 *
 * A power loss keeps any subset of what was not synced; a kill keeps the page cache; a clean stop waits for the node.
 */
import {
  assert,
  BufferPool,
  createSameThreadPool,
  type LogFields,
  messageOf,
  type PartitionIndex,
  type Platform,
  silentMetrics,
} from '@ottla/base';
import { type AssembledNode, type AssembleOptions, assembleNode, resolveNodeSettings } from '@ottla/node';
import { adaptedToWindows, createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import type { ReplicationRules } from '@ottla/replication';
import {
  Life,
  livingBytes,
  livingFiles,
  livingStores,
  type ProcessRpc,
  randomCrash,
  type SeededRandomness,
  testedFiles,
  VirtualDisk,
  VirtualKeyValueStores,
  type VirtualNetwork,
  type VirtualTime,
} from '@ottla/testing';
import type { Timeline } from '../trace/timeline.ts';
import type { Plant } from './plant.ts';
import { SlowLife } from './slow-life.ts';
import { type NodeError, worldLogger } from './world-log.ts';

/** The host name of a machine that is alone, and the fixed ports of all. */
export const nodeHost = 'node';
export const kafkaPort = 9092;
export const grpcPort = 9093;

const directory = '/data';

/** The other parts of the simulation that the machine uses. */
export interface MachineOptions {
  /** The host name, and its name in the timeline. */
  readonly host: string;
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly rpc: ProcessRpc;
  readonly randomness: SeededRandomness;
  readonly timeline: Timeline;
  readonly syncMs: readonly [number, number];
  readonly settings: ReadonlyMap<string, string>;
  readonly plant: Plant | undefined;
  /** The rules of replication; by default those of the planted bug, or the correct ones. */
  readonly rules?: ReplicationRules;
  /** Gives each process its bucket. */
  readonly bucket?: BucketOfProcess | undefined;
  readonly mirroring?: ((platform: Platform, life: Life) => AssembleOptions['mirroring']) | undefined;
  readonly standby?: ((platform: Platform, life: Life) => AssembleOptions['standby']) | undefined;
  /** Called for each error in the log of the process. */
  readonly onError: (error: NodeError) => void;
  /** Called for each event of normal operation in the log of the process. */
  readonly onInfo?: (event: string, fields: LogFields) => void;
}

export type BucketOfProcess = (platform: Platform, life: Life) => AssembleOptions['remoteStorage'];

/** The result of a start. */
export type StartResult =
  | { readonly kind: 'up'; readonly node: AssembledNode }
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'died' };

/** The data of a machine at one moment. */
export interface DiskImage {
  readonly disk: VirtualDisk;
  readonly stores: VirtualKeyValueStores;
}

export class Machine {
  /** Replace settings of the same names from the next start on. */
  changedSettings: Readonly<Record<string, string>> = {};
  /** The error of its wall clock. */
  clockSkewMs = 0;
  /** The time that each event takes in its process. It applies to a process that starts while it is above 0. */
  eventMs = 0;
  readonly #options: MachineOptions;
  #disk: VirtualDisk;
  #stores = new VirtualKeyValueStores();
  #life: Life | undefined;
  /** Passes the results of the disk to the process. It is paused while the disk hangs. */
  #diskResults = new Life();
  #node: AssembledNode | undefined;
  #starts = 0;
  #gaveUp: Error | undefined;
  #died: (() => void) | undefined;
  /** Ends a clean stop during which the process died. */
  #stopEnded: () => void = () => undefined;

  constructor(options: MachineOptions) {
    this.#options = options;
    const { time, randomness } = options;
    const delays = randomness.stream('disk');
    const [least, most] = options.syncMs;
    this.#disk = new VirtualDisk({
      timing: {
        timers: time.timers,
        delayMs: (operation) => {
          if (operation !== 'sync' && operation !== 'syncDirectory') return 0.02;
          return least + ((most - least) * delays.below(1000)) / 1000;
        },
      },
    });
  }

  get disk(): VirtualDisk {
    return this.#disk;
  }

  get settings(): ReadonlyMap<string, string> {
    return this.#options.settings;
  }

  get stores(): VirtualKeyValueStores {
    return this.#stores;
  }

  /** The running node; undefined while it is down or starting. */
  get node(): AssembledNode | undefined {
    return this.#node;
  }

  /** Whether no process runs or starts. */
  get isDown(): boolean {
    return this.#life === undefined;
  }

  /** The reason why the node cannot continue, if it has reported one. */
  get gaveUp(): Error | undefined {
    return this.#gaveUp;
  }

  /** The log start of a partition; -1 if it is unknown. */
  logStartOf(topic: string, partition: number): number {
    const topicId = this.#node?.metadata.image().topicIds.get(topic);
    if (topicId === undefined) return -1;
    return this.#node?.logs.get(topicId, partition as PartitionIndex)?.startOffset ?? -1;
  }

  /** Stops the process like SIGSTOP, until `resume` or its end. */
  pause(): void {
    this.#note('paused');
    this.#life?.pause();
  }

  get isPaused(): boolean {
    return this.#life?.isHolding === true;
  }

  resume(): void {
    this.#life?.resume(this.#options.time.timers);
  }

  /** No call of a file or a store returns, until `thawDisk` or the end of the process. All other work continues. */
  freezeDisk(): void {
    this.#note('disk frozen');
    this.#diskResults.pause();
  }

  thawDisk(): void {
    this.#diskResults.resume(this.#options.time.timers);
  }

  get starts(): number {
    return this.#starts;
  }

  /** Starts the process. */
  async start(): Promise<StartResult> {
    assert(this.#life === undefined, 'one process runs at a time');
    const life = this.eventMs === 0 ? new Life() : new SlowLife(this.#options.time.timers, () => this.eventMs);
    this.#life = life;
    this.#diskResults = new Life();
    this.#gaveUp = undefined;
    this.#starts += 1;
    const { settings } = this.#options;
    this.#note(`start ${this.#starts}`);
    const died = new Promise<StartResult>((resolve) => {
      this.#died = () => {
        resolve({ kind: 'died' });
      };
    });
    const result = await Promise.race([
      this.#assemble(life, new Map([...settings, ...Object.entries(this.changedSettings)])),
      died,
    ]);
    this.#note(result.kind === 'refused' ? `refused to start: ${result.reason}` : result.kind);
    if (result.kind === 'up') this.#node = result.node;
    if (result.kind === 'refused') this.kill();
    return result;
  }

  /** A power loss: any subset of the unsynced data exists at the next start. */
  powerLoss(): void {
    const choices = this.#options.randomness.stream(`crash-${this.#starts}-${this.#disk.boundary}`);
    this.#end('power loss');
    this.#disk = this.#disk.crash(randomCrash(choices));
    this.#stores = this.#stores.crash((unsynced) => choices.between(0, unsynced));
  }

  /** Kills the process. Its writes remain in the page cache. */
  kill(): void {
    this.#end('kill');
    this.#disk = this.#disk.killProcess();
    this.#stores = this.#stores.crash((unsynced) => unsynced);
  }

  /** Copies the data of a machine that is down. Returns a function that puts the copy back. */
  copyData(): () => void {
    const [disk, stores] = [this.#disk, this.#stores];
    const putBack = (): void => {
      assert(this.isDown, 'no process uses the data');
      this.#disk = disk.killProcess();
      this.#stores = stores.crash((unsynced) => unsynced);
    };
    putBack();
    return putBack;
  }

  /** A snapshot of its volume, also while the process runs. */
  snapshot(): DiskImage {
    return { disk: this.#disk.clone(), stores: this.#stores.clone() };
  }

  /** Replaces its data by a snapshot, which may be of another machine. */
  revertTo({ disk, stores }: DiskImage): void {
    assert(this.isDown, 'no process uses the data');
    this.#disk = disk.clone();
    this.#stores = stores.clone();
  }

  /** Ends the process without a clean stop: by a power loss or a kill. */
  powerLossOrKill(isPowerLoss: boolean): void {
    if (isPowerLoss) this.powerLoss();
    else this.kill();
  }

  /** Stops the process cleanly. Returns false if it does not run. */
  async stop(): Promise<boolean> {
    const node = this.#node;
    const life = this.#life;
    if (node === undefined || life === undefined) return false;
    this.#note('stop');
    this.#node = undefined;
    try {
      await Promise.race([life.guard(node.stop()), new Promise<void>((resolve) => (this.#stopEnded = resolve))]);
    } catch (error) {
      this.#note(`stopped with trouble: ${messageOf(error)}`);
    }
    if (!life.ended) this.kill();
    return true;
  }

  #end(how: string): void {
    this.#note(how);
    const life = this.#life;
    life?.end();
    this.#life = undefined;
    this.#node = undefined;
    this.#options.network.crashHost(this.#options.host);
    if (life !== undefined) this.#options.rpc.ended(life);
    this.#died?.();
    this.#died = undefined;
    this.#stopEnded();
  }

  #note(what: string): void {
    const { host, timeline } = this.#options;
    timeline.note(host === nodeHost ? 'machine' : host, what);
  }

  async #assemble(life: Life, settings: ReadonlyMap<string, string>): Promise<StartResult> {
    try {
      const platform = this.#platform(life);
      const node = await assembleNode(platform, {
        remoteStorage: this.#options.bucket?.(platform, life),
        mirroring: this.#options.mirroring?.(platform, life),
        standby: this.#options.standby?.(platform, life),
        settings: resolveNodeSettings([{ name: 'simulation', texts: new Map(settings) }]),
        directory,
        replicationRules: this.#options.rules ?? this.#options.plant?.rules,
        deletionRule: this.#options.plant?.deletionRule,
        metadataPlanner: this.#options.plant?.metadataPlanner,
        balancerPlanner: this.#options.plant?.planner,
        // Most reads of Kafka clients are then ranges of files, and some are copies.
        rangeBytesMin: 200,
        onFailure: life.call((error: Error) => {
          this.#note(`the node gave up: ${error.message}`);
          this.#gaveUp = error;
        }),
      });
      return { kind: 'up', node };
    } catch (error) {
      return { kind: 'refused', reason: messageOf(error) };
    }
  }

  #platform(life: Life): Platform {
    const { host, time, network, rpc, randomness, timeline, plant, onError, onInfo } = this.#options;
    const drawn = randomness.stream(`process-${this.#starts}`);
    const disk = testedFiles(this.#disk, adaptedToWindows);
    const files = plant?.files?.(disk, drawn.stream('plant'), host) ?? disk;
    const stores = plant?.keyValueStores?.(this.#stores) ?? this.#stores;
    const bytes = network.host(host);
    const calls = rpc.of(life);
    const buffers = new BufferPool({ poison: true });
    const timers = life.timers(time.timers);
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
    return {
      clock: time.skewedClock(() => this.clockSkewMs),
      timers,
      randomness: drawn,
      files: livingFiles(livingFiles(files, this.#diskResults), life),
      keyValueStores: livingStores(livingStores(stores, this.#diskResults), life),
      buffers: plant?.buffers?.(buffers) ?? buffers,
      bytes: livingBytes(plant?.bytes?.(bytes) ?? bytes, life),
      rpc: plant?.rpc?.(calls) ?? calls,
      ...tools,
      workerPool: createSameThreadPool({ timers, ...tools }),
      logger: worldLogger({ timeline, who: host }, life, { onError, onInfo }),
      metrics: silentMetrics,
    };
  }
}
