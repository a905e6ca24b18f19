/**
 * Initial voters on virtual machines: a start up to the bootstrap of the log, with files, stores and a network that
 * fail.
 */
import { FileSystemError, type RpcListener, silentLogger } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import { membershipOf, type NodeId } from '@ottla/raft-core';
import {
  createKnownDirectoriesFile,
  type InitialVoter,
  type KnownDirectories,
  openKnownDirectoriesFile,
  openPeerListener,
  openRaftStorage,
  sortedInitialVoters,
  writeFileAtomically,
} from '@ottla/raft-node';
import { createMemoryRpc } from '@ottla/rpc';
import {
  allLost,
  type CrashChoice,
  createSeededRandomness,
  LossyRpc,
  VirtualDisk,
  VirtualKeyValueStores,
  VirtualTime,
} from '@ottla/testing';
import { type IdentityError, IdentityLoop } from '../../src/index.ts';
import { nodeFacts } from './node-facts.ts';

export const directory = '/data';

interface Identity {
  readonly directoryId: string;
  readonly initialised: boolean;
}

/** The result of a start. */
export type State = 'down' | 'starting' | 'bootstrapped' | 'refused' | 'failed';

export class Machine {
  readonly id: number;
  disk: VirtualDisk;
  stores: VirtualKeyValueStores;
  state: State = 'down';
  lives = 0;
  directories = 0;
  error: unknown;
  bootstrap: IdentityLoop | undefined;
  peerListener: { close(): Promise<void> } | undefined;

  constructor(id: number, disk: VirtualDisk, stores: VirtualKeyValueStores) {
    this.id = id;
    this.disk = disk;
    this.stores = stores;
  }

  get refusal(): IdentityError | undefined {
    return this.state === 'refused' ? (this.error as IdentityError) : undefined;
  }
}

export interface BootstrapWorldOptions {
  readonly ids: readonly number[];
  readonly seed?: number;
  /** Milliseconds of an operation on files. */
  readonly diskMs?: () => number;
  /** Milliseconds of a synced batch of a store. Default: as on files. */
  readonly storeMs?: (id: number) => number;
  /** The initial voters in the settings of this node. */
  readonly listOf?: (id: number) => readonly InitialVoter[];
  readonly clusterOf?: (id: number) => string;
  /** A planted bug: a node that handles its known directory ids wrongly. */
  readonly memory?: (memory: KnownDirectories) => KnownDirectories;
}

export const initialVoter = (id: number): InitialVoter => ({ id: id as NodeId, address: `n${id}:9094` });

export class BootstrapWorld {
  readonly time = new VirtualTime();
  readonly wires = new LossyRpc(createMemoryRpc({ timers: this.time.timers }), this.time.timers);
  readonly machines: readonly Machine[];
  /** The bootstrapped directories of each initial voter. INV: at most one. */
  readonly bootstrappedBy = new Map<number, Set<string>>();
  readonly #options: BootstrapWorldOptions;

  constructor(options: BootstrapWorldOptions) {
    this.#options = options;
    this.machines = options.ids.map((id) => new Machine(id, this.#newDisk(), this.#newStores(id)));
  }

  machine(id: number): Machine {
    const machine = this.machines.find((one) => one.id === id);
    if (machine === undefined) throw new Error(`there is no node ${id}`);
    return machine;
  }

  states(): string {
    return this.machines.map(({ state }) => state).join(' ');
  }

  get areAllBootstrapped(): boolean {
    return this.machines.every(({ state }) => state === 'bootstrapped');
  }

  /** An initial voter with two bootstrapped directories. */
  get violation(): string | undefined {
    const twice = [...this.bootstrappedBy].find(([, directories]) => directories.size > 1);
    return twice === undefined ? undefined : `node ${twice[0]} bootstrapped ${[...twice[1]].join(' and ')}`;
  }

  start(id: number): void {
    const machine = this.machine(id);
    machine.lives += 1;
    machine.state = 'starting';
    machine.error = undefined;
    const life = machine.lives;
    this.#live(machine).catch((error: unknown) => {
      if (machine.lives !== life || machine.state === 'down') return;
      machine.state = (error as { name?: string }).name === 'IdentityError' ? 'refused' : 'failed';
      machine.error = error;
      this.#end(machine);
    });
  }

  /** A power loss: unsynced data is lost, or kept as `choice` selects. */
  crash(id: number, choice: CrashChoice = allLost, keep: (unsynced: number) => number = () => 0): void {
    const machine = this.machine(id);
    machine.state = 'down';
    machine.disk = machine.disk.crash(choice);
    machine.stores = machine.stores.crash(keep);
    this.#end(machine);
  }

  /** Replaces the disk of a stopped node by an empty one. */
  wipe(id: number): void {
    const machine = this.machine(id);
    machine.disk = this.#newDisk();
    machine.stores = this.#newStores(id);
  }

