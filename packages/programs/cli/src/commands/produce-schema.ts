/** `ottla produce --schema`: converts JSON to records in the wire format of a schema. */
import { isUtf8 } from 'node:buffer';
import { messageOf } from '@ottla/base';
import type { ProducerRecord } from '@ottla/producer';
import {
  avro,
  fromRegistry,
  jsonSchema,
  protobuf,
  RegistryError,
  type SchemaRegistry,
  type SchemaSerde,
} from '@ottla/schemas';
import { type RegistryFlags, registryOf } from './registry-flags.ts';
import { isSchemaFile, schemaOfFile, subjectAndVersion } from './schema-input.ts';

export interface ProduceSchemaFlags extends RegistryFlags {
  /** True: the flag has no value. */
  readonly schema?: string | true;
  readonly keySchema?: string | true;
  readonly message?: string;
}

export type PlainRecord = ProducerRecord<string | Uint8Array, Uint8Array>;

const serdes = { AVRO: avro, JSON: jsonSchema, PROTOBUF: protobuf };

/** Loads the schemas. The result gets the records in their order. It drops a blank one, and throws for one that does not fit. */
export async function recordEncoder(
  topic: string,
  flags: ProduceSchemaFlags,
): Promise<(record: PlainRecord) => PlainRecord | undefined> {
  const registry = await registryOf(flags);
  const values =
    flags.schema === undefined
      ? undefined
      : await loaded(registry, { topic, part: 'value', given: flags.schema, message: flags.message });
  const keys =
    flags.keySchema === undefined
      ? undefined
      : await loaded(registry, { topic, part: 'key', given: flags.keySchema, message: undefined });
  let number = 0;
  const encoded = <Data extends string | Uint8Array>(
    serde: SchemaSerde<string> | undefined,
    part: 'key' | 'value',
    data: Data,
  ): Data | Uint8Array | null => {
    if (serde === undefined) return data;
    try {
      const bytes = Buffer.from(data);
      if (!isUtf8(bytes)) throw new Error('it is not UTF-8 text');
      return serde.serializeWith(bytes.toString(), topic, { part, headers: [] });
    } catch (cause) {
      throw new Error(`the ${part} of record ${number} does not fit the schema: ${messageOf(cause)}`, { cause });
    }
  };
  return (record) => {
    number += 1;
    const { key = null, value } = record;
    if (value === null || (values !== undefined && value.every((byte) => byte <= 0x20))) return undefined;
    return { ...record, key: key === null ? null : encoded(keys, 'key', key), value: encoded(values, 'value', value) };
  };
}

interface Wanted {
  readonly topic: string;
  readonly part: 'key' | 'value';
  readonly given: string | true;
  readonly message: string | undefined;
}

async function loaded(registry: SchemaRegistry, { topic, part, given, message }: Wanted): Promise<SchemaSerde<string>> {
  const options = { registry, message, jsonText: true };
  const file = given !== true && isSchemaFile(given) ? await schemaOfFile(registry, given, {}) : undefined;
  const serde =
    file === undefined
      ? fromRegistry<string>({ ...options, ...(given === true ? {} : subjectAndVersion(given)) })
      : serdes[file.type]<string>(file.schema, options);
  await serde.loadToSerialize(topic, part)?.catch((cause: unknown) => {
    if (!(cause instanceof RegistryError) || cause.errorCode !== 40401) throw cause;
    throw new Error(`${cause.message} Name a schema file, or register one with ottla schema register`, { cause });
  });
  return serde;
}
