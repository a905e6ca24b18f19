/** Serializers in Confluent's wire format. Schemas are loaded before the first record that needs them; then each record is synchronous. */
import { messageOf } from '@ottla/base';
import {
  type ClientOptions,
  type DeserializerContext,
  type Duration,
  type FinishSerializing,
  followClient,
  InvalidOptionError,
  InvalidStateError,
  platformOf,
  type RecordPart,
  registerEarlyEncoder,
  resolveClientOptions,
  type Serde,
  SerializationError,
  type SerializerContext,
} from '@ottla/client-core';
import {
  CodecError,
  type Codecs,
  createEarlyEncoder,
  type EarlyEncoder,
  finishWithBytes,
  frameBytes,
  loadCodecs,
  type MessageCodec,
  type ParsedSchema,
  readFrame,
  SchemaError,
  schemaHeaderNames,
} from '@ottla/schema-formats';
import { unknownSchemaKeptMs } from './limits.ts';
import { Loaded } from './loaded.ts';
import { registryUrlDefault } from './registry-calls.ts';
import { parseWith, SchemaRegistry } from './schema-registry.ts';
import { type OwnSchemaOptions, type RegisteredSchemaOptions, subjectOf } from './serde-options.ts';
import { RegistryError, type Schema } from './types.ts';

/** What is needed to write the keys or values of one topic. */
interface Writing {
  readonly codec: MessageCodec;
  /** The schema id, as the prefix of the bytes or as the value of a header. */
  readonly frame: Uint8Array;
}

/** The codecs of a writer's schema, or why its records cannot be read, until a time on the monotonic clock. */
type Reading = { readonly codecs: Codecs } | { readonly problem: string; readonly untilMs: number };

const noHeaders: DeserializerContext = { part: 'value', headers: [] };
/** Confluent's code for an unknown id or GUID. */
const schemaNotFound = 40403;

/** A serializer and deserializer that uses a schema. Null represents a missing key or value. */
export class SchemaSerde<Value> implements Serde<Value | null> {
  readonly #schema: Schema | undefined;
  readonly #options: OwnSchemaOptions & RegisteredSchemaOptions;
  readonly #registry: SchemaRegistry;
  readonly #writings = { key: new Loaded<string, Writing>(), value: new Loaded<string, Writing>() };
  readonly #readings = new Loaded<number | string, Reading>();
  /** The program's schema under '', or the chosen version of each subject. */
  readonly #parsed = new Loaded<string, ParsedSchema>();
  readonly #byClient = new WeakMap<object, SchemaSerde<Value>>();
  /** Created for the first value that has to wait. `encode` is undefined if the schema does not allow it. */
  #early: { readonly encode: EarlyEncoder | undefined } | undefined;

  static {
    // oxlint-disable-next-line typescript/unbound-method -- the method is only the key of a map
    registerEarlyEncoder<SchemaSerde<unknown>>(SchemaSerde.prototype.serializeWith, (serde, value, topic, part) =>
      serde.#encodeEarly(value, topic, part),
    );
  }

  /** Use `avro`, `jsonSchema`, `protobuf` or `fromRegistry`. */
  constructor(schema: Schema | undefined, options: OwnSchemaOptions & RegisteredSchemaOptions) {
    this.#schema = schema;
    this.#options = options;
    const { registry } = options;
    this.#registry = typeof registry === 'object' ? registry : new SchemaRegistry({ url: registry });
    if (registry === undefined) followClient<SchemaSerde<Value>>(this, (client) => this.#forClient(client));
  }

  /** Returns this serializer with the given registry, unless its options already specify one. */
  withRegistry(registry: SchemaRegistry | string): SchemaSerde<Value> {
    return this.#options.registry === undefined ? new SchemaSerde(this.#schema, { ...this.#options, registry }) : this;
  }

  /**
   * Without the `registry` option, producers and consumers get this serializer with the registry of their client.
   * Otherwise, records for a remote cluster could get the schema ids of a node that happens to run on this machine.
   */
  #forClient(options: ClientOptions<Duration>): SchemaSerde<Value> {
    const { client } = options;
    if (client === undefined) {
      refuseOtherCluster(options);
      return this;
    }
    return this.#byClient.getOrInsertComputed(client, () => this.withRegistry(new SchemaRegistry({ client })));
  }

