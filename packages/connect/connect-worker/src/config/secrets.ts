/** Replaces references to secrets by their values, and removes secrets from messages. */
import { isError, type LogFields, type Logger, messageOf, parseProperties, passwordOfFile } from '@ottla/base';
import { type ConfigProblem, createPluginContext, type RawConfig } from '@ottla/connect';
import { scrubbedCharsMin } from '../limits.ts';
import { readSmallFile, textOfFile } from './text-file.ts';

export interface SecretScope {
  readonly secretDirectories: readonly string[];
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** Kafka's syntax. Others, such as `${topic}`, belong to the connector. */
export const reference: RegExp = /\$\{(env|file|dir|directory):([^}]{0,1000})\}/g;

/** The secrets of one config, each with the text that stands for it. */
export class Scrubber {
  readonly #replacements = new Map<string, string>();
  #pattern: RegExp | undefined;

  add(secret: string, replacement: string): void {
    if (secret.length < scrubbedCharsMin || this.#replacements.has(secret)) return;
    const whole = Buffer.from(secret).toString();
    for (const form of [secret, encodeURIComponent(whole), JSON.stringify(secret).slice(1, -1)])
      this.#replacements.set(form, replacement);
    this.#pattern = undefined;
  }

  text(text: string): string {
    if (this.#replacements.size === 0) return text;
    const longestFirst = (): string[] => [...this.#replacements.keys()].sort((one, other) => other.length - one.length);
    this.#pattern ??= new RegExp(
      longestFirst()
        .map((secret) => RegExp.escape(secret))
        .join('|'),
      'g',
    );
    return text.replace(this.#pattern, (found) => this.#replacements.get(found) ?? '');
  }

  logger(logger: Logger): Logger {
    const clean = (fields: LogFields = {}): LogFields =>
      JSON.parse(
        JSON.stringify(fields, (_name, value: unknown) => {
          if (typeof value === 'string' || isError(value)) return this.text(messageOf(value));
          return typeof value === 'bigint' ? String(value) : value;
        }),
      ) as LogFields;
    return {
      debug: (event, fields) => logger.debug(event, clean(fields)),
      info: (event, fields) => logger.info(event, clean(fields)),
      warn: (event, fields) => logger.warn(event, clean(fields)),
      error: (event, fields) => logger.error(event, clean(fields)),
      child: (fields) => this.logger(logger.child(clean(fields))),
    };
  }
}

/** Replaces each reference by its value, and adds that to `scrubber`. Files are read at each call, so a restart picks up a new secret. */
export function resolveSecrets(
  raw: RawConfig,
  scope: SecretScope,
  scrubber: Scrubber,
): { readonly resolved: RawConfig; readonly problems: ConfigProblem[] } {
  const problems: ConfigProblem[] = [];
  const entries = Object.entries(raw).map(([setting, text]): [string, string] => [
    setting,
    text.replace(reference, (whole, provider: string, argument: string) => {
      try {
        if (/^(name|connector\.class|(key|value|header)\.converter|transforms|predicates)$|\.type$/.test(setting))
          throw new Error('this setting cannot come from a secret.');
        const value = provider === 'env' ? variable(argument, scope) : fileValue(provider, argument, scope);
        scrubber.add(value, whole);
        return value;
      } catch (error) {
        problems.push({ setting, message: `${setting} has ${whole}, but ${messageOf(error)}` });
        return whole;
      }
    }),
  ]);
  return { resolved: Object.fromEntries(entries), problems };
}

function variable(name: string, { variables }: SecretScope): string {
  const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
  if (value !== undefined) return value;
  throw new Error('that variable is not set, or not allowed by --allow-env.');
}

function fileValue(provider: string, argument: string, { secretDirectories }: SecretScope): string {
  const [, path = argument, key] = /^(.{2,}):([^:/\\]+)$/.exec(argument) ?? [];
  const isWhole = provider !== 'file' || key === undefined;
  const bytes = readSmallFile(allowed(isWhole && key !== undefined ? `${path}/${key}` : path, secretDirectories));
  const value = isWhole
    ? (passwordOfFile(bytes) ?? textOfFile(bytes, path))
    : parseProperties(textOfFile(bytes, path), 'java').get(key);
  if (typeof value === 'string') return value;
  throw new Error('the file does not have that key.');
}

function allowed(path: string, directories: readonly string[]): string {
  try {
    return createPluginContext({ directories }).resolvePath(path);
  } catch (cause) {
    throw new Error('that file is not in a directory that --secrets-dir allows, or directories in startConnector.', {
      cause,
    });
  }
}
