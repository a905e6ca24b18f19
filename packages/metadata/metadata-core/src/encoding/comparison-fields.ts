/** The fields of a partition's record for comparisons of logs. All are missing below the level of `logComparisons`. */
import type { BrokerEpoch, BrokerId } from '@ottla/base';
import type { PartitionState, ReportedLog } from '../state/partition.ts';
import { type FieldReader, FieldWriter } from './fields.ts';

type ComparisonFields = Pick<PartitionState, 'comparison' | 'formerMembers' | 'uncleanEpoch' | 'uncutReplicas'>;

export function writeComparison(
  fields: FieldWriter,
  { comparison, formerMembers, uncleanEpoch = 0, uncutReplicas }: ComparisonFields,
): void {
  if (formerMembers !== undefined) {
    fields.numbers(
      15,
      formerMembers.map(({ brokerId }) => brokerId),
    );
    fields.numbers(
      16,
      formerMembers.map(({ leaderEpoch }) => leaderEpoch),
    );
  }
  fields.number(17, uncleanEpoch);
  if (uncutReplicas !== undefined) fields.numbers(21, uncutReplicas);
  if (comparison === undefined) return;
  fields.flag(18, true).flag(19, comparison.awaitsAbsent);
  for (const log of comparison.logs) fields.nested(20, logFields(log));
}

export function readComparison(fields: FieldReader): ComparisonFields {
  const epochs = fields.numbers(16);
  const formerMembers = fields
    .numbers(15)
    .map((id, index) => ({ brokerId: id as BrokerId, leaderEpoch: epochs[index] ?? 0 }));
  const uncleanEpoch = fields.number(17);
  const uncutReplicas = fields.numbers(21).map((id) => id as BrokerId);
  return {
    ...(uncutReplicas.length > 0 && { uncutReplicas }),
    ...(formerMembers.length > 0 && { formerMembers }),
    ...(uncleanEpoch > 0 && { uncleanEpoch }),
    ...(fields.flag(18) && { comparison: { awaitsAbsent: fields.flag(19), logs: fields.nested(20).map(readLog) } }),
  };
}

function logFields(log: ReportedLog): FieldWriter {
  const fields = new FieldWriter().number(1, log.brokerId).number(2, log.brokerEpoch);
  fields.orNone(3, log.endOffset).number(4, log.highWatermark).flag(5, log.isDamaged);
  for (const { leaderEpoch, startOffset } of log.epochs)
    fields.nested(6, new FieldWriter().number(1, leaderEpoch).number(2, startOffset));
  return fields;
}

function readLog(fields: FieldReader): ReportedLog {
  return {
    brokerId: fields.number(1) as BrokerId,
    brokerEpoch: fields.number(2) as BrokerEpoch,
    endOffset: fields.orNone(3),
    highWatermark: fields.number(4),
    isDamaged: fields.flag(5),
    epochs: fields.nested(6).map((epoch) => ({ leaderEpoch: epoch.number(1), startOffset: epoch.number(2) })),
  };
}
