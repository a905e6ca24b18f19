/** Brokers on hosts in racks. Unlike the other simulated clusters, they keep the default timeouts and sizes, so that their figures apply to users. */

import { messageOf } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import type { MetadataService } from '@ottla/metadata-service';
import { createMemoryRpc, unaryCall } from '@ottla/rpc';
import { createVirtualLan, type RpcLinks, type SeededRandomness, type VirtualNetwork } from '@ottla/testing';
import type { RunControl } from '../run-control.ts';
import { grpcPort, Machine } from '../world/machine.ts';
import type { Plant } from '../world/plant.ts';

export interface Layout {
  /** The first broker of each rack is a voter. */
  readonly racks: number;
  readonly hostsPerRack: number;
  readonly brokersPerHost: number;
}

export interface BrokerLocation {
  readonly id: number;
  readonly hostId: number;
  readonly rack: number;
  readonly machine: Machine;
}

/** The name of all clients in the network. */
export const clientsHost = 'clients';
const wireMs = 0.25;
const syncMs = [0.5, 2] as const;

const nameOf = (id: number): string => `n${id}`;

export class DataCenter {
  readonly links: RpcLinks;
  /** In the order of their ids, which begin at 1. */
  readonly brokers: readonly BrokerLocation[];
  readonly bootstrapServers: string;
  readonly #network: VirtualNetwork;

  constructor(control: RunControl, chance: SeededRandomness, layout: Layout, plant: Plant | undefined) {
    const { time, timeline } = control;
    const { network, links } = createVirtualLan(time, () => wireMs, { createMemoryRpc, unaryCall });
    this.#network = network;
    this.links = links;
    const hosts = layout.racks * layout.hostsPerRack;
    const voters = Array.from({ length: layout.racks }, (_, index) => index + 1);
    this.bootstrapServers = voters.map((id) => `${nameOf(id)}:${grpcPort}`).join();
    this.brokers = Array.from({ length: hosts * layout.brokersPerHost }, (_, index) => {
      const location = { id: index + 1, hostId: (index % hosts) + 1, rack: index % layout.racks };
      const host = nameOf(location.id);
      const machine = new Machine({
        host,
        time,
        network,
        timeline,
        syncMs,
        plant,
        rpc: links.ofHost(host),
        randomness: chance.stream(host),
        settings: settingsOf(location, voters),
        onError: ({ event, text }) => control.violate('error-logged', `${host}: ${event} ${text}`),
      });
      return { ...location, machine };
    });
  }

  /** The running node that has applied the most changes. */
  get metadata(): MetadataService {
    return this.brokers
      .flatMap(({ machine }) => machine.node?.metadata ?? [])
      .reduce((newest, other) => (other.position() > newest.position() ? other : newest));
  }

  get image(): MetadataImage {
    return this.metadata.image();
  }

  async start(brokers: readonly BrokerLocation[]): Promise<void> {
    const starts = brokers.map(async ({ id, machine }) => {
      const result = await machine.start();
      if (result.kind === 'refused') throw new Error(`broker ${id} did not start: ${messageOf(result.error)}`);
    });
    await Promise.all(starts);
  }

  /** Clients still reach these brokers, but other brokers do not. */
  isolate(lost: readonly BrokerLocation[]): void {
    this.#stall(
      lost,
      this.brokers.map(({ id }) => nameOf(id)),
    );
  }

  /** After `isolate`. No connection is refused, so only timeouts reveal the loss. */
  cutPower(lost: readonly BrokerLocation[]): void {
    this.#stall(lost, [clientsHost]);
    for (const { machine } of lost) machine.powerLoss();
  }

  restorePower(lost: readonly BrokerLocation[]): Promise<void> {
    this.#network.heal();
    this.links.heal();
    return this.start(lost);
  }

  #stall(brokers: readonly BrokerLocation[], others: readonly string[]): void {
    for (const { id } of brokers)
      for (const other of others) {
        this.#network.faults.stall(nameOf(id), other);
        this.#network.faults.stall(other, nameOf(id));
      }
    this.links.stalled();
  }
}

function settingsOf(
  { id, hostId, rack }: Omit<BrokerLocation, 'machine'>,
  voters: readonly number[],
): Map<string, string> {
  return new Map([
    ['node.id', String(id)],
    ['roles', voters.includes(id) ? 'metadata,broker' : 'broker'],
    ['broker.rack', `rack-${rack}`],
    ['broker.host.id', String(hostId === id ? -1 : hostId)],
    ['cluster.id', 'simulated-cluster'],
    ['metadata.nodes', voters.map((voter) => `${voter}@${nameOf(voter)}:9094`).join()],
    ['host', nameOf(id)],
  ]);
}
