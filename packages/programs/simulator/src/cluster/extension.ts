import type { VirtualTime } from '@ottla/testing';
import type { Violation } from '../checkers/violation.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { RunControl } from '../run-control.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import type { BucketOfProcess } from '../world/machine.ts';
import type { Member } from './cluster.ts';
import type { ClusterView } from './invariants/cluster-invariant.ts';
import type { MembershipOptions } from './membership.ts';
import type { Step } from './steps.ts';
import type { ClusterSwarm } from './swarm.ts';

/** A workload that a scenario adds to a cluster simulation, with its own clients, topics and checks. */
export interface ClusterExtension {
  /** Topics that no other client uses, with their numbers of partitions. */
  readonly topics?: ReadonlyMap<string, number>;
  /** Further partitions whose leaders the faults prefer. Default: those of `topics`. */
  readonly keys?: readonly PartitionKey[];
  /** Returns overrides for the *swarm*, the configuration of faults, delays and clients that was drawn from the seed. */
  swarm(drawn: ClusterSwarm): Partial<ClusterSwarm>;
  /** Called before the nodes start, if they have a bucket. */
  bucket?(time: VirtualTime): BucketOfProcess;
  start?(clients: Clients, context: Context, members: () => readonly Member[]): void;
  /** Changes the machines during the faults, instead of `changeMembership`. */
  operate?(options: MembershipOptions, nowMs: () => number): Promise<void>;
  /** Called with each check of the invariants. */
  inspect?(view: ClusterView): void;
  /** Called after each event, so it must be cheap. */
  step?(view: ClusterView): void;
  /** Called while a node takes one of the steps in `stepKinds`. */
  stepped?(member: Member, step: Step): void;
  /** All faults have ended. */
  healed?(context: Context): void;
  /** All clients have ended. The final reads follow. */
  settle?(control: RunControl, view: ClusterView): Promise<void>;
  /** The final read, after all clients have ended. It is called twice: before and after all nodes crash and restart. */
  readAll?(context: Context): Promise<void>;
  check?(): readonly Violation[];
}
