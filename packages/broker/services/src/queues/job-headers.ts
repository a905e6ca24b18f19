/** The headers of a record that its queue follows. Their values are text. */
import { type JobPosition, parseJobId } from '@ottla/base';
import type { RecordOptions } from '@ottla/queue-core';
import type { BatchRecord } from '@ottla/record-batch';
import { customIdBytesMax, delayMsMax } from '../limits.ts';

type Headers = BatchRecord['headers'];

/** The time of a record's first delivery: milliseconds since the epoch, in decimal digits. */
export const delayHeader = 'ottla-deliver-at';
export const customIdHeader = 'ottla-job-id';

const priorities = ['background', 'low', 'normal', 'high', 'urgent'];
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** NaN if the header is no number, and undefined without one. */
export function dueMsOf(headers: Headers): number | undefined {
  const digits = headers.findLast(({ key }) => key === delayHeader)?.value;
  return digits === undefined ? undefined : numberOf(digits);
}

/**
 * The job that `requeue` has copied into this record, if any. The header also names the due time, because a program that copies
 * the headers of a record can pass it on to another job.
 */
export function originalOf(headers: Headers): JobPosition | undefined {
  const value = headers.findLast(({ key }) => key === 'ottla-copy-of')?.value;
  if (value === undefined) return undefined;
  const [id = '', dueMs] = textOf(value).split(' ');
  return Number(dueMs) === dueMsOf(headers) ? parseJobId(id) : undefined;
}

/** Undefined if the record has none. An invalid header is left out, and `invalid` gets the reason. */
export function optionsOf(headers: Headers, invalid: (reason: string) => void): RecordOptions | undefined {
  let options: RecordOptions | undefined;
  for (const { key, value } of headers) {
    // A dead letter has the headers of its job. Two letters with one id are no duplicates for the group that reads them.
    if (key === '__dlq.errors.topic') return undefined;
    const option = optionOf(key, value);
    if (typeof option === 'string') invalid(`the header ${key} must be ${option}; the record is delivered without it`);
    else if (option !== undefined) options = { ...options, ...option };
  }
  return options;
}

/** A text tells what the value must be. */
function optionOf(name: string, value: Uint8Array | null): RecordOptions | string | undefined {
  switch (name) {
    case 'ottla-priority': {
      const index = priorities.indexOf(textOf(value));
      return index < 0 ? `one of ${priorities.join(', ')}` : { priority: index - priorities.indexOf('normal') };
    }
    case 'ottla-attempts': {
      const deliveriesMax = numberOf(value);
      return deliveriesMax >= 1 && deliveriesMax <= 255 ? { deliveriesMax } : 'from 1 to 255';
    }
    case customIdHeader: {
      const customId = (value?.length ?? 0) > customIdBytesMax ? '' : textOf(value);
      // Different bytes that are no UTF-8 would become the same text.
      return customId === '' || customId.includes('\ufffd') ? `1 to ${customIdBytesMax} bytes of UTF-8` : { customId };
    }
    case 'ottla-keep-one-more':
      return textOf(value) === 'true' ? { keepsOneMore: true } : '"true"';
    case 'ottla-debounce':
      return textOf(value) === 'true' ? { debounces: true } : '"true"';
    case 'ottla-max-wait-ms': {
      const maxWaitMs = numberOf(value);
      return maxWaitMs >= 1 && maxWaitMs <= delayMsMax ? { maxWaitMs } : `from 1 to ${delayMsMax}`;
    }
    case 'ottla-deduplicate-ms': {
      const periodMs = numberOf(value);
      return periodMs >= 1 && periodMs <= delayMsMax ? { periodMs } : `from 1 to ${delayMsMax}`;
    }
    default:
      return undefined;
  }
}

function textOf(value: Uint8Array | null): string {
  return decoder.decode(value ?? undefined);
}

function numberOf(digits: Uint8Array | null): number {
  if (digits === null || digits.length === 0) return Number.NaN;
  return digits.reduce((sum, digit) => (digit >= 48 && digit <= 57 ? sum * 10 + digit - 48 : Number.NaN), 0);
}
