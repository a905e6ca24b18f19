/** Change events in the structured form of CloudEvents 1.0, with the attributes that Debezium gives them. */

import {
  type Converter,
  type ConverterPlugin,
  configOf,
  DataError,
  defineConverter,
  type Field,
  getField,
  type Schema,
  type SchemaAndValue,
  type Struct,
} from '@ottla/connect';
import { bufferOf, bySchema, isBytes, isStruct, mismatch } from './data.ts';
import { jsonConverter } from './json/converter.ts';
import { parseData, textOf } from './json/parse.ts';
import { writeData, writerOf } from './json/write.ts';
import { digestOf } from './main.ts';
import { registryConverters } from './registry/plugins.ts';
import { fieldOf, fieldsOf } from './transforms/part.ts';

/** By `source.connector`: the fields of `source` that make the id, and the fields of the event that are its data. Default: all. */
const connectors: Readonly<Record<string, { readonly id: readonly string[]; readonly data?: readonly string[] }>> = {
  postgresql: { id: ['name', 'lsn', 'txId', 'sequence'], data: ['before', 'after'] },
  mysql: { id: ['name', 'file', 'pos'], data: ['before', 'after'] },
  mariadb: { id: ['name', 'file', 'pos'] },
  mongodb: { id: ['name', 'ts_ms', 'ord'], data: ['before', 'after', 'updateDescription'] },
};
const transactionFields = ['id', 'total_order', 'data_collection_order'];
const formats = ['json', 'avro'] as const;

export const cloudEventsConverter: ConverterPlugin = defineConverter({
  name: 'cloudevents',
  doc: "Writes change events as CloudEvents. The row is in `data`, and the event's `op` and `source` become attributes. The `id` is the same as Debezium's, plus a digest of the data where several rows could share an id. A sink receives the whole CloudEvent, without a schema.",
  classNames: ['io.debezium.converters.CloudEventsConverter'],
  settings: {
    'serializer.type': { type: 'enum', allowed: formats, default: 'json', doc: 'The format of the event.' },
    'data.serializer.type': {
      type: 'enum',
      allowed: formats,
      default: 'json',
      doc: 'The format of `data`. It must be Avro if the event is Avro.',
    },
    'json.schemas.enable': { type: 'boolean', default: true, doc: 'Whether JSON `data` includes its schema.' },
    'avro.schema.registry.url': {
      type: 'string',
      doc: "The schema registry for Avro. Default: the worker's own registry.",
    },
    'extension.attributes.enable': {
      type: 'boolean',
      default: true,
      doc: 'Whether the event includes the `iodebezium…` attributes.',
    },
  },
  unsupported: Object.fromEntries(
    ['metadata.source', 'opentelemetry.*', 'schema.*', 'avro.*', 'json.*'].map((key) => [
      key,
      'Ottla has no equivalent of this Debezium setting.',
    ]),
  ),
  validate: (config) =>
    config['serializer.type'] === 'avro' && config['data.serializer.type'] === 'json'
      ? [{ setting: 'data.serializer.type', message: 'data.serializer.type must be avro if serializer.type is.' }]
      : [],
  create: async (config, context) => {
    const [isAvro, hasAvroData] = [config['serializer.type'] === 'avro', config['data.serializer.type'] === 'avro'];
    const url = config['avro.schema.registry.url'];
    const plugin = hasAvroData
      ? (registryConverters.find(({ name }) => name === 'avro') as ConverterPlugin)
      : jsonConverter;
    const settings = hasAvroData
      ? { 'schema.registry.url': url ?? '' }
      : { 'schemas.enable': String(config['json.schemas.enable']) };
    const inner = await plugin.create(configOf(plugin, settings), context);
    // Each event has this URL, so it must not have the login.
    const registry = hasAvroData
      ? (url || context.registry?.url)?.replace(/\/\/[^/]*@/g, '//').replace(/\/+$/, '')
      : undefined;
    return new CloudEvents(inner, { isAvro, registry, hasExtensions: config['extension.attributes.enable'] });
  },
});

interface Options {
  readonly isAvro: boolean;
  /** Set if `data` is Avro. */
  readonly registry: string | undefined;
  readonly hasExtensions: boolean;
}

/** The schemas and the writer that are derived once from each schema of change events. */
interface Shape {
  readonly data: Schema;
  /** The whole event, with `data` as bytes. */
  readonly event: Schema;
  readonly sourceFields: readonly Field[];
  readonly writeAttributes: (attributes: Struct) => string;
}

class CloudEvents implements Converter {
  readonly #inner: Converter;
  readonly #options: Options;
  readonly #shapes = bySchema((_: Schema): { shape?: Shape } => ({}));

  constructor(inner: Converter, options: Options) {
    this.#inner = inner;
    this.#options = options;
  }

