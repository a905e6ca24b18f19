import type { Admin } from '@ottla/admin';
import {
  type AbortOptions,
  hasUnknownOutcome,
  InvalidOptionError,
  ifRefused,
  markOutcomeUnknown,
} from '@ottla/client-core';
import { checkScheduleTimes } from '../options/call-checks.ts';
import { msOf } from '../options/duration.ts';
import type { ScheduleTimes } from '../options/options.ts';
import type { JobRecord } from '../records/job-codec.ts';
import { optionHeadersOf } from '../records/job-headers.ts';
import type { SetUp } from '../setup/set-up.ts';
import type { JobSender } from './job-sender.ts';

interface ScheduleParts {
  readonly name: string;
  readonly admin: Admin;
  readonly sender: JobSender;
  readonly setUp: SetUp;
}

/** Serializes the job like any other, and stores it as a schedule. Resolves with the time of the next run. */
export function putSchedule(
  { name: topic, admin, sender, setUp }: ScheduleParts,
  name: string,
  times: ScheduleTimes<unknown> & AbortOptions,
  data: unknown,
): Promise<Date> {
  checkScheduleTimes(times);
  const { cron, timeZone, every, key, skipIfUnfinished } = times;
  const headers = Object.fromEntries(optionHeadersOf(times, undefined));
  const everyMs = every === undefined ? undefined : msOf('every', every, 1_000, 2 ** 40);
  return sender.send([{ data, key }], { signal: times.signal }, ([record]) => {
    if ((record as JobRecord).headers.length > 0)
      throw new InvalidOptionError('a schedule cannot store the headers that the serializer adds');
    const content = { key: record?.key ?? undefined, value: record?.value ?? undefined, headers, skipIfUnfinished };
    return retryChange(setUp, () => admin.schedules.put({ topic, name, cron, timeZone, everyMs, ...content }));
  });
}

/** Resolves with whether the schedule existed. A queue that was never used has none. */
export function deleteSchedule({ name: topic, admin, setUp }: ScheduleParts, name: string): Promise<boolean> {
  setUp.checkOpen();
  return retryChange(setUp, () =>
    admin.schedules.delete(topic, name).catch(ifRefused('UNKNOWN_TOPIC_OR_PARTITION', false)),
  );
}

/** An attempt without a response may have changed the schedule, even if the next one is refused. */
function retryChange<Result>(setUp: SetUp, change: () => Promise<Result>): Promise<Result> {
  let mayHaveTakenEffect = false;
  return setUp.retry(() =>
    change().catch((error: unknown) => {
      mayHaveTakenEffect ||= hasUnknownOutcome(error);
      throw mayHaveTakenEffect ? markOutcomeUnknown(error) : error;
    }),
  );
}
