import { messageOf, type Repeater, repeat, SharedTimers, ThrottledLog, type Timers, untilWoken } from '@ottla/base';
import { hasCapability, keyAt, type MetadataDelta, type MetadataImage, replacementOf } from '@ottla/metadata-core';
import { isHidden } from '@ottla/partitions';
import type { HostedCoordinator } from '../coordinators/hosted-coordinator.ts';
import { scheduleClockStepMsMax, scheduleRetryMs } from '../limits.ts';
import type { QueuesContext, QueuesOptions } from '../queues/context.ts';
import { WallClockTimers } from '../wall-clock-timers.ts';
import { dueRun, nextRunMs } from './planned-times.ts';
import { isUndone, scheduleFor } from './restored-schedules.ts';
import {
  destinationOf,
  readSchedule,
  type StoredSchedule,
  scheduleKeys,
  schedulePath,
  schedulesPrefix,
  storeSchedule,
} from './stored-schedule.ts';
import { type RunSearch, writeRun } from './write-run.ts';

interface ScheduleEntry {
  readonly path: string;
  readonly steps: Repeater;
  /** The planned time of the last run that this node knows to be committed. */
  writtenMs: number | undefined;
  search?: RunSearch;
  /** The stored next run, and the wall time at which it was last found to be the right one. */
  checked?: { readonly nextMs: number; readonly atMs: number };
}

/**
 * Runs the cron and interval schedules whose partitions this broker leads. Each run writes one record, in two steps: the leader claims the
 * run in the metadata, with the partition's high watermark, and then appends the record. A leader that finds a claim first searches the log
 * from that offset. So each run is written once, whichever node leads, and the next one is claimed only after that.
 */
export class Scheduler implements HostedCoordinator {
  readonly #context: QueuesContext;
  readonly #timers: Pick<Timers, 'after'>;
  readonly #entries = new Map<string, ScheduleEntry>();
  #hasListed = false;
  #isStopped = false;

  constructor(options: QueuesOptions) {
    this.#context = { ...options, problems: new ThrottledLog(options.logger, options.clock) };
    const { timers, clock } = options;
    const wallClockTimers = new WallClockTimers(new SharedTimers(timers, clock), clock);
    this.#timers = { after: (ms, fire) => wallClockTimers.at(clock.monotonicMs() + ms, fire) };
  }

  follow({ coordination, partitions, topicsDeleted, standby }: MetadataDelta): void {
    // A drill is a failover test on a standby cluster. Its end discards the runs that this node has written.
    const hasNewPhase = standby?.before?.phase !== standby?.after?.phase;
    if (hasNewPhase) for (const entry of this.#entries.values()) forgetRun(entry);
    if (!this.#hasListed || hasNewPhase || partitions.length > 0 || topicsDeleted.length > 0) this.topicChanged();
    for (const { key } of coordination?.keys ?? []) if (key.startsWith(schedulesPrefix)) this.#scheduleStep(key);
  }

  topicChanged(): void {
    const paths = this.#hasListed
      ? [...this.#entries.keys()]
      : scheduleKeys(this.#context.metadata.image()).map(({ path }) => path);
    this.#hasListed = true;
    for (const path of paths) this.#scheduleStep(path);
  }

  endWaits(): void {
    this.#isStopped = true;
    for (const { steps } of this.#entries.values()) steps.stop();
  }

  close(): void {
    this.endWaits();
  }

  /** Schedules a step for this schedule now. If one is running, it may have read the old state, so another follows it. */
  #scheduleStep(path: string): void {
    if (this.#isStopped) return;
    const entry: ScheduleEntry = this.#entries.getOrInsertComputed(path, () => ({
      path,
      steps: repeat(this.#timers, untilWoken, () =>
        this.#step(entry).catch((error: unknown) => this.#stepFailed(path, error)),
      ),
      writtenMs: undefined,
    }));
    entry.steps.reschedule(0);
  }

  /** Returns the time until the step is tried again. */
  #stepFailed(path: string, error: unknown): number {
    // A stop closes the partitions under a running step. The next leader completes that run.
    if (this.#isStopped) return untilWoken;
    const image = this.#context.metadata.image();
    const stored = readSchedule(keyAt(image, path));
    this.#context.problems.warn(path, 'schedule.run.failed', {
      topic: (stored && image.topics.get(stored.topicId)?.name) ?? '',
      schedule: stored?.name ?? '',
      reason: messageOf(error),
      retryMs: scheduleRetryMs,
    });
    return scheduleRetryMs;
  }

