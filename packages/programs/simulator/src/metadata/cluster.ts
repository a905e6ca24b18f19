/**
 * A cluster of real nodes for the scenarios that test the metadata. It adds what matters to Raft: clocks that drift, stores whose
 * syncs take time, messages that are late or lost, and logs so short that followers often need a snapshot.
 *
 * A *swarm* is the set of parameters that a run draws from its seed. A *plant* is a deliberate bug that the run's checks must find.
 */
import { MetadataService, type MetadataServiceOptions, type ReplicatedLog } from '@ottla/metadata-service';
import { createMemoryRpc } from '@ottla/rpc';
import { LossyRpc, type SeededRandomness } from '@ottla/testing';
import { Cluster, type Member } from '../cluster/cluster.ts';
import { type ClusterSwarm, drawCalmSwarm } from '../cluster/swarm.ts';
import { clockRateMax } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import { dataDirectory, type Machine } from '../world/machine.ts';
import type { MetadataPlant } from './plant.ts';
import type { MetadataSwarm } from './swarm.ts';

interface MetadataClusterOptions {
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly swarm: MetadataSwarm;
  /** The nodes that start beside the initial voters, and settings of all nodes. */
  readonly layout: Pick<ClusterSwarm, 'spares' | 'settings'>;
  readonly plant: MetadataPlant | undefined;
  /** Called at each start of a node, before the service replays its log. */
  readonly onService?: (nodeId: number, service: MetadataService, log: ReplicatedLog) => void;
}

/** The longest delay of a late message, in milliseconds. */
const lateMsMax = 800;

export class MetadataCluster extends Cluster {
  /** Loses messages without telling either side. */
  readonly wires: LossyRpc;
  /** The share of messages that are late. */
  lateRate: number;
  readonly #options: MetadataClusterOptions;
  readonly #logs = new WeakMap<MetadataService, ReplicatedLog>();

  constructor(options: MetadataClusterOptions) {
    const { control, chance, swarm, layout, plant } = options;
    const { timers } = control.time;
    const { retainedEntries, snapshotChunkBytes } = swarm;
    const wires = new LossyRpc(createMemoryRpc({ timers }), timers);
    // As in TCP, a stream that loses one message also loses all later ones.
    wires.leavesNothingOut = true;
    const delays = chance.stream('late');
    super({
      control,
      chance,
      plant,
      wires,
      swarm: {
        ...drawCalmSwarm(chance.stream('swarm')),
        ...layout,
        founders: swarm.initialVoters,
        syncMs: [0, swarm.syncMsMax],
        wireMs: [0, swarm.wireMsMax],
      },
      hasSlowStores: true,
      extraDelayMs: () => (delays.chance(this.lateRate) ? delays.below(lateMsMax) : 0),
      metadata: (id) => ({
        raftLimits: { retainedEntries, snapshotChunkBytes },
        createMetadataService: (given) => this.#createService(id, given),
      }),
    });
    this.wires = wires;
    this.lateRate = swarm.lateRate;
    this.#options = options;
    for (const member of this.all) this.#drawClockRate(member);
  }

  /** The members whose nodes are up. */
  get running(): readonly Member[] {
    return this.members.filter(({ machine }) => machine.node !== undefined);
  }

  /** The running leader with the highest term; undefined if there is none. */
  get leader(): Member | undefined {
    let found: { readonly member: Member; readonly term: number } | undefined;
    for (const member of this.members) {
      const local = member.machine.node?.metadata.quorum.local();
      if (local?.role === 'leader' && local.term > (found?.term ?? 0)) found = { member, term: local.term };
    }
    return found?.member;
  }

  /** The replicated log that a service uses, wrapped in the planted bug if there is one. */
  logOf(service: MetadataService): ReplicatedLog | undefined {
    return this.#logs.get(service);
  }

  override addMachine(): Member {
    const member = super.addMachine();
    this.#drawClockRate(member);
    return member;
  }

  #drawClockRate({ host, machine }: Member): void {
    const chance = this.#options.chance.stream(`clock of ${host}`);
    machine.clockRate = 1 + (clockRateMax - 1) * (chance.between(-1000, 1000) / 1000);
  }

  #createService(id: number, options: MetadataServiceOptions): MetadataService {
    const { plant, onService } = this.#options;
    const log = plant?.log?.(options.log, this.#options.chance.stream(`plant ${id}`)) ?? options.log;
    const service = new MetadataService({ ...options, log });
    this.#logs.set(service, log);
    onService?.(id, service, log);
    return service;
  }
}

/** Calls the metadata service of a machine. The result is undefined if the node is not up, or if its process ends first. */
export function callService<Result>(
  machine: Machine,
  call: (service: MetadataService) => Promise<Result>,
): Promise<Result | undefined> {
  if (machine.node === undefined) return Promise.resolve(undefined);
  return Promise.race([call(machine.node.metadata), machine.ended.then(() => undefined)]);
}

/** Flips one bit of one value in the metadata store of a machine that is down. */
export async function flipStoredBit({ stores }: Machine, chance: SeededRandomness): Promise<void> {
  const path = `${dataDirectory}/metadata`;
  const store = await stores.open(path);
  const keys: Uint8Array[] = [];
  for await (const [key, value] of store.entries()) if (value.length > 0) keys.push(key);
  await store.close();
  stores.corrupt(path, chance.pick(keys), (value) => {
    const at = chance.below(value.length);
    value[at] = (value[at] ?? 0) ^ (1 << chance.below(8));
    return value;
  });
}
