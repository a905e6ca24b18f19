/** Hides the secrets of a config in responses, and puts them back when a client returns the masks. */
import { type ConfigProblem, type Plugin, type RawConfig, type Setting, settingOfKey } from '@ottla/connect';
import { scrubbedPathCharsMin } from '../limits.ts';
import { common } from './common-settings.ts';
import type { PluginTable } from './plugins.ts';
import { reference } from './secrets.ts';

export const mask = '********';

const parameter = String.raw`[\w.-]{0,40}(?:passw(?:or)?d|passphrase|pwd|secret|token|api[_-]?key)=`;
/** The password of a URL's user, and parameters such as `password=…`. A value ends at the kind of separator that precedes its name. */
const embedded = new RegExp(
  [
    String.raw`(?<=:\/\/[^\s:/]{0,256}:)[^\s/]{1,1000}(?=@)`,
    `(?<=[?&]${parameter})[^&]+`,
    String.raw`(?<=; ?${parameter})(?:\{(?:[^}]|\}\}){0,1000}\}|[^;]+)`,
    String.raw`(?<=(?:^|\s)${parameter})(?:'(?:[^'\\]|\\.){0,1000}'|\S+)`,
  ].join('|'),
  'gi',
);
/** Also everything behind the host of a URL, or behind a reference that stands for the host. */
const embeddedOrPath = new RegExp(
  String.raw`(?<=^(?:\w{1,20}:\/\/|\$\{[^}]{0,1000}\})[^/?]{0,1000}[/?])[^]+|${embedded.source}`,
  'gi',
);
const wholeValue = /[^]+/g;
/** Guesses from its name whether a setting is secret, if no plug-in of this worker declares it. */
const secretName = /pass(word|phrase|wd)|secret|token|credential|user\.info|jaas|authorization/i;

/** The texts that messages must not quote from the value of a key. */
export function secretsIn(raw: RawConfig, key: string, plugins: PluginTable): string[] {
  const text = raw[key] ?? '';
  const pattern = patternOf(raw, key, plugins);
  const parts = (text.match(embedded) ?? []).flatMap((part) => [part, part.replace(/^['{](.*)['}]$/s, '$1')]);
  const found = [
    ...(pattern === wholeValue ? [text] : []),
    ...parts,
    ...(pattern === embeddedOrPath ? keysIn(text) : []),
  ];
  return found.filter(isLiteral);
}

/** The parts of a secret URL that a server may quote: its path, and segments with a digit. Plain words may be topic names, so they stay. */
function keysIn(url: string): string[] {
  const path = url.replace(/^\w+:\/\/[^/?]*/, '');
  const keys = path.split(/[/?&=]/).filter((part) => /\d/.test(part));
  return [path, ...keys].filter(({ length }) => length >= scrubbedPathCharsMin);
}

export function masked(raw: RawConfig, plugins: PluginTable): RawConfig {
  return Object.fromEntries(Object.entries(raw).map(([key, text]) => [key, hide(text, patternOf(raw, key, plugins))]));
}

/** Replaces masks with the stored secrets, but only where they would be masked again, so that a client cannot make one visible. */
export function unmasked(
  given: RawConfig,
  stored: RawConfig,
  plugins: PluginTable,
): { readonly raw: RawConfig; readonly problems: ConfigProblem[] } {
  const problems: ConfigProblem[] = [];
  const entries = Object.entries(given).map(([key, text]): [string, string] => {
    const before = Object.hasOwn(stored, key) ? (stored[key] ?? '') : '';
    const pattern = patternOf(given, key, plugins);
    const secrets = patternOf(stored, key, plugins) === pattern ? [...before.matchAll(pattern)] : [];
    const restored = text.replace(pattern, (part, at: number) => {
      const index = secrets.findIndex((one) => parameterBefore(before, one.index) === parameterBefore(text, at));
      const secret = index < 0 ? undefined : secrets.splice(index, 1)[0]?.[0];
      return part === mask ? (secret ?? part) : part;
    });
    const hasMask = (one: string): boolean => one.match(pattern)?.includes(mask) === true;
    if (!hasMask(text)) return [key, text];
    if (!hasMask(restored) && restored.replace(pattern, mask) === text.replace(pattern, mask)) return [key, restored];
    problems.push({ setting: key, message: `${key} has only a mask. Enter the secret.` });
    return [key, text];
  });
  return { raw: Object.fromEntries(entries), problems };
}

function hide(text: string, pattern: RegExp): string {
  return text.replace(pattern, (secret) => (isLiteral(secret) ? mask : secret));
}

/** The parameter that precedes an embedded secret; empty for others. */
function parameterBefore(text: string, index: number): string {
  return /[\w.-]+=$/.exec(text.slice(Math.max(0, index - 60), index))?.[0] ?? '';
}

function isLiteral(text: string): boolean {
  const literal = text.replace(reference, '');
  return literal !== '' && !isPlainAddress(literal);
}

/** MongoDB's connection string is masked whole, but only if it has a password, or properties that may hold a token. */
function isPlainAddress(text: string): boolean {
  const rest = /^mongodb(?:\+srv)?:\/\/(.*)$/.exec(text)?.[1];
  return rest !== undefined && !/^[^:]*:.+@|(password|properties)=[^&]/i.test(rest);
}

/** Matches the secret parts of a key's value. */
function patternOf(raw: RawConfig, key: string, plugins: PluginTable): RegExp {
  const setting = declarationOf(raw, key, plugins);
  const isGuessed = (setting === undefined || setting.type === 'map') && secretName.test(key);
  if (isGuessed || setting?.type === 'password' || setting?.secret === true) return wholeValue;
  return setting?.secretPath === true ? embeddedOrPath : embedded;
}

function declarationOf(raw: RawConfig, key: string, plugins: PluginTable): Setting | undefined {
  const settingOf = (name: string | undefined, kinds: Plugin['kind'][], own: string): Setting | undefined =>
    settingOfKey(plugins.find(name ?? '', kinds)?.plugin.settings ?? {}, own);
  const [, converter, ofConverter = ''] = /^((?:key|value|header)\.converter)\.(.*)$/s.exec(key) ?? [];
  if (converter !== undefined) return settingOf(raw[converter] ?? 'json', ['converter'], ofConverter);
  const [, step, ofStep = ''] = /^((?:transforms|predicates)\.[^.]+)\.(.*)$/s.exec(key) ?? [];
  if (step !== undefined) return settingOf(raw[`${step}.type`], ['transform', 'predicate'], ofStep);
  return settingOf(raw['connector.class'], ['source', 'sink'], key) ?? settingOfKey(common.settings, key);
}
