/**
 * Parses settings in the form that people write on the command line, in the environment and in files. Durations and
 * sizes may have units even if Kafka defines a plain number, and words may be in upper or lower case. Requests of Kafka
 * clients use only the stricter `parseSetting`.
 */
import type { SettingDeclaration, SettingKind, SettingProblem, SettingValueOf } from './declaration.ts';
import { formatSetting, forms, numberFrom, type ParsedSetting, parseSetting, settingProblem } from './parse.ts';
import { typedAmount } from './typed-amount.ts';

/** The units at the end of setting names, as in `retention.ms`. */
const unitsOfNames: ReadonlyMap<string, { readonly kind: 'duration' | 'size'; readonly factor: number }> = new Map([
  ['ms', { kind: 'duration', factor: 1 }],
  ['seconds', { kind: 'duration', factor: 1000 }],
  ['minutes', { kind: 'duration', factor: 60_000 }],
  ['hours', { kind: 'duration', factor: 3_600_000 }],
  ['bytes', { kind: 'size', factor: 1 }],
]);

/** Parses `text` according to the declaration, in the forms that people use. */
export function parseTypedSetting<Declaration extends SettingDeclaration>(
  declaration: Declaration,
  text: string,
): ParsedSetting<SettingValueOf<Declaration>> {
  const parsed = parseSetting(declaration, text);
  if (parsed.ok) return parsed;
  const kind: SettingKind = declaration.kind;
  if (kind === 'duration' || kind === 'size')
    return withValue(declaration, text, { value: typedAmount(kind, text), problem: parsed.problem });
  if (kind === 'int' || kind === 'long') return withUnit(declaration, text, parsed.problem);
  if (!('allowed' in declaration)) return parsed;
  const words = new Map(declaration.allowed.map((word) => [word.toLowerCase(), word]));
  const known = text.split(',').map((word) => words.get(word.trim().toLowerCase()) ?? word);
  const again = parseSetting(declaration, known.join(','));
  return again.ok ? again : parsed;
}

/** For a number whose name has its unit, as `log.retention.hours`. */
function withUnit<Declaration extends SettingDeclaration>(
  declaration: Declaration,
  text: string,
  problem: SettingProblem,
): ParsedSetting<SettingValueOf<Declaration>> {
  const unit = unitsOfNames.get(declaration.name.split('.').at(-1) ?? '');
  if (unit === undefined || /^[+-]?\d+$/.test(text.trim())) return { ok: false, problem };
  const amount = numberFrom(unit.kind, text.trim()) ?? typedAmount(unit.kind, text);
  const value = amount === undefined ? undefined : amount / unit.factor;
  const { name } = declaration;
  const form = unit.factor === 1 ? forms[unit.kind] : `whole ${name.split('.').at(-1)}, as 2h or 7d`;
  const sentence = `${name} is set to "${problem.value}", but it must be ${form}.`;
  return withValue(declaration, text, {
    value: Number.isInteger(value) ? value : undefined,
    problem: { ...problem, bound: form, sentence },
  });
}

/** Checks a converted value against the limits of the declaration. If the conversion gave no value, the result is `problem`. */
function withValue<Declaration extends SettingDeclaration>(
  declaration: Declaration,
  text: string,
  { value, problem }: { readonly value: number | undefined; readonly problem: SettingProblem },
): ParsedSetting<SettingValueOf<Declaration>> {
  if (value === undefined) return { ok: false, problem };
  const parsed = parseSetting(declaration, formatSetting(value));
  return parsed.ok ? parsed : { ok: false, problem: settingProblem(declaration, text, parsed.problem.bound) };
}
