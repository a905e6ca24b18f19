/** Reads a registry with the routes of Confluent's API that other registries have too. Its responses are never quoted in errors. */
import { forEachParallel, messageOf } from '@ottla/base';
import type { SourceConfig } from '@ottla/kafka-source';
import { registryBytesMax, type SchemaReference } from '@ottla/metadata-core';
import { schemaMetadataOf } from '@ottla/registry';
import { syncRequestsMax } from '../plans/limits.ts';
import { MirrorError } from '../plans/notices.ts';
import type { SourceSubject, SourceVersion } from '../plans/plan-schemas.ts';
import type { HttpGet } from './sync-context.ts';

type Fields = Readonly<Record<string, unknown>>;

export const registrySetting = 'schema.registry.url';

const knownConfigs = new Set([
  'compatibilityLevel',
  'compatibility',
  'compatibilityPolicy',
  'normalize',
  'validateNewSchemas',
]);

/** Reads a registry once; use a new instance for each sync. Its methods reject with a `MirrorError`. */
export class RegistryReader {
  requests = 0;
  readonly #httpGet: HttpGet;
  readonly #options: Parameters<HttpGet>[1];
  readonly #urls: readonly string[];
  /** The first of `#urls` that responds. All requests go there, because another server may lag behind this one. */
  #url = '';
  #chars = 0;

  constructor(httpGet: HttpGet, config: SourceConfig) {
    this.#httpGet = httpGet;
    this.#urls = (config[registrySetting] ?? '').split(',').map((url) => url.trim().replace(/\/$/, ''));
    const ca = config['schema.registry.ssl.truststore.certificates'];
    this.#options = { authorization: authorizationOf(config), ca };
  }

