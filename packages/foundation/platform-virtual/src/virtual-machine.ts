/**
 * A machine on the virtual platform, which runs a real node. Its disk and its key-value stores survive the process.
 * `startCluster` with a virtual clock, the simulator and the tests of whole clusters all use this class. The node, its
 * compression and the RPC network are in packages that depend on this one, so the caller passes them.
 *
 *   down ──run()──▶ starting ──▶ up ──stop(), kill(), crash()──▶ down
 *
 * A clean stop waits for the node. A kill keeps the page cache, so it loses no write. A crash loses unsynced writes.
 */
import {
  assert,
  BufferPool,
  createSameThreadPool,
  messageOf,
  type Platform,
  type RpcNetwork,
  type Timers,
} from '@ottla/base';
import type { CrashChoice } from './disk/crash-choice.ts';
import { VirtualDisk } from './disk/virtual-disk.ts';
import { VirtualKeyValueStores } from './key-value/virtual-key-value-stores.ts';
import { VirtualNetwork } from './network/virtual-network.ts';
import { Life } from './process/life.ts';
import { livingBytes, livingFiles, livingStores, type ProcessRpc } from './process/living-ports.ts';
import { RpcLinks, type UnaryCall } from './process/rpc-links.ts';
import type { VirtualTime } from './virtual-time.ts';

export interface VirtualMachineOptions {
  /** Its name in the network. */
  readonly host: string;
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly rpc: ProcessRpc;
  /** Creates its empty disk. Default: one whose operations take no time. */
  readonly newDisk?: () => DiskImage;
  /** Gets each start, stop and fault, in a few words. */
  readonly note?: (event: string) => void;
}

/** The data of a machine. */
export interface DiskImage {
  readonly disk: VirtualDisk;
  readonly stores: VirtualKeyValueStores;
}

/** The ports that the machine provides, before they are tied to one process. */
export type Devices = Pick<Platform, 'clock' | 'timers' | 'files' | 'keyValueStores' | 'buffers' | 'bytes' | 'rpc'>;

/** Returns the ports that are no devices, and any device that the process should see with a fault. */
export type ProcessPorts = (
  devices: Devices,
  life: Life,
) => Pick<Platform, 'randomness' | 'logger' | 'metrics' | 'compression' | 'crc32c'> & Partial<Devices>;

export interface ProcessOptions<Node> {
  readonly ports: ProcessPorts;
  /** Calls `assembleNode`. */
  readonly start: (platform: Platform, life: Life) => Promise<Node>;
  /** Default: a process whose events take no time. */
  readonly life?: Life;
}

/** `refused`: the start has thrown this error. `died`: the process was ended while it started. */
export type StartResult<Node> =
  | { readonly kind: 'up'; readonly node: Node }
  | { readonly kind: 'refused'; readonly error: unknown }
  | { readonly kind: 'died' };

/** Creates the network between machines: `network` carries the Kafka protocol, and `links` gRPC. A cut or a stall affects both. */
export function createVirtualLan(
  time: VirtualTime,
  delayMs: (from: string, to: string) => number,
  {
    createMemoryRpc,
    unaryCall,
  }: { createMemoryRpc: (options: { timers: Timers }) => RpcNetwork; unaryCall: UnaryCall },
): { readonly network: VirtualNetwork; readonly links: RpcLinks } {
  const { timers } = time;
  const network = new VirtualNetwork({ timers, delayMs });
  const rpc = createMemoryRpc({ timers });
  const links = new RpcLinks({ rpc, unaryCall, timers, nowMs: () => time.elapsedMs, faults: network.faults, delayMs });
  return { network, links };
}

export class VirtualMachine<Node extends { stop(): Promise<void> }> {
  readonly host: string;
  readonly #options: VirtualMachineOptions;
  #data: DiskImage;
  /** Defined while a process starts, runs or stops. */
  #life: Life | undefined;
  #node: Node | undefined;
  #isStopping = false;
  #starts = 0;
  #ended: Promise<void> = Promise.resolve();
  #reportEnd: () => void = () => undefined;

  constructor(options: VirtualMachineOptions) {
    this.host = options.host;
    this.#options = options;
    this.#data = this.#newDisk();
  }

  /** The end of a process replaces this object and `stores`, so don't keep them. */
  get disk(): VirtualDisk {
    return this.#data.disk;
  }

  get stores(): VirtualKeyValueStores {
    return this.#data.stores;
  }

  /** Undefined while the node is down, starts or stops. */
  get node(): Node | undefined {
    return this.#isStopping ? undefined : this.#node;
  }

  /** Like `node`, but also while it stops. A leader that waits for a successor still changes its ISR and commits records. */
  get workingNode(): Node | undefined {
    return this.#node;
  }

  /** Whether the machine has no process. */
  get isDown(): boolean {
    return this.#life === undefined;
  }

  get isPaused(): boolean {
    return this.#life?.isHolding === true;
  }

  /** The number of its processes so far. */
  get starts(): number {
    return this.#starts;
  }

  /** Resolves when the current process has ended. The promises of a dead node never settle, so race them with this one. */
  get ended(): Promise<void> {
    return this.#ended;
  }

