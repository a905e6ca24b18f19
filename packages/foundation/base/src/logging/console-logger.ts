/**
 * The default logger of clients: warnings and errors go to standard error, so that a wrong port or a misspelled topic is noticed. An
 * event that repeats is printed less and less often.
 */
import { warningsRememberedMax } from '../limits.ts';
import { type LogFields, type Logger, silentLogger } from '../ports/logger.ts';
import { printableJson } from '../text/printable.ts';
import { ThrottledRepeater } from './throttled-repeater.ts';

/** Milliseconds until an event that repeats is printed again; the last one repeats. */
const printIntervalsMs = [10_000, 60_000];

/**
 * Events that differ in one of these fields are throttled separately. `advice` tells calls apart, and `thrownAt` the lines of a handler.
 */
const subjects = ['group', 'topic', 'topics', 'pattern', 'option', 'advice', 'in', 'queue', 'thrownAt'];

export interface ConsoleLoggerOptions {
  readonly nowMs: () => number;
  readonly print: (line: string) => void;
}

export function createConsoleLogger({ nowMs, print }: ConsoleLoggerOptions): Logger {
  const repeated = new Map<string, ThrottledRepeater>();
  const report = (event: string, fields: LogFields = {}): void => {
    const key = JSON.stringify([event, ...subjects.map((name) => fields[name])]);
    if (repeated.size >= warningsRememberedMax && !repeated.has(key)) repeated.clear();
    const repeater = repeated.getOrInsertComputed(key, () => new ThrottledRepeater(printIntervalsMs));
    if (repeater.happened(nowMs()) !== undefined) print(textOf(event, fields));
  };
  return { ...silentLogger, warn: report, error: report };
}

/** A stack trace follows on lines of its own, where terminals and editors find its files. The indent keeps them from passing as events. */
function textOf(event: string, fields: LogFields): string {
  const { stack, thrownAt: _, ...others } = fields;
  if (typeof stack !== 'string') return `ottla: ${event} ${printableJson(JSON.stringify(fields))}`;
  const lines = stack.split(/\r?\n/).map((line) => `  ${printableJson(line.replace(/\p{Cc}/gu, ' '))}`);
  return [textOf(event, others), ...lines].join('\n');
}