  /** The names of all subjects, including soft-deleted ones. Also picks the URL for the later requests. */
  async listSubjects(): Promise<string[]> {
    let failure: unknown;
    for (const url of this.#urls) {
      this.#url = url;
      try {
        const names = await this.#get('/subjects?deleted=true', listOf(isText));
        if (names !== undefined) return names.sort();
        failure = this.#error('has no route /subjects; check its URL');
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  /** After `listSubjects`. Every version is read again, because only its id shows that a subject was replaced. */
  async readSubjects(
    names: readonly string[],
  ): Promise<{ subjects: SourceSubject[]; compatibility: string | undefined }> {
    const common = (await this.#get('/config', isFields)) ?? {};
    const read = new Map<string, SourceSubject>();
    await forEachParallel(names, syncRequestsMax, async (name) => {
      read.set(name, await this.#readSubject(name, common));
    });
    return {
      subjects: names.flatMap((name) => read.get(name) ?? []),
      compatibility: textIn(common, 'compatibilityLevel'),
    };
  }

  /** The highest id in a subject that is not copied; 0 if it has none. Its schemas are not kept, so they count for no limit. */
  async readHighestId(name: string): Promise<number> {
    const path = `/subjects/${encodeURIComponent(name)}/versions`;
    let highest = 0;
    for (const version of (await this.#get(`${path}?deleted=true`, listOf(isInteger))) ?? [])
      highest = Math.max(highest, (await this.#get(`${path}/${version}?deleted=true`, isVersion, false))?.id ?? 0);
    return highest;
  }

  async #readSubject(name: string, common: Fields): Promise<SourceSubject> {
    const path = `/subjects/${encodeURIComponent(name)}/versions`;
    // In the other order, a version that is registered in between would count as deleted.
    const all = (await this.#get(`${path}?deleted=true`, listOf(isInteger))) ?? [];
    const live = new Set(await this.#get(path, listOf(isInteger)));
    const versions: SourceVersion[] = [];
    for (const version of all.sort((one, other) => one - other)) {
      const fields = await this.#get(`${path}/${version}?deleted=true`, isVersion);
      if (fields === undefined) throw this.#error(`lists version ${version} of ${name}, but does not have it`);
      versions.push({ ...contentOf(fields), subject: name, version, deleted: !live.has(version) });
    }
    const own = Object.entries((await this.#get(`/config/${encodeURIComponent(name)}`, isFields)) ?? {});
    const fields = { ...common, ...Object.fromEntries(own.filter(([, value]) => value !== null)) };
    const config = {
      compatibility: textIn(fields, 'compatibilityLevel'),
      compatibilityPolicy: textIn(fields, 'compatibilityPolicy'),
      normalize: fields['normalize'] === true,
    };
    const unknownConfigs = Object.keys(fields).filter((key) => !knownConfigs.has(key) && isUsed(fields[key]));
    return { name, versions, config, unknownConfigs };
  }

  /** The parsed response; undefined for a 404. With `isKept`, its size counts towards `registryBytesMax`. */
  async #get<Body>(path: string, isValid: (body: unknown) => body is Body, isKept = true): Promise<Body | undefined> {
    this.requests += 1;
    const { status, body } = await this.#httpGet(this.#url + path, this.#options).catch((error: unknown) => {
      throw this.#error(`cannot be read: ${messageOf(error)}`);
    });
    if (status === 404) return undefined;
    if (status === 401 || status === 403)
      throw this.#error(
        `refuses ${path} with status ${status}; check basic.auth.user.info or bearer.auth.token, and their rights`,
      );
    if (status === 429)
      throw this.#error('keeps refusing requests with status 429; lower --registry-rate, or raise its quota');
    if (status !== 200) throw this.#error(`responds to ${path} with status ${status}`);
    if (isKept) this.#chars += body.length;
    if (this.#chars > registryBytesMax)
      throw this.#error(`has more than ${registryBytesMax} bytes; leave subjects out with --exclude-subjects`);
    const parsed = jsonOf(body);
    if (isValid(parsed)) return parsed;
    throw this.#error(`does not respond to ${path} as a schema registry does; check its URL`);
  }

  #error(what: string): MirrorError {
    return new MirrorError(`the registry ${this.#url} ${what}`);
  }
}

function authorizationOf(config: SourceConfig): string | undefined {
  const { 'basic.auth.user.info': userInfo, 'bearer.auth.token': token } = config;
  if (token !== undefined) return `Bearer ${token}`;
  return userInfo && `Basic ${new TextEncoder().encode(userInfo).toBase64()}`;
}

type VersionFields = Fields & {
  readonly id: number;
  readonly schema: string;
  readonly references?: SchemaReference[] | null;
};

function contentOf(fields: VersionFields): Omit<SourceVersion, 'subject' | 'version' | 'deleted'> {
  return {
    id: fields.id,
    type: textIn(fields, 'schemaType') ?? 'AVRO',
    text: fields.schema,
    references: (fields.references ?? []).map(({ name, subject, version }) => ({ name, subject, version })),
    ...metadataOf(fields),
    guid: /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.exec(textIn(fields, 'guid')?.toLowerCase() ?? '')?.[0],
    normalize: false,
    hasRules: isUsed(fields['ruleSet']),
  };
}

/** One refused version must not end the reading of all other subjects. */
function metadataOf(fields: Fields): Pick<SourceVersion, 'metadata' | 'metadataProblem'> {
  try {
    return { metadata: schemaMetadataOf(fields['metadata']) ?? '' };
  } catch (error) {
    return { metadataProblem: messageOf(error) };
  }
}

function isVersion(body: unknown): body is VersionFields {
  return (
    isFields(body) && isInteger(body['id']) && isText(body['schema']) && listOf(isReference)(body['references'] ?? [])
  );
}

function isReference(value: unknown): value is SchemaReference {
  return isFields(value) && isText(value['name']) && isText(value['subject']) && isInteger(value['version']);
}

/** Registries send `null`, `false` or `{ "domainRules": [] }` for a feature that is not used. */
function isUsed(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.values(value).some(isUsed) : Boolean(value);
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The message of the parser would quote the response.
    return undefined;
  }
}

function textIn(fields: Fields, name: string): string | undefined {
  const value = fields[name];
  return isText(value) ? value : undefined;
}

function listOf<Item>(isItem: (value: unknown) => value is Item): (value: unknown) => value is Item[] {
  return (value): value is Item[] => Array.isArray(value) && value.every(isItem);
}

const isText = (value: unknown): value is string => typeof value === 'string';
const isInteger = (value: unknown): value is number => Number.isSafeInteger(value);
const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
