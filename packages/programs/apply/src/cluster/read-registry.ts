/** Finds the schemas of a file in the registry, and parses those that it lacks together with the versions before them. */
import { messageOf } from '@ottla/base';
import { parseSchema, referencesMax, SchemaError } from '@ottla/schema-formats';
import {
  type RegistryConfig,
  RegistryError,
  type Schema,
  type SchemaReference,
  type SchemaRegistry,
  type SubjectVersion,
} from '@ottla/schemas';
import type { CheckedSchema, ClusterFile, RegistryState, SchemaState, SubjectState, WantedSchema } from '../model.ts';
import { type Clients, collect } from './clients.ts';

export async function readRegistry(clients: Clients, file: ClusterFile): Promise<RegistryState> {
  if (file.registry === undefined && file.subjects.length === 0)
    return { config: undefined, subjects: new Map(), schemas: new Map() };
  const registry = await clients.registry();
  const config = await readRegistryConfig(registry).catch(
    file.registry === undefined ? ignoringStatus(403) : undefined,
  );
  const finder = new SchemaFinder(registry);
  const schemas = await collect(file.schemas, async (schema): Promise<SchemaState> => {
    try {
      const checked = await parse(registry, schema);
      const version = await finder.versionOf(schema);
      if (version !== undefined) return { kind: 'registered', version };
      const pinned = config === undefined ? await finder.pin(schema) : undefined;
      return { kind: 'new', ...checked, incompatibilities: pinned && (await registry.check(schema.subject, pinned)) };
    } catch (error) {
      const isInvalid = error instanceof SchemaError || (error instanceof RegistryError && !error.retriable);
      if (isInvalid) return { kind: 'invalid', reason: error.message };
      throw error;
    }
  });
  const growing = new Set(file.schemas.filter((one) => schemas.get(one)?.kind === 'new').map(({ subject }) => subject));
  const names = file.subjects.map(({ name }) => name);
  return { config, schemas, subjects: await collect(names, (name) => readSubject(registry, name, growing.has(name))) };
}

/** The config of a subject or of the registry. Undefined values are left out, so that configs can be merged by spreading. */
export async function readRegistryConfig(registry: SchemaRegistry, subject?: string): Promise<RegistryConfig> {
  return Object.fromEntries(Object.entries(await registry.config(subject)).filter(([, value]) => value !== undefined));
}

async function readSubject(registry: SchemaRegistry, name: string, needsHistory: boolean): Promise<SubjectState> {
  const versions = (await registry.versions(name).catch(ignoringStatus(404))) ?? [];
  const history: CheckedSchema[] = [];
  if (needsHistory)
    for (const version of versions) history.push(await parse(registry, await registry.version(name, version)));
  return { versions, history, config: await readRegistryConfig(registry, name), mode: await registry.mode(name) };
}

/** Looks each schema up once. The registry decides which texts are the same schema. */
export class SchemaFinder {
  readonly #registry: SchemaRegistry;
  readonly #versions = new Map<WantedSchema, Promise<number | undefined>>();

  constructor(registry: SchemaRegistry) {
    this.#registry = registry;
  }

  versionOf(schema: WantedSchema): Promise<number | undefined> {
    return this.#versions.getOrInsertComputed(schema, () => this.#lookUp(schema));
  }

  /** The schema with a number in each reference. Undefined while one of the referenced schemas is not registered. */
  async pin(schema: WantedSchema): Promise<Schema | undefined> {
    const references: SchemaReference[] = [];
    for (const { name, subject, target } of schema.references) {
      const version =
        typeof target === 'object'
          ? await this.versionOf(target)
          : (await fetchVersion(this.#registry, subject, target)).version;
      if (version === undefined) return undefined;
      references.push({ name, subject, version });
    }
    return { ...schema, references };
  }

  async #lookUp(schema: WantedSchema): Promise<number | undefined> {
    const pinned = await this.pin(schema);
    return pinned && (await this.#registry.lookUp(schema.subject, pinned).catch(ignoringStatus(404)))?.version;
  }
}

/** Parses a schema with its references, from the file or the registry. If only the strict check fails, `strictProblem` has the reason. */
async function parse(registry: SchemaRegistry, schema: WantedSchema | Schema): Promise<CheckedSchema> {
  const texts = new Map<string, string>();
  const pending = [...(schema.references ?? [])];
  for (const reference of pending) {
    // Stop collecting just above the limit of references. `parseSchema` then rejects the schema.
    if (texts.has(reference.name) || texts.size > referencesMax) continue;
    const target = 'target' in reference ? reference.target : reference.version;
    const used = typeof target === 'object' ? target : await fetchVersion(registry, reference.subject, target);
    texts.set(reference.name, used.schema);
    pending.push(...(used.references ?? []));
  }
  const source = {
    type: schema.type,
    text: schema.schema,
    references: [...texts].map(([name, text]) => ({ name, text })),
  };
  try {
    return { parsed: await parseSchema({ ...source, strict: true }), strictProblem: undefined };
  } catch (error) {
    return { parsed: await parseSchema(source), strictProblem: messageOf(error) };
  }
}

/** An imported schema may reference a deleted version. */
function fetchVersion(registry: SchemaRegistry, subject: string, version: number | 'latest'): Promise<SubjectVersion> {
  return registry.version(subject, version, { deleted: version !== 'latest' });
}

/** For `catch`: undefined after a response with this HTTP status. */
export function ignoringStatus(status: number): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof RegistryError && error.status === status) return undefined;
    throw error;
  };
}
