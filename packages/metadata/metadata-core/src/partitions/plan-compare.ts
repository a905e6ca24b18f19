/**
 * Plans the steps of a comparison of logs (see `comparison.ts`): its start, a replica's report, and the timeout. A step of an earlier
 * leader epoch or broker epoch has no effect.
 */
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { comparisonStepsMax, reportedEpochsMax } from '../limits.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import type { PartitionState, ReportedLog } from '../state/partition.ts';
import type { CompareLogs, ComparisonStep } from './election-commands.ts';
import { ElectionRules } from './election-rules.ts';
import { nextState, type PartitionChangeWanted } from './next-state.ts';
import { partitionRecord } from './partition-records.ts';

export function planCompareLogs(image: MetadataImage, { steps }: CompareLogs, context: PlanContext): Plan {
  const problem = levelProblem(image, 'logComparisons');
  if (problem !== undefined) return unchanged(problem);
  const rules = new ElectionRules(image, context);
  // Each step is planned against the same image, so a partition gets one record.
  const records = new Map<string, MetadataRecord>();
  for (const { topicId, partition, leaderEpoch, step } of steps.slice(0, comparisonStepsMax)) {
    const topic = image.topics.get(topicId);
    const state = topic?.partitions[partition];
    if (topic === undefined || state?.leaderEpoch !== leaderEpoch) continue;
    const wanted = changeOf(image, state, step);
    const next = wanted === undefined ? state : nextState(state, wanted, rules.of(topic.name));
    if (next !== state) records.set(`${topicId}/${partition}`, partitionRecord(topicId, partition, next));
  }
  return accepted([...records.values()]);
}

function changeOf(
  { brokers }: MetadataImage,
  { comparison, replicas }: PartitionState,
  step: ComparisonStep['step'],
): PartitionChangeWanted | undefined {
  if (step === 'begin') return comparison === undefined ? { comparison: { awaitsAbsent: false, logs: [] } } : undefined;
  if (comparison === undefined) return undefined;
  if (step === 'timeOut') return { isWaitOver: true };
  const { brokerId, brokerEpoch, endOffset, highWatermark, isDamaged } = step;
  if (!replicas.includes(brokerId) || brokers.get(brokerId)?.epoch !== brokerEpoch || !isValid(step)) return undefined;
  const epochs = step.epochs.map(({ leaderEpoch, startOffset }) => ({ leaderEpoch, startOffset }));
  const others = comparison.logs.filter((log) => log.brokerId !== brokerId);
  return {
    comparison: {
      ...comparison,
      logs: [...others, { brokerId, brokerEpoch, endOffset, highWatermark, isDamaged, epochs }],
    },
  };
}

function isValid({ endOffset, highWatermark, epochs }: ReportedLog): boolean {
  if (endOffset < -1 || highWatermark < 0 || epochs.length > reportedEpochsMax) return false;
  return epochs.every(({ leaderEpoch, startOffset }) => leaderEpoch >= 0 && startOffset >= 0);
}
