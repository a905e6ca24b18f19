/** `name=value` of configs from the command line. */
import { UsageError } from '../usage-error.ts';
import { nameAndRest } from './pattern.ts';
import { confirmShortRetention, warnOfShortTimes } from './short-times.ts';

/** With one of these flags, a command asks no question. */
interface UnattendedFlags {
  readonly json?: boolean;
  readonly force?: boolean;
  readonly plan?: boolean;
}

/** Converts names and values to the format of the cluster. The declarations of configs load only if one is given. */
export async function configsFrom(
  option: string,
  type: 'topic' | 'broker' | 'group',
  texts: readonly string[],
  { json = false, force = false, plan = false }: UnattendedFlags,
): Promise<readonly (readonly [name: string, value: string])[]> {
  const pairs = texts.map((text) => nameAndRest(option, text)).map(([name, value]) => [name.trim(), value] as const);
  if (pairs.length === 0) return [];
  const { typedConfig, typedConfigProblem } = await import('@ottla/node');
  for (const [name, value] of pairs) {
    const problem = typedConfigProblem(type, name, value);
    if (problem !== undefined) throw new UsageError(problem);
  }
  warnOfShortTimes(pairs);
  if (!json && !force && !plan) await confirmShortRetention(pairs);
  return pairs.map(([name, value]) => [name, typedConfig(type, name, value)]);
}
