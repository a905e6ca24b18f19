/**
 * Kafka's topic configs that have no effect in Ottla: the compression levels. Tools that copy topics
 * set them, so they are stored and described.
 */
import type { NumberSetting, SettingDeclaration, SettingValue } from '@ottla/base';

const without = 'It has no effect in Ottla, and is stored only for tools that copy topics.';

export const inertTopicConfigs: readonly SettingDeclaration[] = [
  level('gzip', { default: -1, min: -1, max: 9 }),
  level('lz4', { default: 9, min: 1, max: 17 }),
  level('zstd', { default: 3, min: -131_072, max: 22 }),
];

/** The reason to refuse a value beyond its type, or undefined. */
export function inertProblem(name: string, value: SettingValue): string | undefined {
  if (name === 'compression.gzip.level' && value === 0)
    return `${name} must be between 1 and 9, or -1 for the default.`;
  return undefined;
}

function level(codec: string, bounds: Required<Pick<NumberSetting, 'default' | 'min' | 'max'>>): SettingDeclaration {
  const documentation = `The ${codec} compression level. ${without}`;
  return { kind: 'int', name: `compression.${codec}.level`, documentation, ...bounds, applies: 'dynamic' };
}