  loadToSerialize(
    topic: string,
    part: RecordPart = 'value',
    options?: { readonly readOnly?: boolean },
  ): Promise<void> | undefined {
    const writings = this.#writings[part];
    if (writings.get(topic) !== undefined) return undefined;
    return writings.load(topic, () => this.#writing(topic, part, options?.readOnly === true));
  }

  serialize(value: Value | null, topic: string): Uint8Array | null {
    if (this.#options.schemaIdIn === 'header') throw new InvalidStateError("schemaIdIn: 'header' needs serializeWith");
    return this.serializeWith(value, topic, { part: 'value', headers: [] });
  }

  serializeWith(value: Value | null, topic: string, context: SerializerContext): Uint8Array | null {
    if (value === null) return null;
    const { codec, frame } = this.#loadedWriting(topic, context.part);
    const prefix = this.#attachSchemaId(frame, context);
    return this.#options.jsonText === true ? codec.encodeJson(value as string, prefix) : codec.encode(value, prefix);
  }

  loadToDeserialize(
    bytes: Uint8Array | null,
    topic: string,
    context: DeserializerContext = noHeaders,
  ): Promise<void> | undefined {
    if (bytes === null) return undefined;
    let id: number | string;
    try {
      id = schemaIdOf(bytes, schemaHeaderOf(context));
    } catch {
      // It is a bad record, which `deserializeWith` reports.
      return undefined;
    }
    const key = this.#readingKey(id, topic, context.part);
    const known = this.#readings.get(key);
    if (known !== undefined && ('codecs' in known || nowMs() < known.untilMs)) return undefined;
    return this.#readings.load(key, () => this.#reading(id, topic, context.part));
  }

  deserialize(bytes: Uint8Array | null, topic: string): Value | null {
    return this.deserializeWith(bytes, topic, noHeaders);
  }

  deserializeWith(bytes: Uint8Array | null, topic: string, context: DeserializerContext): Value | null {
    if (bytes === null) return null;
    const header = schemaHeaderOf(context);
    const id = schemaIdOf(bytes, header);
    const reading = this.#readings.get(this.#readingKey(id, topic, context.part));
    if (reading === undefined) throw new InvalidStateError(`schema ${id} is not loaded; await loadToDeserialize first`);
    if (!('codecs' in reading)) throw new CodecError(reading.problem);
    const { codec, start } = reading.codecs.open(bytes, header);
    return (this.#options.jsonText === true ? codec.decodeJson(bytes, start) : codec.decode(bytes, start)) as Value;
  }

  /** Reads a value whose record has to wait. Returns undefined if that needs a schema which the registry has yet to send. */
  #encodeEarly(value: object, topic: string, part: RecordPart): FinishSerializing | undefined {
    if (this.#options.jsonText === true) return undefined;
    // The value keeps a schema that is already loaded, because the cache may load a later version.
    const loaded = this.#writings[part].get(topic);
    const finish = loaded === undefined ? this.#earlyEncoder()?.(value) : finishWithBytes(loaded.codec.encode(value));
    if (finish === undefined) return undefined;
    return (context) => {
      const { codec, frame } = loaded ?? this.#loadedWriting(topic, part);
      return finish(codec, this.#attachSchemaId(frame, context));
    };
  }

  #earlyEncoder(): EarlyEncoder | undefined {
    const { references = [], message } = this.#options;
    const schema = this.#schema;
    if (schema === undefined || (references.length > 0 && schema.type !== 'JSON')) return undefined;
    this.#early ??= { encode: createEarlyEncoder(schema.type, schema.schema, message) };
    return this.#early.encode;
  }

  #loadedWriting(topic: string, part: RecordPart): Writing {
    const writing = this.#writings[part].get(topic);
    if (writing !== undefined) return writing;
    throw new InvalidStateError(`the schema for ${topic} is not loaded; await loadToSerialize first`);
  }

  /** Returns the schema id as the prefix for the bytes, or adds it to the headers and returns undefined. */
  #attachSchemaId(frame: Uint8Array, { part, headers }: SerializerContext): Uint8Array | undefined {
    const name = schemaHeaderNames[part];
    // A forwarded header would name the schema of another record, and readers prefer it to the prefix.
    for (let index = headers.length - 1; index >= 0; index--)
      if (headers[index]?.key === name) headers.splice(index, 1);
    if (this.#options.schemaIdIn !== 'header') return frame;
    headers.push({ key: name, value: frame });
    return undefined;
  }

  /** With `version`, the reader's schema depends on the topic. */
  #readingKey(id: number | string, topic: string, part: RecordPart): number | string {
    return this.#options.version === undefined ? id : `${id} ${part} ${topic}`;
  }

  async #writing(topic: string, part: RecordPart, isReadOnly: boolean): Promise<Writing> {
    const { message, normalize, autoRegister = true, version, schemaIdIn } = this.#options;
    if (typeof topic === 'object') throw new InvalidOptionError('loadToSerialize needs the name of the topic');
    const registry = this.#registry;
    const codecOf = async (parsed: ParsedSchema) =>
      (await loadCodecs(parsed, { allowsBacktracking: true })).codec(message);
    const framed = (codec: MessageCodec, id: number | string | undefined): Writing => {
      if (id === undefined) throw new InvalidOptionError("schemaIdIn is 'header', but this registry has no GUIDs");
      return { codec, frame: frameBytes(id, codec.indexes) };
    };
    try {
      if (this.#schema === undefined) {
        const found = await registry.version(subjectOf(this.#options, topic, part, message), version);
        return framed(await codecOf(await parseWith(registry, found)), schemaIdIn === 'header' ? found.guid : found.id);
      }
      const codec = await codecOf(await this.#parse('', () => this.#schema as Schema));
      const subject = subjectOf(this.#options, topic, part, codec.name);
      const found = await registry[autoRegister && !isReadOnly ? 'register' : 'lookUp'](subject, this.#schema, {
        normalize,
      });
      // The stored text may order nested messages and the entries of maps differently, and message indexes must refer to it.
      const isNested = (codec.indexes?.length ?? 0) > 1;
      const stored = isNested ? await codecOf(await parseWith(registry, await registry.schema(found.id))) : codec;
      return framed(stored, schemaIdIn === 'header' ? found.guid : found.id);
    } catch (cause) {
      if (!isSchemaProblem(cause)) throw cause;
      throw new SerializationError(`the schema for the ${part} of ${topic} is invalid: ${messageOf(cause)}`, { cause });
    }
  }

  /** Loads the codecs for a writer's schema. An unknown or invalid schema is returned as a `problem`; other failures reject. */
  async #reading(id: number | string, topic: string, part: RecordPart): Promise<Reading> {
    const reader = await this.#reader(topic, part);
    try {
      const writer = await parseWith(this.#registry, await this.#registry.schema(id));
      return { codecs: await loadCodecs(writer, { reader, allowsBacktracking: true }) };
    } catch (thrown) {
      if (isSchemaProblem(thrown)) return { problem: `schema ${id}: ${messageOf(thrown)}`, untilMs: Infinity };
      if (!(thrown instanceof RegistryError) || thrown.errorCode !== schemaNotFound) throw thrown;
      return { problem: `the registry has no schema ${id}`, untilMs: nowMs() + unknownSchemaKeptMs };
    }
  }

  async #reader(topic: string, part: RecordPart): Promise<ParsedSchema | undefined> {
    const { version, message } = this.#options;
    const schema = this.#schema;
    if (schema !== undefined) return this.#parse('', () => schema);
    if (version === undefined) return undefined;
    const subject = subjectOf(this.#options, topic, part, message);
    return this.#parse(subject, () => this.#registry.version(subject, version));
  }

  async #parse(key: string, find: () => Schema | Promise<Schema>): Promise<ParsedSchema> {
    for (;;) {
      const parsed = this.#parsed.get(key);
      if (parsed !== undefined) return parsed;
      await this.#parsed.load(key, async () => parseWith(this.#registry, await find()));
    }
  }
}

const nowMs = (): number => platformOf({}).clock.monotonicMs();

const isSchemaProblem = (thrown: unknown): boolean => thrown instanceof SchemaError || thrown instanceof CodecError;

export function schemaHeaderOf({ part, headers }: DeserializerContext): Uint8Array | undefined {
  return headers.length === 0
    ? undefined
    : (headers.findLast(({ key }) => key === schemaHeaderNames[part])?.value ?? undefined);
}

function schemaIdOf(bytes: Uint8Array, header: Uint8Array | undefined): number | string {
  const { id, guid } = readFrame(bytes, header);
  return id ?? guid ?? '';
}

/** Throws unless the client uses the local node with the default ports, because the default registry belongs to that node. */
function refuseOtherCluster({ bootstrapServers }: ClientOptions<Duration>): void {
  const servers = resolveClientOptions(bootstrapServers === undefined ? {} : { bootstrapServers }).bootstrapServers;
  if (servers.some(({ host, port }) => port === 9093 && ['127.0.0.1', 'localhost', '::1'].includes(host))) return;
  throw new InvalidOptionError(
    `a serializer with a schema has no registry, and ${registryUrlDefault} may belong to another cluster than bootstrapServers; give it or defineTopic the option registry`,
  );
}
