/** Converts a JSON log line to one for people: `12:30:21.123 INFO  segment.rolled topic=orders offset=42`. */
import { printable } from '@ottla/base';

/** The line for people, with control characters escaped. A line that is no JSON object stays unchanged. */
export function readableLine(line: string): string {
  const fields = fieldsOf(line);
  if (fields === undefined) return line;
  const rest = new Map(fields);
  const time = textOf(rest.get('time')).slice('2024-01-01T'.length, -1);
  const level = textOf(rest.get('level')).toUpperCase().padEnd(5);
  const event = textOf(rest.get('event'));
  for (const name of ['time', 'level', 'event']) rest.delete(name);
  const words = [...rest].map(([name, value]) => `${name}=${textOf(value)}`);
  return `${printable([time, level, event, ...words].join(' '))}\n`;
}

function fieldsOf(line: string): [string, unknown][] | undefined {
  try {
    const parsed: unknown = JSON.parse(line);
    return typeof parsed === 'object' && parsed !== null ? Object.entries(parsed) : undefined;
  } catch {
    // The line was not written by this logger.
    return undefined;
  }
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? '');
}