  /** Starts a process. A node of a cluster is up only when it has reached a majority of the voters. */
  async run(process: ProcessOptions<Node>): Promise<StartResult<Node>> {
    assert(this.isDown, 'one process runs at a time');
    const { life = new Life() } = process;
    this.#life = life;
    this.#starts += 1;
    this.#note(`start ${this.#starts}`);
    const died = Promise.withResolvers<StartResult<Node>>();
    const ended = Promise.withResolvers<void>();
    this.#ended = ended.promise;
    this.#reportEnd = () => {
      died.resolve({ kind: 'died' });
      ended.resolve();
    };
    const result = await Promise.race([this.#start(process, life), died.promise]);
    this.#note(result.kind === 'refused' ? `refused to start: ${messageOf(result.error)}` : result.kind);
    if (result.kind === 'up') this.#node = result.node;
    if (result.kind === 'refused') this.kill();
    return result;
  }

  /** The ports of a process on this machine. They work until `life` ends. */
  platformFor(life: Life, ports: ProcessPorts): Platform {
    const { host, time, network, rpc } = this.#options;
    const devices: Devices = {
      clock: time.clock,
      timers: time.timers,
      files: this.disk,
      keyValueStores: this.stores,
      buffers: new BufferPool(),
      bytes: network.host(host),
      rpc: rpc.of(life),
    };
    const chosen = { ...devices, ...ports(devices, life) };
    const timers = life.timers(chosen.timers);
    return {
      ...chosen,
      timers,
      files: livingFiles(chosen.files, life),
      keyValueStores: livingStores(chosen.keyValueStores, life),
      bytes: livingBytes(chosen.bytes, life),
      workerPool: createSameThreadPool({ timers, compression: chosen.compression, crc32c: chosen.crc32c }),
    };
  }

  /** Stops the node cleanly, and ends its process even if that fails. Returns false, and does nothing, unless the node is up. */
  async stop(): Promise<boolean> {
    const { node } = this;
    const life = this.#life;
    if (node === undefined || life === undefined) return false;
    this.#note('stop');
    this.#isStopping = true;
    try {
      await Promise.race([life.guard(node.stop()), this.#ended]);
    } catch (error) {
      this.#note(`stopped with trouble: ${messageOf(error)}`);
      throw error;
    } finally {
      if (!life.ended) this.kill();
    }
    return true;
  }

  /** Like `stop`, but a node that is not up is killed. */
  async shutDown(): Promise<void> {
    if (!(await this.stop()) && !this.isDown) this.kill();
  }

  /** Ends the process like SIGKILL. */
  kill(): void {
    this.#end('kill');
    this.#data = afterKill(this.#data);
  }

  /** Cuts the power. The arguments choose which unsynced changes of files survive, and how many unsynced batches of each store. */
  crash(keptChanges: CrashChoice, keptBatches: (unsynced: number) => number): void {
    this.#end('power loss');
    this.#data = { disk: this.disk.crash(keptChanges), stores: this.stores.crash(keptBatches) };
  }

  /** Stops the process like SIGSTOP, until `resume` or its end. */
  pause(): void {
    this.#note('paused');
    this.#life?.pause();
  }

  resume(): void {
    this.#life?.resume(this.#options.time.timers);
  }

  /** A snapshot of its volume, also while the process runs. */
  snapshot(): DiskImage {
    return { disk: this.disk.clone(), stores: this.stores.clone() };
  }

  /** Replaces its data by a snapshot, which may be of another machine. */
  revertTo({ disk, stores }: DiskImage): void {
    this.#replaceData({ disk: disk.clone(), stores: stores.clone() });
  }

  /** Copies the data of a machine that is down. Returns a function that puts the copy back. */
  copyData(): () => void {
    const copy = this.#data;
    const putBack = (): void => this.#replaceData(afterKill(copy));
    putBack();
    return putBack;
  }

  /** Deletes all its data. */
  wipe(): void {
    this.#replaceData(this.#newDisk());
  }

  /** Deletes its key-value stores, which hold the metadata. The files stay. */
  wipeStores(): void {
    this.#replaceData({ disk: this.disk, stores: this.#newDisk().stores });
  }

  async #start({ ports, start }: ProcessOptions<Node>, life: Life): Promise<StartResult<Node>> {
    try {
      const platform = this.platformFor(life, ports);
      return { kind: 'up', node: await start(platform, life) };
    } catch (error) {
      return { kind: 'refused', error };
    }
  }

  #end(how: string): void {
    this.#note(how);
    const life = this.#life;
    life?.end();
    this.#life = undefined;
    this.#node = undefined;
    this.#isStopping = false;
    this.#options.network.crashHost(this.host);
    if (life !== undefined) this.#options.rpc.ended(life);
    this.#reportEnd();
  }

  #replaceData(data: DiskImage): void {
    assert(this.isDown, 'no process uses the data');
    this.#data = data;
  }

  #newDisk(): DiskImage {
    return this.#options.newDisk?.() ?? { disk: new VirtualDisk(), stores: new VirtualKeyValueStores() };
  }

  #note(event: string): void {
    this.#options.note?.(event);
  }
}

/** The same data with all its writes, and without open files or locks. */
function afterKill({ disk, stores }: DiskImage): DiskImage {
  return { disk: disk.killProcess(), stores: stores.crash((unsynced) => unsynced) };
}
