/** The client of a schema registry with Confluent's REST API: an Ottla node, or another one. */
import { type AbortOptions, type CallGuard, type Duration, textArgument } from '@ottla/client-core';
import {
  type CompatibilityLevel,
  type ParsedSchema,
  parseSchema,
  type ReferencedSchema,
  referencesMax,
  type SchemaType,
} from '@ottla/schema-formats';
import { RegistryCalls, type RegistryOptions } from './registry-calls.ts';
import { RegistryError, type Schema, type SchemaId, type SubjectVersion } from './types.ts';

/** The configuration of a subject or of the registry. */
export interface RegistryConfig {
  readonly compatibility?: CompatibilityLevel | undefined;
  readonly normalize?: boolean | undefined;
  /** `LENIENT` allows adding and removing optional properties in an open JSON object. */
  readonly compatibilityPolicy?: 'STRICT' | 'LENIENT' | undefined;
  /**
   * If false, Avro names and defaults that violate the specification are accepted. By default, they are accepted only
   * if an earlier version already has such mistakes.
   */
  readonly validateNewSchemas?: boolean | undefined;
}

type Stored = Omit<SubjectVersion, 'type'> & { readonly schemaType?: SchemaType };

/**
 * A schema registry client. Calls that fail reject with a `RegistryError` or a `ConnectionFailedError`. An idle client
 * does not keep the process alive.
 *
 * @example
 * const registry = new SchemaRegistry({ client: await connect() });
 * const { id } = await registry.register('orders-value', { type: 'AVRO', schema: '"string"' });
 */
export class SchemaRegistry {
  readonly #calls: RegistryCalls;
  readonly #guard: CallGuard;

