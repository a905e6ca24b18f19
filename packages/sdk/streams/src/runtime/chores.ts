/** The work of a member beside its loop: event time, wall-clock timers, idle timeouts, standbys, progress reports, and the deletion of processed internal records. */

import { messageOf, type Timer } from '@ottla/base';
import { detach } from '@ottla/client-core';
import { partitionKey } from '@ottla/consumer';
import {
  activityCheckMsMax,
  pollMsMax,
  purgeIntervalMs,
  restoreReportMs,
  standbyCheckMs,
  timeCheckMs,
} from '../limits.ts';
import type { IdleHook } from '../task/task-time.ts';
import { InputActivity } from '../time/input-activity.ts';
import type { AssignedTask } from './assigned-task.ts';
import type { LocalState } from './local-state.ts';
import type { Member } from './member.ts';
import type { InstanceParts } from './parts.ts';
import type { Progress } from './progress.ts';
import { partitionsOf } from './topics.ts';

/** Repeats a chore with a pause, until the returned function is called. A failure only delays it. */
export function repeat(
  { platform, isClosing }: InstanceParts,
  pauseMs: number,
  chore: () => Promise<void>,
): () => void {
  let timer: Timer | undefined;
  let isStopped = false;
  const next = (): void => {
    if (isStopped) return;
    timer = platform.timers.after(pauseMs, () => {
      const report = (thrown: unknown): void => {
        if (!isStopped && !isClosing()) platform.logger.warn('streams.chore.failed', { reason: messageOf(thrown) });
      };
      detach(platform.timers, chore().catch(report).then(next));
    });
  };
  next();
  return () => {
    isStopped = true;
    timer?.cancel();
  };
}

