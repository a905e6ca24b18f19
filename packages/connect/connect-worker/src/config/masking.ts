/** Hides the secrets of a config in responses, and puts them back when a client returns the masks. */
import { type ConfigProblem, type Plugin, type RawConfig, type Setting, settingOfKey } from '@ottla/connect';
import { common } from './common-settings.ts';
import type { PluginTable } from './plugins.ts';
import { reference } from './secrets.ts';

export const mask = '********';

/** The password of a URL's user, and parameters such as `password=…`. */
const embedded =
  /(?<=:\/\/[^\s:/]{0,256}:)[^\s/]{1,1000}(?=@)|(?<=[?&;\s][\w.-]{0,40}(?:password|pwd|secret|token|api_?key)=)[^&;\s]+/gi;
/** For keys that no plug-in of this worker declares. */
const secretName = /pass(word|phrase|wd)|secret|token|credential|user\.info|jaas|authorization/i;

/** The literal secrets in the value of a key. */
export function secretsIn(raw: RawConfig, key: string, plugins: PluginTable): string[] {
  const text = raw[key] ?? '';
  const found = isSecret(raw, key, plugins) ? [text, ...(text.match(embedded) ?? [])] : (text.match(embedded) ?? []);
  return found.filter(isLiteral);
}

export function masked(raw: RawConfig, plugins: PluginTable): RawConfig {
  const entries = Object.entries(raw).map(([key, text]): [string, string] => {
    if (isSecret(raw, key, plugins)) return [key, isLiteral(text) ? mask : text];
    return [key, text.replace(embedded, (secret) => (isLiteral(secret) ? mask : secret))];
  });
  return Object.fromEntries(entries);
}

/** A secret returns only to a place that is masked again, so it cannot be moved into a visible one. */
export function unmasked(
  given: RawConfig,
  stored: RawConfig,
  plugins: PluginTable,
): { readonly raw: RawConfig; readonly problems: ConfigProblem[] } {
  const problems: ConfigProblem[] = [];
  const entries = Object.entries(given).map(([key, text]): [string, string] => {
    const before = Object.hasOwn(stored, key) ? (stored[key] ?? '') : '';
    const isWhole = isSecret(given, key, plugins);
    const secrets = isSecret(stored, key, plugins) === isWhole ? placesOf(before, isWhole) : [];
    const restore = (part: string, place: string): string => {
      const index = secrets.findIndex((one) => one.place === place);
      const secret = index < 0 ? undefined : secrets.splice(index, 1)[0]?.secret;
      if (part !== mask) return part;
      if (secret === undefined) problems.push({ setting: key, message: `${key} has only a mask. Enter the secret.` });
      return secret ?? part;
    };
    return [
      key,
      isWhole ? restore(text, '') : text.replace(embedded, (part, at: number) => restore(part, placeAt(text, at))),
    ];
  });
  return { raw: Object.fromEntries(entries), problems };
}

function placesOf(text: string, isWhole: boolean): { readonly place: string; readonly secret: string }[] {
  if (isWhole) return text === '' ? [] : [{ place: '', secret: text }];
  return [...text.matchAll(embedded)].map(({ 0: secret, index }) => ({ place: placeAt(text, index), secret }));
}

/** The parameter that precedes an embedded secret; empty for the password of a user. */
function placeAt(text: string, index: number): string {
  return /[\w.-]+=$/.exec(text.slice(Math.max(0, index - 60), index))?.[0] ?? '';
}

function isLiteral(text: string): boolean {
  return text.replace(reference, '') !== '';
}

function isSecret(raw: RawConfig, key: string, plugins: PluginTable): boolean {
  const setting = declarationOf(raw, key, plugins);
  if (setting === undefined || setting.type === 'map') return setting?.secret === true || secretName.test(key);
  return setting.type === 'password' || setting.secret === true;
}

function declarationOf(raw: RawConfig, key: string, plugins: PluginTable): Setting | undefined {
  const of = (name: string | undefined, kinds: Plugin['kind'][], own: string): Setting | undefined =>
    settingOfKey(plugins.find(name ?? '', kinds)?.plugin.settings ?? {}, own);
  const [, converter, ofConverter = ''] = /^((?:key|value|header)\.converter)\.(.*)$/s.exec(key) ?? [];
  if (converter !== undefined) return of(raw[converter] ?? 'json', ['converter'], ofConverter);
  const [, step, ofStep = ''] = /^((?:transforms|predicates)\.[^.]+)\.(.*)$/s.exec(key) ?? [];
  if (step !== undefined) return of(raw[`${step}.type`], ['transform', 'predicate'], ofStep);
  return of(raw['connector.class'], ['source', 'sink'], key) ?? settingOfKey(common.settings, key);
}