  /** Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: RegistryOptions<Duration> | string = {}) {
    this.#calls = new RegistryCalls(typeof options === 'string' ? { url: options } : options);
    this.#guard = this.#calls.guard;
  }

  /**
   * Registers a new version, unless the subject already has this schema. `id`, `guid` and `version` require `IMPORT`
   * mode.
   */
  register(
    subject: string,
    schema: Schema,
    options: { readonly normalize?: boolean | undefined; readonly version?: number } & Partial<SchemaId> &
      AbortOptions = {},
  ): Promise<SchemaId> {
    return this.#guard.run(
      { method: 'register', names: { normalize: true, version: true, id: true, guid: true } },
      options,
      async (options) => {
        const { normalize, id, guid, version } = options;
        const path = `/subjects/${segment(subject)}/versions${query({ normalize })}`;
        const added = await this.#calls.call<SchemaId>('POST', path, { ...bodyOf(schema), id, guid, version });
        return { id: added.id, guid: added.guid };
      },
    );
  }

  /** The version of the subject that has this schema. */
  lookUp(
    subject: string,
    schema: Schema,
    options: { readonly normalize?: boolean | undefined } & AbortOptions = {},
  ): Promise<SubjectVersion> {
    return this.#guard.read({ method: 'lookUp', names: { normalize: true } }, options, async (options) =>
      versionOf(await this.#calls.call('POST', `/subjects/${segment(subject)}${query(options)}`, bodyOf(schema))),
    );
  }

  /**
   * Returns the reasons why `register` would reject the schema as incompatible. The list is empty if it is compatible.
   */
  check(
    subject: string,
    schema: Schema,
    options: { readonly normalize?: boolean | undefined } & AbortOptions = {},
  ): Promise<string[]> {
    return this.#guard.read({ method: 'check', names: { normalize: true } }, options, async (options) => {
      const path = `/compatibility/subjects/${segment(subject)}/versions${query({ ...options, verbose: true })}`;
      const verdict = await this.#calls.call<{ is_compatible: boolean; messages?: string[] }>(
        'POST',
        path,
        bodyOf(schema),
      );
      if (verdict.is_compatible) return [];
      return verdict.messages?.length ? verdict.messages : ['the registry gives no reason'];
    });
  }

  /** The schema with this id or GUID. */
  schema(id: number | string, options?: AbortOptions): Promise<Schema> {
    return this.#guard.read('schema', options, async () => {
      const path = typeof id === 'number' ? `/schemas/ids/${id}` : `/schemas/guids/${encodeURIComponent(id)}`;
      const { type, schema, references, metadata } = versionOf(await this.#calls.call('GET', path));
      return { type, schema, references, metadata };
    });
  }

  /** Lists the subjects. Set `deleted` to include soft-deleted ones. */
  subjects(options: { readonly deleted?: boolean | undefined } & AbortOptions = {}): Promise<string[]> {
    return this.#guard.read({ method: 'subjects', names: { deleted: true } }, options, (options) =>
      this.#calls.call('GET', `/subjects${query(options)}`),
    );
  }

  /** Lists a subject's version numbers. Set `deleted` to include soft-deleted versions. */
  versions(
    subject: string,
    options: { readonly deleted?: boolean | undefined } & AbortOptions = {},
  ): Promise<number[]> {
    return this.#guard.read({ method: 'versions', names: { deleted: true } }, options, (options) =>
      this.#calls.call('GET', `/subjects/${segment(subject)}/versions${query(options)}`),
    );
  }

  /** One version of a subject, with its schema and id. Default: the latest. */
  version(
    subject: string,
    version: number | 'latest' = 'latest',
    options: { readonly deleted?: boolean | undefined } & AbortOptions = {},
  ): Promise<SubjectVersion> {
    return this.#guard.read({ method: 'version', names: { deleted: true } }, options, async (options) =>
      versionOf(await this.#calls.call('GET', `/subjects/${segment(subject)}/versions/${version}${query(options)}`)),
    );
  }

  /**
   * Deletes one version or all versions, and returns their numbers. Records stay readable until you call it again with
   * `permanent`.
   */
  delete(
    subject: string,
    options: {
      readonly version?: number | 'latest' | undefined;
      readonly permanent?: boolean | undefined;
    } & AbortOptions = {},
  ): Promise<number[]> {
    return this.#guard.run(
      { method: 'delete', names: { version: true, permanent: true } },
      options,
      async (options) => {
        const { version, permanent } = options;
        const path = `/subjects/${segment(subject)}${version === undefined ? '' : `/versions/${version}`}${query({ permanent })}`;
        return [await this.#calls.call<number | number[]>('DELETE', path)].flat();
      },
    );
  }

  /** The subject's own configuration, which may be empty. Without a subject: that of the registry. */
  config(subject?: string, options?: AbortOptions): Promise<RegistryConfig> {
    return this.#guard.read('config', options, async () => {
      type Read = RegistryConfig & { readonly compatibilityLevel?: CompatibilityLevel };
      const read = await this.#calls.call<Read>('GET', `/config${below(subject)}`).catch(ifMissing<Read>({}));
      return {
        compatibility: read.compatibilityLevel,
        normalize: read.normalize,
        compatibilityPolicy: read.compatibilityPolicy,
        validateNewSchemas: read.validateNewSchemas,
      };
    });
  }

  /** Changes the given configs of a subject, such as `compatibility`. With an undefined subject: those of the registry. */
  setConfig(subject: string | undefined, config: RegistryConfig, options?: AbortOptions): Promise<void> {
    return this.#guard.run('setConfig', options, async () => {
      await this.#calls.call('PUT', `/config${below(subject)}`, config);
    });
  }

  /** The subject's own mode, such as `READONLY`, if it has one. */
  mode(subject: string, options?: AbortOptions): Promise<string | undefined> {
    return this.#guard.read('mode', options, async () => {
      type Read = { readonly mode?: string };
      return (await this.#calls.call<Read>('GET', `/mode${below(subject)}`).catch(ifMissing<Read>({}))).mode;
    });
  }

  /** Sets a subject's mode. Pass undefined to remove the subject's own mode. */
  setMode(subject: string, mode: string | undefined, options?: AbortOptions): Promise<void> {
    return this.#guard.run('setMode', options, async () => {
      if (mode === undefined) await this.#calls.call('DELETE', `/mode${below(subject)}`);
      else await this.#calls.call('PUT', `/mode${below(subject)}?force=true`, { mode });
    });
  }

  /** Parses a schema with all the schemas that it references. Rejects with a `SchemaError` if it is invalid. */
  parse(schema: Schema, options?: AbortOptions): Promise<ParsedSchema> {
    return this.#guard.read('parse', options, () => parseWith(this, schema));
  }

  /**
   * Waits up to `timeout` for the calls in flight. Default: 0. No request is sent after that, not even by serializers
   * that use this client.
   */
  close(timeout?: Duration): Promise<void> {
    return this.#calls.close(timeout);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/**
 * See `SchemaRegistry.parse`. Serializers call this function, because their registry may come from another copy of this package, and
 * the codecs of this copy would not recognize the numbers in a schema that the other one has parsed.
 */
export async function parseWith(
  registry: SchemaRegistry,
  { type, schema, references = [] }: Schema,
): Promise<ParsedSchema> {
  const found = new Map<string, ReferencedSchema>();
  const pending = [...references];
  for (const { name, subject, version } of pending) {
    // Stop loading beyond the limit. `parseSchema` then reports that there are too many references.
    if (found.has(name) || found.size > referencesMax) continue;
    const referenced = await registry.version(subject, version, { deleted: true });
    found.set(name, { name, text: referenced.schema });
    pending.push(...(referenced.references ?? []));
  }
  const source = { type, text: schema, references: [...found.values()] };
  const parsed = await parseSchema(source);
  // Parse the normalized text again, since message indexes refer to it. Another registry's text can have `map<>` before a nested message.
  return type === 'PROTOBUF' && parsed.text !== schema ? parseSchema({ ...source, text: parsed.text }) : parsed;
}

/** For `catch`: the result if the registry does not have the subject, version or setting. */
export const ifMissing =
  <Result>(result: Result) =>
  (thrown: unknown): Result => {
    if (thrown instanceof RegistryError && Math.floor((thrown.errorCode ?? 0) / 100) === 404) return result;
    throw thrown;
  };

const segment = (subject: string): string => encodeURIComponent(textArgument('subject', subject));
const below = (subject: string | undefined): string => (subject === undefined ? '' : `/${segment(subject)}`);

function query(flags: object): string {
  const set = Object.entries(flags).filter(([, value]) => value === true);
  return set.length === 0 ? '' : `?${set.map(([name]) => `${name}=true`).join('&')}`;
}

const bodyOf = ({ type, schema, references, metadata }: Schema): object => ({
  schemaType: type,
  schema,
  references,
  metadata,
});

function versionOf({ subject, version, id, guid, schemaType, schema, references, metadata }: Stored): SubjectVersion {
  return { subject, version, id, guid, type: schemaType ?? 'AVRO', schema, references: references ?? [], metadata };
}
