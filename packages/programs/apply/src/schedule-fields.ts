import { isUtf8 } from 'node:buffer';
import { millisecondsOf } from '@ottla/client-core';
import { durationText } from './configs.ts';
import type { Schedule } from './model.ts';

/** A schedule as a file has it, without defaults. Two schedules are equal if these fields are. */
export function scheduleFields(schedule: Schedule): Record<string, string | boolean | object> {
  const { cron, timeZone = 'UTC', everyMs = 0, skipIfUnfinished } = schedule;
  const headers = Object.entries(schedule.headers ?? {}).sort(([left], [right]) => (left < right ? -1 : 1));
  return {
    ...(cron === undefined ? { every: durationText(millisecondsOf(everyMs)) } : { cron }),
    ...(timeZone !== 'UTC' && { timeZone }),
    ...bytesField('key', schedule.key),
    ...bytesField('value', schedule.value),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
    ...(skipIfUnfinished === true && { skipIfUnfinished }),
  };
}

function bytesField(name: string, bytes: Uint8Array | undefined): Record<string, string> {
  if (bytes === undefined) return {};
  const buffer = Buffer.from(bytes);
  return isUtf8(buffer) ? { [name]: buffer.toString() } : { [`${name}Base64`]: buffer.toString('base64') };
}
