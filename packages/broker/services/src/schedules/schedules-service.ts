import { ErrorCode, messageOf, outcome, type ProtocolOutcome, partitionOfKey } from '@ottla/base';
import type { Caller } from '@ottla/login';
import {
  isInternalTopic,
  keyAt,
  levelProblem,
  noMetadataLeader,
  standbyRefusal,
  type TopicState,
  topicByName,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { Schedule, ScheduleState } from '@ottla/rpc';
import { scheduleIntervalMsMin, scheduleRecordBytesMax } from '../limits.ts';
import { optionProblem } from '../queues/job-headers.ts';
import type { ServiceContext } from '../service-context.ts';
import { nextRunMs, runsPerSecondOf } from './planned-times.ts';
import { limitProblem, recordProblem } from './schedule-problems.ts';
import {
  fromBase64,
  readSchedule,
  type StoredSchedule,
  scheduleKeys,
  schedulePath,
  storeSchedule,
  toBase64,
} from './stored-schedule.ts';

type SchedulesContext = ServiceContext<'metadata' | 'defaults' | 'admission' | 'clock'>;

const invalid = (sentence: string): ProtocolOutcome => outcome(ErrorCode.INVALID_REQUEST, sentence);
const changedMeanwhile = outcome(ErrorCode.REQUEST_TIMED_OUT, 'The schedule was changed at the same time; try again.');

/** Changes and lists schedules. A change needs the `write` permission on the topic. */
export class SchedulesService {
  readonly #context: SchedulesContext;

  constructor(context: SchedulesContext) {
    this.#context = context;
  }

  /** Creates or replaces a schedule, and returns the time of its next run. */
  async put(caller: Caller, schedule: Schedule): Promise<Submitted<number>> {
    const { metadata, clock, admission, defaults } = this.#context;
    const found = await this.#writable(caller, schedule.topic);
    if (!found.ok) return found;
    const topic = found.reply;
    const problem = problemOf(schedule);
    if (problem !== undefined) return failure(invalid(problem));
    const tooNew = schedule.options && levelProblem(metadata.image(), 'jobOptions');
    if (tooNew !== undefined) return failure(tooNew);
    const { name, cron, timeZone, everyMs } = schedule;
    const plan = await planOf(schedule, clock.wallMs()).catch(messageOf);
    if (typeof plan === 'string') return failure(invalid(cronProblem(cron, plan)));
    const image = metadata.image();
    const path = schedulePath(topic.id, name);
    const key = keyAt(image, path);
    const before = readSchedule(key);
    const hasSameTimes = before?.cron === cron && before.timeZone === timeZone && before.everyMs === everyMs;
    const { nextMs, runsPerSecond } = hasSameTimes ? before : plan;
    const record = { key: toBase64(schedule.key), value: toBase64(schedule.value), options: storedOptions(schedule) };
    const times = { name, cron, timeZone, everyMs, nextMs, runsPerSecond };
    const after = { ...times, topicId: topic.id, ...record, ...partitionAfterChange(before, schedule, topic) };
    const refusal =
      recordProblem(image, defaults, topic.name, after) ?? (hasSameTimes ? undefined : limitProblem(image, after));
    if (refusal !== undefined) return failure(refusal);
    // Store nothing if the schedule is unchanged, because every process of a program may set it at its start.
    const hasSameOptions = JSON.stringify(before?.options) === JSON.stringify(record.options);
    if (hasSameTimes && hasSameOptions && before.key === record.key && before.value === record.value)
      return { ok: true, reply: nextMs };
    const stored = await storeSchedule(metadata, path, key, after);
    if (stored !== true) return failure(stored === false ? changedMeanwhile : stored);
    admission.audit.changed(caller, 'schedule.put', { topic: topic.name, schedule: name });
    return { ok: true, reply: nextMs };
  }

  /** Returns whether the schedule existed. */
  async delete(caller: Caller, topicName: string, name: string): Promise<Submitted<boolean>> {
    const { metadata, admission } = this.#context;
    const found = await this.#writable(caller, topicName);
    if (!found.ok) return found;
    const topic = found.reply;
    const path = schedulePath(topic.id, name);
    const key = keyAt(metadata.image(), path);
    if (key === undefined) return { ok: true, reply: false };
    const stored = await storeSchedule(metadata, path, key, undefined);
    if (stored !== true) return failure(stored === false ? changedMeanwhile : stored);
    admission.audit.changed(caller, 'schedule.delete', { topic: topic.name, schedule: name });
    return { ok: true, reply: true };
  }

  /** The schedules of topics that the caller may read. An empty name means all topics. */
  async list(caller: Caller, topicName: string): Promise<Submitted<ScheduleState[]>> {
    const { metadata, admission } = this.#context;
    if (!(await metadata.caughtUp())) return failure(noMetadataLeader);
    const image = metadata.image();
    const reply = scheduleKeys(image).flatMap((key) => {
      const stored = readSchedule(key);
      const topic = stored && image.topics.get(stored.topicId)?.name;
      if (stored === undefined || topic === undefined || (topicName !== '' && topic !== topicName)) return [];
      if (!admission.permits(caller, 'read', { kind: 'topic', name: topic })) return [];
      const { name, cron, timeZone, everyMs } = stored;
      const schedule = {
        topic,
        name,
        cron,
        timeZone,
        everyMs,
        key: fromBase64(stored.key),
        value: fromBase64(stored.value),
        options: listedOptions(stored),
      };
      return [{ schedule, nextRunMs: stored.nextMs, lastRunMs: stored.last?.plannedMs ?? -1 }];
    });
    return { ok: true, reply };
  }

  async #writable(caller: Caller, name: string): Promise<Submitted<TopicState>> {
    const { metadata, admission } = this.#context;
    const refusal =
      admission.refusal(caller, 'write', { kind: 'topic', name }) ??
      standbyRefusal(metadata.image()) ??
      levelProblem(metadata.image(), 'shareGroups');
    if (refusal !== undefined) return failure(refusal);
    if (isInternalTopic(name)) return failure(ErrorCode.INVALID_TOPIC_EXCEPTION, `Only brokers write to ${name}.`);
    if (!(await metadata.caughtUp())) return failure(noMetadataLeader);
    const topic = topicByName(metadata.image(), name);
    if (topic !== undefined) return { ok: true, reply: topic };
    return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${name}; create it first.`);
  }
}

/** The reason why every cluster would refuse the schedule. */
export async function scheduleProblem(schedule: Schedule, nowMs: number): Promise<string | undefined> {
  const problem = problemOf(schedule);
  if (problem !== undefined) return problem;
  const plan = await planOf(schedule, nowMs).catch(messageOf);
  return typeof plan === 'string' ? cronProblem(schedule.cron, plan) : undefined;
}

const cronProblem = (cron: string, reason: string): string => `The cron expression "${cron}" is invalid: ${reason}`;

function storedOptions({ options }: Schedule): StoredSchedule['options'] {
  if (options === undefined) return undefined;
  const headers = Object.fromEntries(options.headers.map(({ key, value }) => [key, new TextDecoder().decode(value)]));
  return { headers, skipIfUnfinished: options.skipIfUnfinished };
}

function listedOptions({ options }: StoredSchedule): Schedule['options'] {
  if (options === undefined) return undefined;
  const headers = Object.entries(options.headers).map(([key, text]) => ({
    key,
    value: new TextEncoder().encode(text),
  }));
  return { headers, skipIfUnfinished: options.skipIfUnfinished };
}

async function planOf(schedule: Schedule, nowMs: number): Promise<Pick<StoredSchedule, 'nextMs' | 'runsPerSecond'>> {
  const nextMs = await nextRunMs(schedule, nowMs);
  return { nextMs, runsPerSecond: await runsPerSecondOf(schedule, nextMs) };
}

/** The last run may be claimed and not written yet, so it keeps its partition and key when the key changes. */
function partitionAfterChange(
  before: StoredSchedule | undefined,
  { key, name }: Schedule,
  topic: TopicState,
): Pick<StoredSchedule, 'partition' | 'last'> {
  if (before?.key === toBase64(key)) return { partition: before.partition, last: before.last };
  const last = before?.last && { before: { partition: before.partition, key: before.key }, ...before.last };
  return {
    partition: partitionOfKey(key ?? new TextEncoder().encode(name), topic.partitions.length),
    last: last ?? null,
  };
}

function problemOf({ name, cron, timeZone, everyMs, key, value, options }: Schedule): string | undefined {
  if (!/^\w[\w.:-]{0,199}$/.test(name))
    return 'The name of a schedule has 1 to 200 letters, digits, dots, colons, hyphens and underscores.';
  if ((cron === '') === (everyMs === 0)) return 'A schedule needs either a cron expression or an interval.';
  if (cron === '' && (everyMs < scheduleIntervalMsMin || everyMs > 2 ** 40))
    return `The interval of a schedule is from ${scheduleIntervalMsMin} ms to 30 years.`;
  if (cron === '' && timeZone !== '') return 'A time zone applies only to a cron expression.';
  if (cron !== '' && (cron.length > 500 || !/^@\w+$|^\S+(\s+\S+){4,5}$/.test(cron.trim())))
    return 'A cron expression has five fields, such as "30 2 * * 1-5", or six that begin with the seconds.';
  const fields = cron.trim().split(/\s+/);
  // Detect the six fields of AWS EventBridge, which start with the minute and have "?" for the day of the month or of the week.
  if (fields.length === 6 && (fields[2] === '?' || fields[4] === '?'))
    return `"${cron}" ends with a year as in EventBridge, but six fields begin with the seconds here. Write "${fields.slice(0, 5).join(' ')}", and give weekdays by name, because 1 is Monday here.`;
  if (timeZone !== '' && !isTimeZone(timeZone))
    return `There is no time zone "${timeZone.slice(0, 100)}"; use a name such as Europe/Berlin.`;
  const parts = [{ key, value }, ...(options?.headers ?? [])];
  if (parts.reduce((sum, one) => sum + (one.key?.length ?? 0) + (one.value?.length ?? 0), 0) > scheduleRecordBytesMax)
    return `Key, value and headers of a schedule have at most ${scheduleRecordBytesMax} bytes.`;
  const problem = optionProblem(options?.headers ?? []);
  return problem && `In a schedule, ${problem}.`;
}

function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone !== '';
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}
