/** Writes one format with a registry, and reads all three. Only the first record of a schema waits for the registry. */

import { messageOf } from '@ottla/base';
import {
  ConnectConfigError,
  type Converter,
  type ConverterContext,
  DataError,
  type Finding,
  RetriableError,
  type Schema,
  type SchemaAndValue,
} from '@ottla/connect';
import { loadCodecs, type MessageCodec, readFrame, schemaHeaderNames } from '@ottla/schema-formats';
import * as schemas from '@ottla/schemas';
import { bufferOf, bySchema, remember } from '../data.ts';
import { parseData, parseMarked, textOf } from '../json/parse.ts';
import { writeData } from '../json/write.ts';
import { fromAvro, toAvro } from './avro.ts';
import { keepsFieldOrder, keepsNames, successorOf } from './evolution.ts';
import { fromJsonSchema, type JsonSchemaOptions, toJsonSchema } from './json-schema.ts';
import { type Convert, fullNameOf, type Incoming, type Outgoing, same, Unmappable } from './mapping.ts';
import { fromProtobuf, toProtobuf } from './protobuf.ts';
import { RecordSubjects } from './record-subjects.ts';

export interface RegistrySettings {
  readonly url: string | undefined;
  /** `user:password`. */
  readonly login: string | undefined;
  readonly autoRegister: boolean;
  readonly usesLatest: boolean;
  readonly normalize: boolean;
  readonly subjectStrategy: 'topic' | 'record' | 'topic-record';
}

export type Format = { readonly type: 'AVRO' | 'PROTOBUF' } | ({ readonly type: 'JSON' } & JsonSchemaOptions);

type Decode = (bytes: Uint8Array, header: Uint8Array | undefined) => SchemaAndValue;

interface Writing {
  readonly serde: schemas.SchemaSerde<unknown>;
  readonly convert: Convert;
}

/** The key of the cache for records without a schema. */
const noSchema: Schema = { type: 'struct', fields: [] };

export function registryConverter(format: Format, settings: RegistrySettings, context: ConverterContext): Converter {
  const registry = registryOf(settings, context);
  const part = context.isKey ? 'key' : 'value';
  const writingOf = bySchema((schema: Schema) => writing(format, schema, settings, registry));
  /** The serde that was chosen for each schema, by topic. */
  const chosen = bySchema((_: Schema) => new Map<string, Writing>());
  const subjects = new RecordSubjects(registry, context);
  const choose = async (topic: string, schema: Schema): Promise<Writing> => {
    // Subjects of topics differ as the topics do, and JSON Schema keeps a name as it is.
    if (settings.subjectStrategy === 'record' && settings.autoRegister && format.type !== 'JSON')
      await subjects.claim(schema, () =>
        writing(format, schema, { ...settings, autoRegister: false }, registry).serde.loadToSerialize(topic, part),
      );
    // A key with other fields is another key, and the subject of a record's name may be shared by different tables.
    const evolves =
      schema.type === 'struct' && schema !== noSchema && !context.isKey && settings.subjectStrategy === 'topic';
    const mayChange = evolves && settings.autoRegister && !settings.usesLatest;
    const latest = (): Promise<Schema | undefined> => latestOf(registry, `${topic}-${part}`, format, schema);
    const load = async (one: Writing): Promise<Writing> => {
      await one.serde.loadToSerialize(topic, part);
      return remember(chosen(schema), topic, one);
    };
    // The registry takes shifted numbers or names if the types happen to fit, and generated classes would then read the wrong fields.
    const numbered = mayChange && format.type !== 'JSON' ? await latest() : undefined;
    const keepsFields = format.type === 'PROTOBUF' ? keepsFieldOrder : keepsNames;
    try {
      if (numbered === undefined || keepsFields(schema, numbered)) return await load(writingOf(schema));
    } catch (error) {
      const registered = mayChange && isIncompatible(error) ? await latest() : undefined;
      if (registered === undefined) throw error;
      return load(writingOf(successorOf(schema, registered)));
    }
    return load(writingOf(successorOf(schema, numbered)));
  };
  const decoders = new Map<number | string, Decode>();
  return {
    encode: (topic, schema = noSchema, value) => {
      if (value === null || value === undefined) return null;
      const encode = ({ serde, convert }: Writing): Uint8Array | null =>
        asData(() => serde.serializeWith(convert(value), topic, { part, headers: [] }), value);
      const known = chosen(schema).get(topic);
      if (known !== undefined)
        return (
          known.serde.loadToSerialize(topic, part)?.then(() => encode(known), throwRegistryFailure) ?? encode(known)
        );
      // A schema that the format cannot express is refused at once.
      writingOf(schema);
      return choose(topic, schema).then(encode, throwRegistryFailure);
    },
    decode: (_topic, bytes, headers) => {
      if (bytes === null) return { value: null };
      const header = headers.findLast(({ name }) => name === schemaHeaderNames[part])?.value ?? undefined;
      const frame = asData(() => readFrame(bytes, header));
      const id = frame.id ?? frame.guid ?? '';
      const use = (decode: Decode): SchemaAndValue => asData(() => decode(bytes, header));
      const known = decoders.get(id);
      return known
        ? use(known)
        : decoderOf(registry, id).then((made) => use(remember(decoders, id, made)), throwRegistryFailure);
    },
  };
}

