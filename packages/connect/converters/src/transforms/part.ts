/** What the transforms of a key or a value share. All of them let null pass unchanged, so tombstones survive. */
import { printable } from '@ottla/base';
import {
  type ConfigOf,
  type ConnectRecord,
  DataError,
  defineTransform,
  type Field,
  type PluginBase,
  type PluginContext,
  type RawConfig,
  type Schema,
  type SchemaAndValue,
  type Settings,
  type Struct,
  type StructSchema,
  type TransformPlugin,
} from '@ottla/connect';
import { isStruct, mismatch } from '../data.ts';

export const kafkaPackage = 'org.apache.kafka.connect.transforms';
export const commonPackage = 'com.github.jcustenborder.kafka.connect.transform.common';

/** Fixes Kafka's setting to false, because in Ottla a field's default never replaces a null. */
export const keepsNulls: Readonly<Record<string, readonly string[]>> = { 'replace.null.with.default': ['false'] };

/** The new key or value. `value` is not null. */
export type Change = (
  schema: Schema | undefined,
  value: unknown,
  record: ConnectRecord,
) => SchemaAndValue & Pick<ConnectRecord, 'headers'>;

interface PartTransform<Declared extends Settings> extends Omit<PluginBase<Declared>, 'classNames' | 'presets'> {
  /** Kafka's class, without `$Key` and `$Value`. */
  readonly className: string;
  /** Defaults that apply with Kafka's class. */
  readonly preset?: RawConfig;
  create(config: ConfigOf<Declared>, context: PluginContext): Change;
}

export function definePartTransform<const Declared extends Settings>(plugin: PartTransform<Declared>): TransformPlugin {
  const { className, preset = {}, ...base } = plugin as PartTransform<Settings>;
  const [ofKey, ofValue] = [`${kafkaPackage}.${className}$Key`, `${kafkaPackage}.${className}$Value`];
  return defineTransform<Settings>({
    ...base,
    classNames: [ofKey, ofValue],
    presets: { [ofKey]: { ...preset, part: 'key' }, ...(plugin.preset && { [ofValue]: preset }) },
    settings: {
      ...base.settings,
      part: { type: 'enum', allowed: ['key', 'value'], default: 'value', doc: 'The part of the record to change.' },
    },
    fixed: keepsNulls,
    create: (config, context) => {
      const change = base.create(config, context);
      const isKey = config['part'] === 'key';
      return (record) => {
        const old = (isKey ? record.key : record.value) ?? null;
        if (old === null) return record;
        const {
          schema,
          value,
          headers = record.headers,
        } = change(isKey ? record.keySchema : record.valueSchema, old, record);
        return isKey
          ? { ...record, keySchema: schema, key: value, headers }
          : { ...record, valueSchema: schema, value, headers };
      };
    },
  });
}

export const structOf = (value: unknown): Struct => (isStruct(value) ? value : mismatch(value, 'data with fields'));

/** For transforms that hide fields, and reach only the top level. Throws if the value has one of them further down. */
export function rejectNested(struct: Struct, names: readonly string[]): void {
  for (const name of names) {
    if (Object.hasOwn(struct, name)) continue;
    // The rows of MongoDB's events are JSON text.
    const hasField = (row: unknown, field: string): boolean =>
      typeof row === 'string' ? row.includes(`"${field}"`) : isStruct(row) && Object.hasOwn(row, field);
    if (typeof struct['op'] === 'string' && (hasField(struct['before'], name) || hasField(struct['after'], name)))
      throw new DataError(
        `${printable(name)} is inside a change event; add the transform unwrap or unwrap-document before this one`,
      );
    const dot = name.indexOf('.');
    if (dot > 0 && isStruct(struct[name.slice(0, dot)]))
      throw new DataError(`${printable(name)} is a nested field; add the transform flatten before this one`);
  }
}

export function fieldsOf(schema: Schema): readonly Field[] {
  if (schema.type === 'struct') return schema.fields;
  throw new DataError(`expected a struct, found the type ${schema.type}`);
}

export function fieldOf(schema: Schema, name: string): Field {
  const fields = fieldsOf(schema);
  const field = fields.find((one) => one.name === name);
  if (field !== undefined) return field;
  const known = fields.map((one) => one.name).join(', ');
  throw new DataError(`the record has no field ${printable(name)}; its fields are ${printable(known)}`);
}

/** A required struct with the name and the parameters of the schema. */
export function withFields({ name, version, doc, parameters }: Schema, fields: readonly Field[]): StructSchema {
  const names = new Set<string>();
  for (const field of fields) {
    if (names.has(field.name)) throw new DataError(`the record would have the field ${printable(field.name)} twice`);
    names.add(field.name);
  }
  return { type: 'struct', fields, name, version, doc, parameters };
}

/** Splits the items `a:b` of a setting. */
export const pairsOf = (items: readonly string[]): string[][] =>
  items.map((item) => item.split(':').map((word) => word.trim()));