/** Returns a function that stops them. */
export function startChores(parts: InstanceParts, member: Member, state: LocalState, progress: Progress): () => void {
  const { times } = member.layout;
  let spreadMs = -Infinity;
  let spreadCount = -1;
  const spreadIfDue = async (): Promise<void> => {
    const nowMs = parts.platform.clock.monotonicMs();
    // The times change only with commits.
    if (member.isBehind && nowMs - spreadMs < parts.settings.backlogCommitIntervalMs) return;
    // Only event time moves without records, when a partition becomes idle.
    const isQuiet =
      parts.counts.processed === spreadCount && !member.assigned.some(({ hasWaitingRecords }) => hasWaitingRecords);
    if (isQuiet && times.tracked.size === 0) return;
    spreadMs = nowMs;
    spreadCount = parts.counts.processed;
    await spreadTime(parts, member, progress);
    // A record is released only by a snapshot that has begun after an earlier one has seen it.
    if (member.assigned.some(({ task }) => task?.order?.isWaiting === true)) await spreadTime(parts, member, progress);
  };
  const activity = new InputActivity();
  const hasWallTimers = [...parts.plan.graph.stores.values()].some(({ shape }) => shape === 'wall timers');
  const stops = [
    ...(times.observed.size === 0 ? [] : [repeat(parts, timeCheckMs, spreadIfDue)]),
    repeat(parts, pollMsMax, () => closeIdle(parts, member, progress, activity)),
    ...(hasWallTimers ? [repeat(parts, pollMsMax, () => releaseWallTimers(parts, member, progress))] : []),
    repeat(parts, standbyCheckMs, async () => {
      if (!state.needsArranging) return;
      const [group] = await parts.admin.describeGroups([parts.plan.applicationId], { lag: false });
      if (group?.state === 'Stable') await state.arrange(group, member.id, member.layout);
    }),
    repeat(parts, restoreReportMs, async () => {
      for (const { stage, partition, restore, task } of member.assigned)
        if (task === undefined)
          parts.platform.logger.info('streams.task.restoring', {
            stage: stage.index,
            partition,
            remaining: restore.remaining() ?? -1,
          });
    }),
    repeat(parts, purgeIntervalMs, async () => {
      const internal = parts.plan.inputs('internal');
      const processed = member.assigned
        .flatMap((assigned) => assigned.committedPositions())
        .filter(({ topic, offset }) => offset > 0 && internal.includes(topic))
        .map(({ topic, partition, offset }) => ({ topic, partition, beforeOffset: offset }));
      if (processed.length > 0) await Promise.all(parts.admin.deleteRecordsEach(processed));
    }),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

/** Tells each task how far the tasks before and beside it have come. The next round of the member acts on it. */
async function spreadTime({ platform }: InstanceParts, member: Member, progress: Progress): Promise<void> {
  const tasks = member.assigned.flatMap(({ task }) => task ?? []);
  if (tasks.length === 0) return;
  // The ends are at least as new as this moment, so a slow response makes no partition idle.
  const askedMs = platform.clock.monotonicMs();
  const snapshot = await progress.snapshot(member.layout, member.layout.times.observed);
  const updates = progress.boardOf(member.layout).computeUpdates(snapshot, askedMs);
  member.request(() => {
    for (const task of tasks) task.receive(updates);
  });
}

/**
 * Lets the due wall-clock timers fire, after the records that the inputs have now. An order may have been paid in time while the
 * application was stopped, cut off or behind, and that record must still cancel its timer.
 */
async function releaseWallTimers({ platform, plan }: InstanceParts, member: Member, progress: Progress): Promise<void> {
  const { layout } = member;
  const wallMs = platform.clock.wallMs();
  const due = member.assigned.filter(({ task }) => task !== undefined && task.dueWallTimers(wallMs).length > 0);
  if (due.length === 0) return;
  const partitions = due.flatMap(({ stage, partitions }) => {
    if (!stage.sources.some(({ topic }) => topic.isInternal)) return partitions;
    // Behind a repartition topic, the record may still be in any partition of the inputs.
    const inputs = new Set(stage.stores.flatMap((spec) => layout.times.inputsOf(spec)));
    return partitionsOf(
      [...inputs].map(({ topic }) => plan.topicOf(topic)),
      layout,
    );
  });
  await progress.caughtUp([...new Map(partitions.map((one) => [partitionKey(one), one])).values()], layout);
  member.request(() => {
    for (const { task } of due) if (task !== undefined) task.caughtUpMs = wallMs;
  });
}

/**
 * A quiet task follows the time of its busy inputs. It closes all its windows only if all inputs are quiet, and no record is on its way to
 * it (S4). So the application must first commit all that its inputs have, on all instances and through all repartition topics, and the task
 * must have got none of it.
 */
async function closeIdle(
  { platform }: InstanceParts,
  member: Member,
  progress: Progress,
  activity: InputActivity,
): Promise<void> {
  const startMs = platform.clock.monotonicMs();
  const needsCheck = ({ pendingHooks, lastRecordMs }: AssignedTask): boolean => {
    const waitedMs = startMs - Math.max(lastRecordMs, activity.observedAtMs);
    return pendingHooks.some(({ timeoutMs }) => waitedMs >= Math.min(timeoutMs / 10, activityCheckMsMax));
  };
  if (!member.assigned.some(needsCheck)) return;
  activity.observe(await progress.snapshot(member.layout, member.layout.times.watched), startMs);
  const inputTimeOf = ({ sources, timeoutMs }: IdleHook): number => activity.timeOf(sources, timeoutMs);
  const dueIn = ({ pendingHooks, lastRecordMs }: AssignedTask): IdleHook[] =>
    pendingHooks.filter(({ timeoutMs }) => timeoutMs <= startMs - lastRecordMs);
  const following = (): IdleHook[] => member.assigned.flatMap(dueIn).filter((hook) => inputTimeOf(hook) < Infinity);
  const closingIn = (assigned: AssignedTask): IdleHook[] =>
    dueIn(assigned).filter((hook) => inputTimeOf(hook) === Infinity);
  if (following().length > 0)
    member.request(() => {
      for (const hook of following()) hook.advance(inputTimeOf(hook));
    });
  // Operators with a longer timeout may need the results of the others, so they wait for the next turn.
  const timeoutMs = Math.min(...member.assigned.flatMap(closingIn).map((hook) => hook.timeoutMs));
  if (timeoutMs === Infinity) return;
  await progress.drained(member.layout);
  await member.commitAfter(() => {
    for (const assigned of member.assigned)
      for (const hook of closingIn(assigned).filter((one) => one.timeoutMs === timeoutMs)) {
        assigned.firedHooks.add(hook);
        hook.advance(Infinity);
      }
  });
}
