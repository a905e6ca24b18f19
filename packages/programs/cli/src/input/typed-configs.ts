/** `name=value` of configs from the command line. */
import { UsageError } from '../usage-error.ts';
import { nameAndRest } from './pattern.ts';
import { warnOfShortTime } from './short-times.ts';

/** Converts names and values to the format of the cluster. The declarations of configs load only if one is given. */
export async function configsFrom(
  option: string,
  type: 'topic' | 'broker' | 'group',
  texts: readonly string[],
): Promise<readonly (readonly [name: string, value: string])[]> {
  const pairs = texts.map((text) => nameAndRest(option, text));
  if (pairs.length === 0) return [];
  const { typedConfig, typedConfigProblem } = await import('@ottla/node');
  return pairs.map(([typedName, value]) => {
    const name = typedName.trim();
    const problem = typedConfigProblem(type, name, value);
    if (problem !== undefined) throw new UsageError(problem);
    warnOfShortTime(name, value);
    return [name, typedConfig(type, name, value)];
  });
}
