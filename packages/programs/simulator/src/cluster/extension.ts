import type { Violation } from '../checkers/violation.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import type { Member } from './cluster.ts';
import type { ClusterSwarm } from './swarm.ts';

/** Further clients in one run of the cluster, with their own topics and rules. */
export interface ClusterExtension {
  /** Topics that no other client uses, with their numbers of partitions. */
  readonly topics: ReadonlyMap<string, number>;
  /** Further partitions whose leaders the faults prefer. */
  readonly keys: readonly PartitionKey[];
  /** Changes of the parameters that the seed has selected. */
  swarm(drawn: ClusterSwarm): Partial<ClusterSwarm>;
  start(clients: Clients, context: Context, members: () => readonly Member[]): void;
  /** All faults have ended. */
  healed(context: Context): void;
  /** A final read. All clients have ended. */
  readAll(context: Context): Promise<void>;
  check(): readonly Violation[];
}
