/**
 * Replaces the secrets of a config by `********` in responses, and restores them when a client sends that config back. Depending on its
 * setting, a value is secret as a whole, in its URL path, or only in embedded passwords; `patternOf` decides.
 */
import { type ConfigProblem, type Plugin, type RawConfig, type Setting, settingOfKey } from '@ottla/connect';
import { scrubbedPathCharsMin } from '../limits.ts';
import { common } from './common-settings.ts';
import type { PluginTable } from './plugins.ts';
import { reference } from './secrets.ts';

export const mask = '********';

/** The name of a secret parameter with its `=`, such as `sslpassword=`. */
const parameter = String.raw`[\w.-]{0,40}(?:passw(?:or)?d|passphrase|pwd|secret|token|api[_-]?key)=`;
/** Matches the secrets inside a value. In order: `://user:SECRET@`, `?password=SECRET&`, `;password=SECRET;` and ` password=SECRET `. */
const embedded = new RegExp(
  [
    String.raw`(?<=:\/\/[^\s:/]{0,256}:)[^\s/]{1,1000}(?=@)`,
    `(?<=[?&]${parameter})[^&]+`,
    String.raw`(?<=; ?${parameter})(?:\{(?:[^}]|\}\}){0,1000}\}|[^;]+)`,
    String.raw`(?<=(?:^|\s)${parameter})(?:'(?:[^'\\]|\\.){0,1000}'|\S+)`,
  ].join('|'),
  'gi',
);
/** Like `embedded`, and also everything after the host of a URL. A reference such as `${env:HOST}` may stand for the host. */
const embeddedOrPath = new RegExp(
  String.raw`(?<=^(?:\w{1,20}:\/\/|\$\{[^}]{0,1000}\})[^/?]{0,1000}[/?])[^]+|${embedded.source}`,
  'gi',
);
const wholeValue = /[^]+/g;
/** Guesses from its name whether a setting is secret, if no plug-in of this worker declares it. */
const secretName = /pass(word|phrase|wd)|secret|token|credential|user\.info|jaas|authorization/i;

/** The secrets in the value of `key`, so that they can be removed from logs and error messages. */
export function secretsIn(raw: RawConfig, key: string, plugins: PluginTable): string[] {
  const text = raw[key] ?? '';
  const pattern = patternOf(raw, key, plugins);
  const parts = (text.match(embedded) ?? []).flatMap((part) => [part, part.replace(/^['{](.*)['}]$/s, '$1')]);
  const found = [
    ...(pattern === wholeValue ? [text] : []),
    ...parts,
    ...(pattern === embeddedOrPath ? secretPartsOfUrl(text) : []),
  ];
  return found.filter(isLiteral);
}

/** The parts of a secret URL that a server may quote: its path, and segments with a digit. Plain words may be topic names, so they stay. */
function secretPartsOfUrl(url: string): string[] {
  const path = url.replace(/^\w+:\/\/[^/?]*/, '');
  const keys = path.split(/[/?&=]/).filter((part) => /\d/.test(part));
  return [path, ...keys].filter(({ length }) => length >= scrubbedPathCharsMin);
}

/** The config with a mask in place of each literal secret. */
export function masked(raw: RawConfig, plugins: PluginTable): RawConfig {
  return Object.fromEntries(Object.entries(raw).map(([key, text]) => [key, hide(text, patternOf(raw, key, plugins))]));
}

/**
 * Replaces each mask in `given` with the stored secret of the same key and parameter name. Reports a problem if there is none, or if the
 * result would not be masked in the same way again. Otherwise a client could reveal a secret by editing the text around its mask.
 */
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

/** Whether the text has something to hide. A reference such as `${env:PASSWORD}` only names a secret, so it stays visible. */
function isLiteral(text: string): boolean {
  const literal = text.replace(reference, '');
  return literal !== '' && !isPlainAddress(literal);
}

/** Whether this is a MongoDB connection string without a password or properties (which may hold a token). It needs no mask. */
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

/** Finds the declaration of a key in its converter, transform, predicate or connector, or among the common settings. */
function declarationOf(raw: RawConfig, key: string, plugins: PluginTable): Setting | undefined {
  const settingOf = (name: string | undefined, kinds: Plugin['kind'][], own: string): Setting | undefined =>
    settingOfKey(plugins.find(name ?? '', kinds)?.plugin.settings ?? {}, own);
  const [, converter, ofConverter = ''] = /^((?:key|value|header)\.converter)\.(.*)$/s.exec(key) ?? [];
  if (converter !== undefined) return settingOf(raw[converter] ?? 'json', ['converter'], ofConverter);
  const [, step, ofStep = ''] = /^((?:transforms|predicates)\.[^.]+)\.(.*)$/s.exec(key) ?? [];
  if (step !== undefined) return settingOf(raw[`${step}.type`], ['transform', 'predicate'], ofStep);
  return settingOf(raw['connector.class'], ['source', 'sink'], key) ?? settingOfKey(common.settings, key);
}
