/** Parses numbers, durations, sizes and names in options, by the same rules as the settings of a node. */
import { type NumberSetting, parseTypedSetting } from '@ottla/base';
import { InvalidArgumentError } from 'commander';

export function wholeNumber(least: number): (text: string) => number {
  return (text) => atLeast(least, plainNumber(text), 'a whole number');
}

/** Parses a size in bytes, also as `64KiB` or `1MB`. */
export function size(least: number): (text: string) => number {
  return (text) =>
    atLeast(least, plainNumber(text) ?? withUnit('size', text), 'bytes or a size such as 64KiB or 1MiB,');
}

/**
 * Parses a duration such as `250ms`, `30s` or `5m`. A number without a unit counts `unitMs` milliseconds, and so does
 * the result.
 */
export function duration(least: number, unitMs: number): (text: string) => number {
  return (text) => {
    const milliseconds = withUnit('duration', text);
    const value = plainNumber(text) ?? (milliseconds === undefined ? undefined : milliseconds / unitMs);
    return atLeast(least, value, `${unitMs === 1000 ? 'seconds' : 'milliseconds'} or a duration such as 30s or 5m,`);
  };
}

/** Parses one of several names, in upper or lower case. */
export function word<Word extends string>(allowed: readonly [Word, ...Word[]]): (text: string) => string {
  return (text) => {
    const parsed = parseTypedSetting({ ...unnamed, kind: 'enum', default: allowed[0], allowed }, text);
    if (parsed.ok) return parsed.value;
    throw new InvalidArgumentError(`Allowed choices are ${allowed.join(', ')}.`);
  };
}

const unnamed = { name: '', documentation: '', applies: 'restart' } as const;

function plainNumber(text: string): number | undefined {
  const value = text.trim() === '' ? Number.NaN : Number(text);
  return Number.isSafeInteger(value) ? value : undefined;
}

function withUnit(kind: NumberSetting['kind'], text: string): number | undefined {
  const parsed = parseTypedSetting({ ...unnamed, kind, default: 0 }, text);
  return parsed.ok ? parsed.value : undefined;
}

function atLeast(least: number, value: number | undefined, form: string): number {
  if (value !== undefined && value >= least) return value;
  throw new InvalidArgumentError(`it must be ${form} of at least ${least}`);
}

/** The name of a backup point begins with a letter. */
export function pointIdOrName(text: string): number | string {
  return /^[a-z]/i.test(text) ? text : wholeNumber(1)(text);
}