export async function checkRegistry(settings: RegistrySettings, context: ConverterContext): Promise<Finding[]> {
  await registryOf(settings, context)
    .subjects()
    .catch((cause: unknown) => {
      // A user may have rights on its own subjects, and none to list them.
      if (cause instanceof schemas.RegistryError && String(cause.errorCode).startsWith('403')) return;
      throw new Error(
        `The schema registry cannot be used: ${messageOf(cause)}. Check schema.registry.url, or --registry-url.`,
      );
    });
  return [{ level: 'ok', message: 'The schema registry responds.' }];
}

/** The last schema of the subject, if it is an earlier one of the same struct. */
async function latestOf(
  registry: schemas.SchemaRegistry,
  subject: string,
  { type }: Format,
  { name }: Schema,
): Promise<Schema | undefined> {
  const found = await registry.version(subject).catch((error: unknown) => {
    if (!(error instanceof schemas.RegistryError) || ![40401, 40402].includes(Number(error.errorCode))) throw error;
  });
  const parsed = found && (await registry.parse(found));
  if (parsed?.type !== type) return undefined;
  const fullName = fullNameOf(name ?? 'ConnectDefault1');
  const incoming = ifMappable(() => {
    if (parsed.type === 'JSON') return fromJsonSchema(parseMarked(parsed.text));
    return parsed.type === 'AVRO' ? fromAvro(parsed) : fromProtobuf(parsed, fullName);
  });
  return type === 'PROTOBUF' || incoming?.schema.name === name ? incoming?.schema : undefined;
}

function isIncompatible(error: unknown): boolean {
  return error instanceof schemas.RegistryError && [409, 40901].includes(Number(error.errorCode));
}

/** The login of the worker goes only to the worker's own registry. */
function registryOf({ url, login }: RegistrySettings, context: ConverterContext): schemas.SchemaRegistry {
  const [, username, password = ''] = /^([^:]*):(.*)$/s.exec(login ?? '') ?? [];
  const options = url ? { url } : context.registry;
  if (options === undefined) throw new ConnectConfigError('The converter needs the setting schema.registry.url.');
  if (login !== undefined && username === undefined)
    throw new ConnectConfigError('basic.auth.user.info must have the form user:password.');
  try {
    const sasl = username === undefined ? {} : ({ sasl: { mechanism: 'PLAIN', username, password } } as const);
    return new schemas.SchemaRegistry({ ...options, ...sasl });
  } catch (cause) {
    throw new ConnectConfigError(`schema.registry.url: ${messageOf(cause)}`, { cause });
  }
}

