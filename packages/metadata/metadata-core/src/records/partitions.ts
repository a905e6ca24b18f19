/** The records with the complete state of one partition. */
import type { BrokerId, PartitionIndex, TopicId } from '@ottla/base';
import * as check from '../checks.ts';
import {
  converted,
  type Field,
  type FieldTable,
  flag,
  flagged,
  number,
  numberOrNone,
  numbers,
  optional,
  optionalFlag,
  optionalIndexIn,
  orUndefined,
  recordKind,
  repeated,
  struct,
  text,
} from '../encoding/fields.ts';
import type { LogComparison, PartitionState, Reassignment, ReportedLog } from '../state/partition.ts';

export const reportedLog = struct<ReportedLog>({
  brokerId: number(1),
  brokerEpoch: number(2),
  endOffset: numberOrNone(3),
  highWatermark: number(4),
  isDamaged: flag(5),
  epochs: repeated(6, struct<ReportedLog['epochs'][number]>({ leaderEpoch: number(1), startOffset: number(2) })),
});

/** Stored as a list with one id or none, because 0 is a valid id. */
const successor = converted<BrokerId | undefined, readonly BrokerId[]>(check.integer<BrokerId>(), numbers(22), {
  store: (id) => (id === undefined ? [] : [id]),
  load: (ids) => ids[0],
});

/** Stored as two lists of equal length. */
const formerMembers = converted(
  check.list(check.object({ brokerId: check.integer<BrokerId>(), leaderEpoch: check.integer() })),
  struct<{ ids: readonly BrokerId[]; epochs: readonly number[] }>({ ids: numbers(15), epochs: numbers(16) }),
  {
    store: (members) => ({ ids: members.map((one) => one.brokerId), epochs: members.map((one) => one.leaderEpoch) }),
    load: ({ ids, epochs }) => ids.map((brokerId, index) => ({ brokerId, leaderEpoch: epochs[index] ?? 0 })),
  },
);

const stateFields: FieldTable<Omit<PartitionState, 'reassignment'>> = {
  replicas: numbers(3),
  isr: numbers(4),
  eligibleLeaders: numbers(5),
  leader: numberOrNone(6),
  leaderEpoch: number(7),
  partitionEpoch: number(8),
  recovering: flag(9),
  placedByHand: optionalFlag(12),
  electsPreferred: optionalFlag(14),
  successor: optional(successor, (id) => id === undefined),
  // The following fields are missing below the feature level of `logComparisons`.
  formerMembers: optional(formerMembers),
  uncleanEpoch: optional(number(17)),
  uncutReplicas: optional(numbers<BrokerId>(21)),
  comparison: optional(flagged(18, struct<LogComparison>({ awaitsAbsent: flag(19), logs: repeated(20, reportedLog) }))),
};

const reassignment = struct<Reassignment>({
  adding: numbers(10),
  removing: numbers(11),
  origin: optionalIndexIn(13, ['hand', 'repair', 'disk', 'rack', 'topic', 'bytes', 'growth']),
});

export const partitionKinds = {
  /** The complete state of a partition: a new one with the next index of its topic, or an existing one. */
  partitionSet: recordKind(7, {
    topicId: text<TopicId>(1),
    index: number<PartitionIndex>(2),
    state: withSharedIsr(struct<Omit<PartitionState, 'reassignment'>>(stateFields)),
  }),

  /** As `partitionSet`, for a partition whose replicas are being reassigned. Needs level 4 of `metadata.version`. */
  partitionReassigning: recordKind(28, {
    topicId: text<TopicId>(1),
    index: number<PartitionIndex>(2),
    state: withSharedIsr(struct<PartitionState>({ ...stateFields, reassignment: orUndefined(reassignment) })),
  }),
};

/** If all replicas are in sync, `isr` and `replicas` are read as one array. That saves memory in an image with a million partitions. */
function withSharedIsr(field: Field<PartitionState>): Field<PartitionState> {
  return {
    ...field,
    read(stored) {
      const state = field.read(stored);
      const { isr, replicas } = state;
      const isWhole = isr.length === replicas.length && isr.every((id, index) => id === replicas[index]);
      return isWhole ? Object.assign(state, { isr: replicas }) : state;
    },
  };
}
