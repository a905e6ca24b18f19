/** Reads the bodies of requests. No message quotes a value, because it may be a secret. */
import type { HttpBindings } from '@hono/node-server';
import type { RawConfig, SourcePosition } from '@ottla/connect';
import { HttpError } from '@ottla/http-guards';
import type { Context } from 'hono';
import { isMapping } from '../config/config-file.ts';
import { connectorConfigBytesMax } from '../limits.ts';

/** The type parameter of `Hono`. */
export interface RestEnv {
  readonly Bindings: HttpBindings;
  readonly Variables: { readonly body: Uint8Array };
}

export function bodyOf(c: Context<RestEnv>): Readonly<Record<string, unknown>> {
  if (c.var.body.length > connectorConfigBytesMax)
    throw new HttpError(413, `the body has more than ${connectorConfigBytesMax} bytes`);
  try {
    const body: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(c.var.body));
    if (isMapping(body)) return body;
  } catch {
    // The message of the parser quotes the body.
  }
  throw new HttpError(400, 'the body must be a JSON object in UTF-8');
}

/** Numbers and booleans become text, and null leaves the key out. */
export function rawConfigOf(config: unknown): RawConfig {
  if (!isMapping(config)) throw new HttpError(400, 'config must be an object with the settings of the connector');
  const entries = Object.entries(config).flatMap(([key, value]): [string, string][] => {
    if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
      return [[key, String(value)]];
    if (value === null) return [];
    throw new HttpError(400, `the value of ${key} must be a string`);
  });
  return Object.fromEntries(entries);
}

export function offsetsOf({ offsets }: Readonly<Record<string, unknown>>): SourcePosition[] {
  const isValid = (one: unknown): one is SourcePosition =>
    isMapping(one) && isMapping(one['partition']) && (one['offset'] === null || isMapping(one['offset']));
  if (Array.isArray(offsets) && offsets.length > 0 && offsets.every(isValid)) return offsets;
  throw new HttpError(
    400,
    'offsets must be a list of objects, each with an object "partition" and an object or null "offset"',
  );
}
