import type { Report } from '../../checkers/violation.ts';
import type { History } from '../../history/history.ts';
import type { PartitionKey } from '../../history/operations.ts';
import type { Member } from '../cluster.ts';
import type { NewestStates } from '../replicas.ts';

/** What an invariant can read. */
export interface ClusterView {
  readonly members: readonly Member[];
  readonly states: NewestStates;
  /** The partitions of existing topics. */
  readonly keys: () => readonly PartitionKey[];
  readonly history: History;
  readonly report: Report;
}

/** A rule that holds at any time, also during faults. */
export interface ClusterInvariant {
  /** Compares the current state of the nodes with the rule, and with earlier states. */
  inspect(view: ClusterView): void;
}