  /**
   * Does the next thing that a schedule needs: writes its claimed run, or claims the one that is due. Returns the time until the next step.
   */
  async #step(entry: ScheduleEntry): Promise<number> {
    const context = this.#context;
    const { metadata, partitions, clock, nodeId } = context;
    const image = metadata.image();
    const key = keyAt(image, entry.path);
    const schedule = hasCapability(image, 'shareGroups') ? readSchedule(key) : undefined;
    if (schedule === undefined) {
      this.#entries.delete(entry.path);
      return untilWoken;
    }
    const topic = image.topics.get(schedule.topicId);
    if (topic === undefined)
      return (await storeSchedule(metadata, entry.path, key, afterDeletion(image, schedule))) === true
        ? 0
        : scheduleRetryMs;
    const { partition: index } = destinationOf(schedule);
    if (topic.partitions[index]?.leader !== nodeId) return untilWoken;
    const partition = partitions.get(schedule.topicId, index);
    if (partition?.isLeader !== true || !partition.knowsCommitted || isHidden(partition)) return scheduleRetryMs;
    const { last } = schedule;
    if (last !== null && last.isWritten !== true) {
      if (entry.writtenMs !== last.plannedMs) {
        if (entry.search?.plannedMs !== last.plannedMs) entry.search = { ...last };
        if (!(await writeRun(context, partition, schedule, entry.search))) return scheduleRetryMs;
        entry.writtenMs = last.plannedMs;
        return 0;
      }
      // A later leader might not find the record, after a compaction or in another partition. So store that it is written.
      if (partition.log.settings.compacted || index !== schedule.partition) {
        const noted = await storeSchedule(metadata, entry.path, key, {
          ...schedule,
          last: { ...last, isWritten: true },
        });
        return noted === true ? 0 : scheduleRetryMs;
      }
    }
    const nowMs = clock.wallMs();
    if (nowMs + scheduleClockStepMsMax < schedule.nextMs && (await isPlannedTooLate(entry, schedule, nowMs))) {
      const nextMs = await nextRunMs(schedule, nowMs);
      if ((await storeSchedule(metadata, entry.path, key, { ...schedule, nextMs, last: null })) !== true)
        return scheduleRetryMs;
      forgetRun(entry);
      context.logger.warn('schedule.replanned', {
        topic: topic.name,
        schedule: schedule.name,
        fromMs: schedule.nextMs,
        nextMs,
      });
      return 0;
    }
    if (nowMs < schedule.nextMs) return schedule.nextMs - nowMs;
    const offset = partition.highWatermark;
    const { nextMs, plannedMs, missed } = await dueRun(schedule, schedule.nextMs, nowMs);
    const stored = await storeSchedule(metadata, entry.path, key, {
      ...schedule,
      nextMs,
      last: { plannedMs, missed, offset },
    });
    if (typeof stored !== 'boolean') throw new Error(stored.message);
    if (stored && missed > 0)
      context.logger.warn('schedule.runs.missed', { topic: topic.name, schedule: schedule.name, missed, plannedMs });
    return stored ? 0 : scheduleRetryMs;
  }
}

/** The schedule after the deletion of its topic. It is removed, unless it moves to a restored topic that has none of that name. */
function afterDeletion(image: MetadataImage, schedule: StoredSchedule): StoredSchedule | undefined {
  const next = replacementOf(image.topics.values(), schedule.topicId);
  if (next === undefined || keyAt(image, schedulePath(next.id, schedule.name)) !== undefined) return undefined;
  return isUndone(next, schedule) ? undefined : scheduleFor(next, schedule);
}

/** Whether the stored next run is too far away, as when a clock that was briefly 30 days ahead has planned an hourly run. */
async function isPlannedTooLate(entry: ScheduleEntry, schedule: StoredSchedule, nowMs: number): Promise<boolean> {
  const { nextMs } = schedule;
  if (entry.checked?.nextMs === nextMs && entry.checked.atMs <= nowMs) return false;
  if (nextMs > (await nextRunMs(schedule, nowMs + scheduleClockStepMsMax))) return true;
  entry.checked = { nextMs, atMs: nowMs };
  return false;
}

function forgetRun(entry: ScheduleEntry): void {
  entry.writtenMs = undefined;
  delete entry.search;
}
