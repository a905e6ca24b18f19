/** The schedules part of the admin client. */
import {
  type AbortOptions,
  type CallGuard,
  copyBytes,
  type Duration,
  durationOption,
  entriesOf,
  flagOption,
  InvalidOptionError,
  isBytes,
  objectArgument,
  shown,
  textArgument,
} from '@ottla/client-core';
import { type ScheduleOptions, schedulesService } from '@ottla/rpc';
import type { AdminContext, Call } from '../context.ts';

/** A record that the cluster writes at planned times. It needs either `cron` or `everyMs`. */
export interface NewSchedule<Time extends Duration = number> {
  /** The topic of the records. It must exist. */
  readonly topic: string;
  /** Unique among the schedules of the topic. */
  readonly name: string;
  /** A cron expression with five fields, or six if the first is for seconds. */
  readonly cron?: string | undefined;
  /** The time zone for `cron`, such as 'Europe/Berlin'. Default: UTC. */
  readonly timeZone?: string | undefined;
  /** The interval between runs in milliseconds, at least 1 000. */
  readonly everyMs?: Time | undefined;
  /** The key of each record. */
  readonly key?: string | Uint8Array | undefined;
  /** The value of each record; JSON for workers of `ottla/queue`. */
  readonly value?: string | Uint8Array | undefined;
  /** Additional headers for each record, as text. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Whether a queue drops a run as a duplicate while an earlier one is unfinished. Default: false. */
  readonly skipIfUnfinished?: boolean | undefined;
}

export interface ScheduleDescription extends NewSchedule {
  readonly key: Uint8Array | undefined;
  readonly value: Uint8Array | undefined;
  readonly nextRun: Date;
  /** The planned time of the last run. */
  readonly lastRun: Date | undefined;
}

/** A description is a valid schedule too. */
const scheduleNames: Readonly<Record<keyof ScheduleDescription, true>> = {
  topic: true,
  name: true,
  cron: true,
  timeZone: true,
  everyMs: true,
  key: true,
  value: true,
  headers: true,
  skipIfUnfinished: true,
  nextRun: true,
  lastRun: true,
};

/** Manages schedules. Available as `admin.schedules`. */
export class ScheduleAdmin {
  readonly #guard: CallGuard;
  readonly #call: Call;

  /** @internal */
  constructor({ guard, call }: AdminContext) {
    this.#guard = guard;
    this.#call = call;
  }

  /**
   * Creates or replaces a schedule, and resolves with its next run. If the schedule's timing is unchanged, so is the
   * next run.
   */
  put(given: NewSchedule<Duration>, options?: AbortOptions): Promise<Date> {
    return this.#guard.run('put', options, async () => {
      const {
        topic,
        name,
        cron = '',
        timeZone = '',
        everyMs,
        key,
        value,
      } = objectArgument('the schedule', given, 'an object');
      // With `timezone` in place of `timeZone`, the schedule would run in UTC.
      this.#guard.checkFields(given, { of: 'put', names: scheduleNames, isWrite: true });
      if (typeof cron !== 'string' || typeof timeZone !== 'string')
        throw new InvalidOptionError('cron and timeZone must be text');
      const schedule = {
        topic: textArgument('topic', topic),
        name: textArgument('the name of a schedule', name),
        cron,
        timeZone,
        everyMs: everyMs === undefined ? 0 : durationOption('everyMs', everyMs, 1_000, 2 ** 40),
        key: bytesOf('key', key),
        value: bytesOf('value', value),
        options: optionsOf(given),
      };
      return new Date((await this.#call(schedulesService.putSchedule, { schedule }, `set schedule ${name}`)).nextRunMs);
    });
  }

  /** Deletes a schedule. Resolves with true if it existed. */
  delete(topic: string, name: string, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('delete', options, async () => {
      const request = { topic: textArgument('topic', topic), name: textArgument('the name of a schedule', name) };
      return (await this.#call(schedulesService.deleteSchedule, request, `delete schedule ${name}`)).existed;
    });
  }

  /** The schedules of a topic, or of all topics that the user may read. */
  list(topic = '', options?: AbortOptions): Promise<ScheduleDescription[]> {
    return this.#guard.read('list', options, async () => {
      const { schedules } = await this.#call(schedulesService.listSchedules, { topic }, 'list the schedules');
      return schedules.flatMap(({ schedule, nextRunMs, lastRunMs }) => {
        if (schedule === undefined) return [];
        const { topic, name, cron, timeZone, everyMs, key, value } = schedule;
        const times = cron === '' ? { everyMs } : { cron, timeZone: timeZone || 'UTC' };
        const runs = { nextRun: new Date(nextRunMs), lastRun: lastRunMs < 0 ? undefined : new Date(lastRunMs) };
        return { topic, name, ...times, key, value, ...describedOptions(schedule.options), ...runs };
      });
    });
  }
}

function optionsOf({
  headers: texts = {},
  skipIfUnfinished = false,
}: NewSchedule<Duration>): ScheduleOptions | undefined {
  const headers = entriesOf(texts).map(([key, text]) => ({ key, value: bytesOf(`header ${key}`, text) }));
  return flagOption('skipIfUnfinished', skipIfUnfinished) || headers.length > 0
    ? { headers, skipIfUnfinished }
    : undefined;
}

function describedOptions(
  options: ScheduleOptions | undefined,
): Pick<NewSchedule<Duration>, 'headers' | 'skipIfUnfinished'> {
  if (options === undefined) return {};
  const headers = Object.fromEntries(options.headers.map(({ key, value }) => [key, new TextDecoder().decode(value)]));
  return { headers, skipIfUnfinished: options.skipIfUnfinished };
}

function bytesOf(name: string, value: unknown): Uint8Array | undefined {
  if (value === undefined || isBytes(value)) return copyBytes(value);
  if (typeof value === 'string') return new TextEncoder().encode(value);
  throw new InvalidOptionError(`the ${name} of the schedule is ${shown(value)}; it must be text or bytes`);
}