function writing(
  format: Format,
  schema: Schema,
  { usesLatest, autoRegister, normalize, subjectStrategy }: RegistrySettings,
  registry: schemas.SchemaRegistry,
): Writing {
  const { text, convert } = outgoing(format, schema, usesLatest);
  const options = { registry, subjectStrategy, jsonText: format.type === 'JSON' };
  if (usesLatest) return { serde: schemas.fromRegistry(options), convert };
  const serdeOf = { AVRO: schemas.avro, PROTOBUF: schemas.protobuf, JSON: schemas.jsonSchema }[format.type];
  return { serde: serdeOf(text, { ...options, autoRegister, normalize }), convert };
}

function outgoing(format: Format, schema: Schema, usesLatest: boolean): Outgoing {
  if (format.type === 'JSON')
    return schema === noSchema ? { text: '{}', convert: writeData } : toJsonSchema(schema, format);
  if (schema !== noSchema) return format.type === 'AVRO' ? toAvro(schema) : toProtobuf(schema);
  if (usesLatest) return { text: '', convert: same };
  throw new DataError('the record has no schema; register one and set use.latest.version, or use the converter json');
}

async function decoderOf(registry: schemas.SchemaRegistry, id: number | string): Promise<Decode> {
  const parsed = await registry.parse(await registry.schema(id));
  if (parsed.type === 'JSON') {
    const incoming = ifMappable(() => fromJsonSchema(parseMarked(parsed.text)));
    return (bytes, header) => {
      const text = textOf(bufferOf(bytes), header ? 0 : readFrame(bytes).start);
      return incoming ? converted(incoming, parseMarked(text)) : { value: parseData(text) };
    };
  }
  const codecs = await loadCodecs(parsed);
  const readingOf = bySchema(({ name }: MessageCodec) => ({
    incoming: ifMappable(() => (parsed.type === 'AVRO' ? fromAvro(parsed) : fromProtobuf(parsed, name))),
  }));
  return (bytes, header) => {
    const { codec, start } = codecs.open(bytes, header);
    const { incoming } = readingOf(codec);
    return incoming
      ? converted(incoming, codec.decode(bytes, start))
      : { value: parseData(codec.decodeJson(bytes, start)) };
  };
}

const converted = ({ schema, convert }: Incoming, value: unknown): SchemaAndValue => ({
  schema,
  value: value === null ? null : convert(value),
});

function ifMappable(map: () => Incoming): Incoming | undefined {
  try {
    return map();
  } catch (thrown) {
    if (thrown instanceof Unmappable) return undefined;
    throw thrown;
  }
}

/** Turns a codec's error into a `DataError`. `written` is the value that `work` encodes, if any. */
function asData<Result>(work: () => Result, written?: unknown): Result {
  try {
    return work();
  } catch (cause) {
    if (!(cause instanceof schemas.CodecError)) throw cause;
    const advice = hasNonFinite(written)
      ? ". For NaN and Infinity, set the converter's nonfinite.format to string."
      : '';
    throw new DataError(cause.message + advice, { cause });
  }
}

function hasNonFinite(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isFinite(value);
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false;
  return (value instanceof Map ? [...value.values()] : Object.values(value)).some(hasNonFinite);
}

/** Confluent's codes for an unknown schema, an incompatible one and an invalid one. */
const codesOfRecords: readonly unknown[] = [40403, 409, 40901, 42201];

/** Classifies a failure as retriable, of the record, or of the config. An outage or a wrong login must not make dead letters. */
function throwRegistryFailure(cause: unknown): never {
  if (cause instanceof ConnectConfigError) throw cause;
  const message = `schema registry: ${messageOf(cause)}`;
  if (cause instanceof schemas.ConnectionFailedError || (cause instanceof schemas.OttlaClientError && cause.retriable))
    throw new RetriableError(message, { cause });
  const isOfRecord =
    cause instanceof schemas.RegistryError
      ? codesOfRecords.includes(cause.errorCode)
      : !(cause instanceof schemas.OttlaClientError) || cause.cause instanceof schemas.SchemaError;
  const advice = isIncompatible(cause) ? ' If the change is meant, set the compatibility of the subject to NONE.' : '';
  throw isOfRecord ? new DataError(message + advice, { cause }) : new ConnectConfigError(message, { cause });
}