  encode(topic: string, schema: Schema | undefined, value: unknown): ReturnType<Converter['encode']> {
    if (value === null || value === undefined) return null;
    const source = isStruct(value) && typeof value['op'] === 'string' ? value['source'] : undefined;
    if (
      schema === undefined ||
      !isStruct(value) ||
      !isStruct(source) ||
      !Object.hasOwn(connectors, String(source['connector']))
    )
      throw new DataError(
        'the converter cloudevents takes only change events with their schema; remove the transforms that change them',
      );
    const known = this.#shapes(schema);
    known.shape ??= this.#shapeOf(schema, source);
    const { data, event, sourceFields, writeAttributes } = known.shape;
    const { isAvro, registry } = this.#options;
    const wrap = (encoded: Uint8Array | string | null): ReturnType<Converter['encode']> => {
      const bytes = typeof encoded === 'string' ? Buffer.from(encoded) : bufferOf(encoded ?? new Uint8Array());
      const attributes = this.#attributesOf(value, source, sourceFields, bytes);
      if (isAvro) return this.#inner.encode(topic, event, { ...attributes, data: bytes });
      return `${writeAttributes(attributes).slice(0, -1)},"data":${registry === undefined ? bytes.toString() : writeData(bytes)}}`;
    };
    const row = Object.fromEntries(fieldsOf(data).map(({ name }) => [name, getField(value, name)]));
    const encoded = this.#inner.encode(isAvro ? `${topic}-data` : topic, data, row);
    return encoded instanceof Promise ? encoded.then(wrap) : wrap(encoded);
  }

  async decode(topic: string, bytes: Uint8Array | null): Promise<SchemaAndValue> {
    if (bytes === null) return { value: null };
    const { isAvro, registry } = this.#options;
    const event = isAvro ? (await this.#inner.decode(topic, bytes, [])).value : parseData(textOf(bufferOf(bytes)));
    if (!isStruct(event) || !('specversion' in event)) mismatch(event, 'a CloudEvent');
    const { data } = event;
    const isBase64 = registry !== undefined && typeof data === 'string';
    const own = isBytes(data) ? data : isBase64 ? Buffer.from(data, 'base64') : Buffer.from(writeData(data));
    return { value: { ...event, data: (await this.#inner.decode(topic, own, [])).value } };
  }

  #shapeOf(envelope: Schema, source: Struct): Shape {
    const { registry, hasExtensions } = this.#options;
    const connector = String(source['connector']);
    const text = (name: string): Field => ({ name, schema: { type: 'string' } });
    const sourceFields = fieldsOf(fieldOf(envelope, 'source').schema);
    // An attribute cannot be an integer of 64 bits.
    const extensions = sourceFields.map(
      ({ name, schema: { type, optional } }): Field => ({
        name: extensionOf(name),
        schema: { type: type === 'boolean' ? type : /^int(8|16|32)$/.test(type) ? 'int32' : 'string', optional },
      }),
    );
    const ofTransaction = transactionFields.map(
      (name): Field => ({ name: extensionOf(`tx${name}`), schema: { type: 'string', optional: true } }),
    );
    const fields = [
      ...['id', 'source', 'specversion', 'type', 'time', 'datacontenttype'].map(text),
      ...(registry === undefined ? [] : [text('dataschema')]),
      ...(hasExtensions ? [text(extensionOf('op')), ...extensions, ...ofTransaction] : []),
    ];
    const name = `${String(source['name'])}.${String(source['db'])}.CloudEvents.Envelope`;
    return {
      data: {
        type: 'struct',
        name: `io.debezium.connector.${connector}.Data`,
        fields: connectors[connector]?.data?.map((one) => fieldOf(envelope, one)) ?? fieldsOf(envelope),
      },
      event: { type: 'struct', name, fields: [...fields, { name: 'data', schema: { type: 'bytes' } }] },
      sourceFields,
      writeAttributes: writerOf({ type: 'struct', fields }, { isNumeric: false, replacesNull: false }),
    };
  }

  #attributesOf(event: Struct, source: Struct, sourceFields: readonly Field[], data: Buffer): Struct {
    const { registry } = this.#options;
    const connector = String(source['connector']);
    const id = (connectors[connector]?.id ?? []).map((name) => `${name.replace('_ms', '')}:${String(source[name])}`);
    // Consumers drop events with a known id, and the rows of a snapshot or a transaction share their position.
    if (connector !== 'mongodb' || event['op'] === 'r') {
      const location = ['db', 'schema', 'table', 'collection', 'row'].map((name) => getField(source, name));
      id.push(`data:${digestOf(writeData([event['op'], ...location]), data)}`);
    }
    const extensions = sourceFields.map(({ name, schema }): [string, unknown] => {
      const value = getField(source, name);
      return [extensionOf(name), schema.type === 'int64' && value !== null ? `${value as bigint}` : value];
    });
    return {
      id: id.join(';'),
      source: `/debezium/${connector}/${String(source['name'])}`,
      specversion: '1.0',
      type: `io.debezium.connector.${connector}.DataChangeEvent`,
      time: new Date(Number(source['ts_ms'])).toISOString(),
      datacontenttype: registry === undefined ? 'application/json' : 'application/avro',
      dataschema: registry && `${registry}/schemas/ids/${data.readInt32BE(1)}`,
      [extensionOf('op')]: event['op'],
      ...Object.fromEntries(extensions),
    };
  }
}

function extensionOf(name: string): string {
  return `iodebezium${name.replace(/[^A-Za-z\d]/g, '')}`;
}
