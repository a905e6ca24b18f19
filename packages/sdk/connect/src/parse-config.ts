/** Parses a raw config according to the declared settings, and reports all its problems at once. */
import { messageOf, parseTypedSetting, printable, type SettingDeclaration, spellingAdvice } from '@ottla/base';
import { ConnectConfigError } from './errors.ts';
import type { ConfigOf, ConfigProblem, Configurable, RawConfig, Setting, Settings } from './settings.ts';

export interface ParseOptions {
  /** Makes a path absolute, and throws if it is not allowed. Default: paths stay as they are. */
  readonly resolvePath?: (path: string) => string;
  /** A prefix for the keys in reported problems, for example `transforms.unwrap.`. */
  readonly prefix?: string;
}

/**
 * Parses a raw config. `config` is complete only if there are no problems. An empty string is the same as a missing
 * key, except for a `string`.
 */
export function parseConfig<Declared extends Settings>(
  plugin: Configurable<Declared>,
  raw: RawConfig,
  { resolvePath = (path) => path, prefix = '' }: ParseOptions = {},
): { readonly config: ConfigOf<Declared>; readonly problems: readonly ConfigProblem[] } {
  const values: Record<string, unknown> = {};
  const problems: ConfigProblem[] = [];
  for (const [name, setting] of Object.entries(plugin.settings)) {
    try {
      values[name] = valueOf(name, setting, raw, { resolvePath, prefix });
    } catch (error) {
      problems.push({ setting: prefix + name, message: messageOf(error) });
    }
  }
  for (const [key, text] of Object.entries(raw)) {
    const reason = settingOfKey(plugin.settings, key) === undefined ? refusal(plugin, key, text) : undefined;
    if (reason !== undefined) problems.push({ setting: prefix + key, message: `${printable(prefix + key)} ${reason}` });
  }
  const config = values as ConfigOf<Declared>;
  if (problems.length > 0) return { config, problems };
  const broken = plugin.validate?.(config) ?? [];
  return { config, problems: broken.map(({ setting, message }) => ({ setting: prefix + setting, message })) };
}

/** Like `parseConfig`, but throws a `ConnectConfigError` with all problems. */
export function configOf<Declared extends Settings>(
  plugin: Configurable<Declared>,
  raw: RawConfig,
  options?: ParseOptions,
): ConfigOf<Declared> {
  const { config, problems } = parseConfig(plugin, raw, options);
  if (problems.length > 0) throw new ConnectConfigError(problems.map(({ message }) => message).join('\n'));
  return config;
}

/** The setting that a key sets: by its name, by an alias, or as an entry of a `map`. */
export function settingOfKey(settings: Settings, key: string): Setting | undefined {
  if (Object.hasOwn(settings, key) && settings[key]?.type !== 'map') return settings[key];
  return Object.entries(settings).find(([name, { type, aliases = [] }]) =>
    type === 'map' ? [name, ...aliases].some((one) => key.startsWith(`${one}.`)) : aliases.includes(key),
  )?.[1];
}

/** The entries whose keys begin with `prefix`, without it. */
export function withoutPrefix(raw: RawConfig, prefix: string): RawConfig {
  const entries = Object.entries(raw).filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(entries.map(([key, text]) => [key.slice(prefix.length), text]));
}

function valueOf(name: string, setting: Setting, raw: RawConfig, options: Required<ParseOptions>): unknown {
  const names = [name, ...(setting.aliases ?? [])];
  if (setting.type === 'map')
    return Object.fromEntries(names.flatMap((one) => Object.entries(withoutPrefix(raw, `${one}.`))));
  const keepsEmpty = setting.type === 'string' && setting.required !== true;
  const [key, ...others] = names.filter((one) => Object.hasOwn(raw, one) && (keepsEmpty || raw[one] !== ''));
  if (key === undefined) {
    if (setting.required === true) throw new Error(`${options.prefix}${name} is required. ${setting.doc}`);
    if (setting.type === 'path' && typeof setting.default === 'string') return options.resolvePath(setting.default);
    return setting.default ?? (setting.type === 'list' ? [] : undefined);
  }
  const text = raw[key] ?? '';
  const shown = options.prefix + key;
  const other = others.find((one) => raw[one] !== text);
  if (other !== undefined) throw new Error(`${shown} and ${options.prefix}${other} are the same setting. Remove one.`);
  if (setting.type === 'string' || setting.type === 'password') return text;
  if (setting.type === 'path') return pathOf(shown, text, options.resolvePath);
  const { type: kind, doc: documentation, secret: sensitive, ...bounds } = setting;
  const declaration = { ...bounds, name: shown, kind, documentation, sensitive, applies: 'restart' };
  const parsed = parseTypedSetting(declaration as SettingDeclaration, text);
  if (!parsed.ok) throw new Error(parsed.problem.sentence);
  return parsed.value;
}

function pathOf(key: string, text: string, resolvePath: (path: string) => string): string {
  try {
    return resolvePath(text);
  } catch (cause) {
    throw new Error(`${key}: ${messageOf(cause)}`, { cause });
  }
}

function refusal(plugin: Omit<Configurable, 'validate'>, key: string, text: string): string | undefined {
  const matches = (pattern: string): boolean =>
    pattern.endsWith('*') ? key.startsWith(pattern.slice(0, -1)) : key === pattern;
  const accepted = Object.entries(plugin.fixed ?? {}).find(([name]) => name === key)?.[1];
  if (accepted !== undefined) {
    if (accepted.some((value) => value.toLowerCase() === text.trim().toLowerCase())) return undefined;
    return `is supported only with the value ${accepted.map((value) => `"${value}"`).join(' or ')}.`;
  }
  const advice = Object.entries(plugin.unsupported ?? {}).find(([pattern]) => matches(pattern))?.[1];
  if (advice !== undefined) return `is not supported. ${advice}`;
  if (plugin.ignored?.some(matches) === true) return undefined;
  const known = Object.entries(plugin.settings).flatMap(([name, { aliases = [] }]) => [name, ...aliases]);
  return `is not a supported setting. ${spellingAdvice(key, known)}`;
}
