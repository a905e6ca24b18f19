/** The reasons why a cluster cannot run a schedule that is valid in itself. */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import {
  type KeyState,
  type LimitUsage,
  type MetadataImage,
  type NodeDefaults,
  topicConfigDeclarations,
  topicConfigValue,
} from '@ottla/metadata-core';
import { scheduleRunsPerSecondMax, schedulesMax, schedulesOfTopicShare } from '../limits.ts';
import { readSchedule, type StoredSchedule, scheduleKeys, schedulePath, schedulesPrefix } from './stored-schedule.ts';
import { batchOfRun } from './write-run.ts';

/** The reason why the topic would reject the record that each run of the schedule writes. */
export function recordProblem(
  image: MetadataImage,
  defaults: NodeDefaults,
  topic: string,
  schedule: StoredSchedule,
): ProtocolOutcome | undefined {
  const { cleanupPolicy, maxMessageBytes } = topicConfigDeclarations;
  if (schedule.key === null && topicConfigValue(image, topic, defaults, cleanupPolicy).includes('compact'))
    return outcome(ErrorCode.INVALID_REQUEST, `Topic ${topic} is compacted, so the schedule needs a key.`);
  const { nextMs } = schedule;
  const bytes = batchOfRun(schedule, { plannedMs: nextMs, missed: 2 ** 32 }, nextMs).estimatedSizeBytes;
  const bytesMax = topicConfigValue(image, topic, defaults, maxMessageBytes);
  if (bytes <= bytesMax) return undefined;
  return outcome(
    ErrorCode.MESSAGE_TOO_LARGE,
    `A run of the schedule has up to ${bytes} bytes, and topic ${topic} takes ${bytesMax}; raise its max.message.bytes.`,
  );
}

/** Caches the runs per second of each stored schedule. An entry is replaced when its schedule runs or changes. */
const rates = new WeakMap<KeyState, number>();

function rateOf(key: KeyState): number {
  return rates.getOrInsertComputed(key, () => readSchedule(key)?.runsPerSecond ?? 0);
}

/** The error if the schedule would exceed a limit of its topic or the cluster. Schedules set at the same moment can evade it. */
export function limitProblem(image: MetadataImage, schedule: StoredSchedule): ProtocolOutcome | undefined {
  const [own, prefix] = [schedule.name, ''].map((name) => schedulePath(schedule.topicId, name)) as [string, string];
  const others = scheduleKeys(image).filter(({ path }) => path !== own);
  const problemOf = (whose: string, keys: readonly KeyState[], share: number): string | undefined => {
    const [countMax, rateMax] = [share * schedulesMax, share * scheduleRunsPerSecondMax];
    if (keys.length >= countMax) return `${whose} has at most ${countMax} schedules; delete unused ones.`;
    if (keys.reduce((sum, key) => sum + rateOf(key), schedule.runsPerSecond) <= rateMax) return undefined;
    return `${whose} has at most ${rateMax} runs of schedules per second; let them run less often, or delete some.`;
  };
  const ofTopic = others.filter(({ path }) => path.startsWith(prefix));
  const problem = problemOf('A topic', ofTopic, schedulesOfTopicShare) ?? problemOf('A cluster', others, 1);
  return problem === undefined ? undefined : outcome(ErrorCode.POLICY_VIOLATION, problem);
}

/** How full the limits of `limitProblem` are, for the cluster or for the topic that is closer to its own. */
export function scheduleUsage(image: MetadataImage): LimitUsage[] {
  const keys = scheduleKeys(image);
  const remedy = 'new schedules will be rejected; delete unused ones';
  const usageOf = (limit: string, unit: string, max: number, weightOf: (key: KeyState) => number): LimitUsage => {
    const byTopic = new Map<string, number>();
    for (const key of keys) {
      const [topicId = ''] = key.path.slice(schedulesPrefix.length).split('/');
      byTopic.set(topicId, (byTopic.get(topicId) ?? 0) + weightOf(key));
    }
    const total = [...byTopic.values()].reduce((sum, weight) => sum + weight, 0);
    const most = Math.max(0, ...byTopic.values());
    return most > total * schedulesOfTopicShare
      ? { limit, unit: `${unit} in one topic`, used: most, max: max * schedulesOfTopicShare, remedy }
      : { limit, unit, used: total, max, remedy };
  };
  return [
    usageOf('schedules', 'schedules', schedulesMax, () => 1),
    usageOf('schedule_runs', 'runs of schedules per second', scheduleRunsPerSecondMax, rateOf),
  ];
}
