/** Reads the paths, parameters and bodies of Confluent's API. Throws a `RegistryError` or an `HttpError`. */

import { HttpError } from '@ottla/http-guards';
import { latestVersion, RegistryCode, type SchemaReference, schemaIdMax } from '@ottla/metadata-core';
import { type DeletedFilter, RegistryError, type SchemaRequest, schemaMetadataOf } from '@ottla/registry';
import { referencesMax, schemaLengthMax, schemaTypes } from '@ottla/schema-formats';
import type { Context } from 'hono';
import type { HttpEnv } from '../context.ts';
import type { Page } from '../node-access.ts';
import { referenceNameCharsMax } from './limits.ts';

export type Call = Context<HttpEnv>;
type Fields = Readonly<Record<string, unknown>>;

/** Clients write `true` and `True`. */
export function flag(c: Call, name: string): boolean {
  return c.req.query(name)?.toLowerCase() === 'true';
}

export function deletedFilter(c: Call): DeletedFilter {
  if (flag(c, 'deletedOnly')) return 'only';
  return flag(c, 'deleted') ? 'with' : 'without';
}

/** Removes the name of the default context, which is the only one, and the wildcard for all contexts. */
export function withoutContext(subject: string): string {
  return subject.replace(/^:[.*]:/, '');
}

export function subjectIn(c: Call): string {
  const subject = withoutContext(c.req.param('subject') ?? '');
  if (subject !== '') return subject;
  throw new RegistryError(RegistryCode.invalidSubject, 'The name of the subject is empty.');
}

export function versionIn(c: Call): number {
  const text = c.req.param('version')?.trim() ?? '';
  if (text.toLowerCase() === 'latest' || text === '-1') return latestVersion;
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= schemaIdMax) return Number(text);
  throw new RegistryError(
    RegistryCode.invalidVersion,
    `'${text.slice(0, 40)}' is no version; use a number from 1 to ${schemaIdMax}, or "latest".`,
  );
}

export function idIn(c: Call): number {
  const text = c.req.param('id') ?? '';
  if (/^\d{1,10}$/.test(text)) return Number(text);
  throw new RegistryError(RegistryCode.schemaNotFound, `Schema ${text.slice(0, 40)} not found; an id is a number.`);
}

/** The items that `offset` and `limit` select. */
export function pageIn(c: Call, most: number = Number.POSITIVE_INFINITY): Page {
  const [offset = 0, limit = 0] = ['offset', 'limit'].map((name) => {
    const text = c.req.query(name) ?? '0';
    if (!/^-?\d+$/.test(text)) throw new HttpError(400, `The parameter ${name} must be a whole number.`);
    return Number(text);
  });
  return { offset, count: limit > 0 ? Math.min(limit, most) : most };
}

export function bodyOf(c: Call): Fields {
  let body: unknown;
  try {
    body = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(c.var.body));
  } catch {
    // The message below covers a wrong encoding too.
  }
  if (isFields(body)) return body;
  throw new HttpError(400, 'The body must be a JSON object in UTF-8.');
}

/** Whether a field asks for nothing. Clients send the fields of features that they do not use. */
export function isUnused(value: unknown, depth = 2): boolean {
  if (value === undefined || value === null || value === false || value === '') return true;
  return typeof value === 'object' && depth > 0 && Object.values(value).every((one) => isUnused(one, depth - 1));
}

export function schemaRequestIn(c: Call): SchemaRequest {
  const body = bodyOf(c);
  const { schema: text, guid } = body;
  if (typeof text !== 'string' || text.trim() === '')
    throw invalid('The field "schema" must be a string that contains the schema; a JSON schema is quoted once more.');
  if (text.length > schemaLengthMax)
    throw tooLarge(`The schema has ${text.length} characters; at most ${schemaLengthMax} are allowed.`);
  const type = schemaTypes.find((known) => known === (isUnused(body['schemaType']) ? 'AVRO' : body['schemaType']));
  if (type === undefined) throw invalid(`The field "schemaType" must be one of ${schemaTypes.join(', ')}.`);
  if (!isUnused(body['ruleSet']))
    throw new RegistryError(RegistryCode.invalidRules, 'Ottla has no data rules; omit the field "ruleSet".');
  return {
    subject: subjectIn(c),
    type,
    text,
    references: referencesOf(body['references'] ?? []),
    metadata: schemaMetadataOf(body['metadata']),
    normalize: flag(c, 'normalize'),
    id: positive(body, 'id'),
    version: positive(body, 'version'),
    guid:
      typeof guid === 'string' && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(guid)
        ? guid.toLowerCase()
        : undefined,
  };
}

/** Clients send 0 or -1 for a number that they leave to the registry. */
function positive(body: Fields, name: string): number | undefined {
  const value = body[name] ?? 0;
  if (!isInteger(value)) throw invalid(`The field "${name}" must be a whole number up to ${schemaIdMax}.`);
  return value > 0 ? value : undefined;
}

function referencesOf(list: unknown): SchemaReference[] {
  const form = 'The field "references" must be a list of objects with "name", "subject" and "version".';
  if (!Array.isArray(list)) throw invalid(form);
  if (list.length > referencesMax) throw tooLarge(`A schema can have at most ${referencesMax} references.`);
  const references = new Map<string, SchemaReference>();
  for (const item of list as unknown[]) {
    const { name, subject, version } = isFields(item) ? item : ({} as Fields);
    if (typeof name !== 'string' || typeof subject !== 'string' || !isInteger(version)) throw invalid(form);
    if (name.length > referenceNameCharsMax)
      throw invalid(`The name of a reference has at most ${referenceNameCharsMax} characters.`);
    const reference = { name, subject: withoutContext(subject), version };
    const same = references.get(name) ?? reference;
    if (same.subject !== reference.subject || same.version !== version)
      throw invalid(`Two different references have the name '${name}'.`);
    references.set(name, reference);
  }
  return [...references.values()];
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isInteger(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value <= schemaIdMax;
}

function invalid(message: string): RegistryError {
  return new RegistryError(RegistryCode.invalidSchema, message);
}

function tooLarge(message: string): RegistryError {
  return new RegistryError(RegistryCode.tooLarge, message);
}
