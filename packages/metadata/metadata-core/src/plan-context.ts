import { type BrokerId, type ProtocolOutcome, success, type TopicId } from '@ottla/base';
import type { NodeDefaults } from './configs/effective-config.ts';
import type { MetadataRecord } from './record.ts';

/**
 * The inputs of planning, in which the metadata leader turns a command into records, besides the command and the current metadata: random
 * values, and the settings of the leader.
 */
export interface PlanContext {
  /** A new id for a topic or a bootstrap; 128 random bits, so that it was never used before. */
  randomTopicId(): TopicId;
  /** A random integer from 0 on. The placement of replicas begins at this broker, so that topics are spread. */
  placementStart(): number;
  readonly node: NodeDefaults;
  /** The maximum heap size of the leader. The other nodes are assumed to have the same. Undefined: no check. */
  readonly heapBytesMax?: number | undefined;
  /**
   * Whether the node of an active broker does not respond to the leader, although most others do. Elections prefer other
   * replicas. The broker is not fenced. Default: never.
   */
  readonly isSilent?: (id: BrokerId) => boolean;
}

/** The reply of most commands. */
export interface OutcomeReply {
  readonly outcome: ProtocolOutcome;
}

/** The records of a command, and its reply. The reply is valid when the records are committed. */
export interface Plan<Reply = OutcomeReply> {
  readonly records: readonly MetadataRecord[];
  readonly reply: Reply;
}

/** The plan of a command that writes nothing, because it is refused or already done. */
export function unchanged(outcome: ProtocolOutcome): Plan {
  return { records: [], reply: { outcome } };
}

/** The plan of a command that succeeds with these records. */
export function accepted(records: readonly MetadataRecord[]): Plan {
  return { records, reply: { outcome: success } };
}