  async until(goal: () => boolean, withinMs = 60_000): Promise<void> {
    if (!(await this.time.runUntil(goal, withinMs))) throw new Error(`it does not come to that: ${this.states()}`);
  }

  #end(machine: Machine): void {
    machine.bootstrap?.close();
    void machine.peerListener?.close();
    machine.bootstrap = undefined;
    machine.peerListener = undefined;
  }

  async #live(machine: Machine): Promise<void> {
    const {
      ids,
      listOf = () => ids.map(initialVoter),
      clusterOf = () => 'cluster-a',
      memory = (same) => same,
    } = this.#options;
    const { disk, stores, lives } = machine;
    const id = machine.id as NodeId;
    const clusterId = clusterOf(id);
    const identity = await this.#identity(machine);
    const initialVoters = sortedInitialVoters(listOf(id));
    const bootstrap = new IdentityLoop({
      platform: this.#platform(machine),
      node: () => nodeFacts(id, { clusterId, directoryId: identity.directoryId, initialVoters }),
      member: () => undefined,
      memory: memory(await openKnownDirectoriesFile(disk, directory)),
      rememberJoin: () => Promise.reject(new Error('no cluster runs')),
    });
    if (machine.lives !== lives || machine.state === 'down') return;
    machine.bootstrap = bootstrap;
    machine.peerListener = await this.#openListener(id, bootstrap);
    const opening = await openRaftStorage({
      stores,
      path: `${directory}/metadata`,
      crc32c: nodeCrc32c,
      owner: { clusterId, nodeId: id },
      expectExisting: identity.initialised,
    });
    if (opening.kind === 'refused') throw new Error(opening.message);
    bootstrap.begin(opening.kind === 'whole' ? opening.bootstrap.voters : undefined);
    if (opening.kind === 'fresh') {
      await bootstrap.permitted();
      await opening.bootstrap(membershipOf({ voters: listOf(id).map((one) => one.id), learners: [] }));
    }
    this.#noteBootstrapped(id, identity.directoryId);
    machine.state = 'bootstrapped';
    await writeIdentity(disk, { ...identity, initialised: true });
  }

  #platform({ id, lives }: Machine) {
    const randomness = createSeededRandomness(this.#options.seed ?? 1).stream(`node ${id}, life ${lives}`);
    return {
      rpc: this.wires.of(`n${id}`),
      clock: this.time.clock,
      timers: this.time.timers,
      randomness,
      logger: silentLogger,
    };
  }

  async #openListener(id: number, { registration }: IdentityLoop): Promise<{ close(): Promise<void> }> {
    let listener: RpcListener | undefined;
    const rpc = this.wires.of(`n${id}`);
    await openPeerListener({
      rpc: {
        ...rpc,
        listen: async (options, served) => {
          listener = await rpc.listen(options, served);
          return listener;
        },
      },
      listen: { host: `n${id}`, port: 9094 },
      registrations: [registration],
    });
    // A power loss leaves no time to finish streams.
    return { close: async () => await listener?.close(0) };
  }

  /** In the same order as `assembleNode`: the known directory ids are stored before the directory has an identity. */
  async #identity(machine: Machine): Promise<Identity> {
    const { disk, id } = machine;
    await disk.makeDirectory(directory);
    await disk.syncDirectory('/');
    const there = await readIdentity(disk);
    if (there !== undefined) return there;
    await createKnownDirectoriesFile(disk, directory);
    machine.directories += 1;
    const identity = { directoryId: `directory ${machine.directories} of ${id}`, initialised: false };
    await writeIdentity(disk, identity);
    return identity;
  }

  #noteBootstrapped(id: number, directoryId: string): void {
    this.bootstrappedBy.set(id, new Set(this.bootstrappedBy.get(id)).add(directoryId));
  }

  #newDisk(): VirtualDisk {
    const { diskMs = () => 0 } = this.#options;
    return new VirtualDisk({ timing: { timers: this.time.timers, delayMs: diskMs } });
  }

  #newStores(id: number): VirtualKeyValueStores {
    const { diskMs = () => 0, storeMs = diskMs } = this.#options;
    return new VirtualKeyValueStores(new Map(), { latency: { timers: this.time.timers, syncMs: () => storeMs(id) } });
  }
}

async function writeIdentity(disk: VirtualDisk, identity: Identity): Promise<void> {
  await writeFileAtomically(disk, directory, 'node.json', new TextEncoder().encode(JSON.stringify(identity)));
}

async function readIdentity(disk: VirtualDisk): Promise<Identity | undefined> {
  try {
    return JSON.parse(new TextDecoder().decode(await disk.readFile(`${directory}/node.json`))) as Identity;
  } catch (error) {
    if (error instanceof FileSystemError && error.code === 'notFound') return undefined;
    throw error;
  }
}
