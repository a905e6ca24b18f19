/** The fields of a message, prepared for the encoder and the decoder. */
import type { DescField, DescMessage } from '@bufbuild/protobuf';
import { enumItem, type Item, scalarItem } from './scalars.ts';

/** The numbers of `FeatureSet.FieldPresence`. */
const implicitPresence = 2;
const legacyRequired = 3;

export interface FieldLayout {
  /** The property: the JSON name of the field. */
  readonly name: string;
  readonly number: number;
  readonly shape: 'single' | 'list' | 'map';
  /** Exactly one of `item` and `message` is set. */
  readonly item: Item | undefined;
  readonly message: DescMessage | undefined;
  /** The key of a map. */
  readonly key: Item | undefined;
  readonly isPacked: boolean;
  readonly isGroup: boolean;
  /** The zero value is not written, and a missing field reads as it. */
  readonly isImplicit: boolean;
  /** Whether the name is also one of `Object.prototype`, such as `constructor`. Only an own property then counts. */
  readonly isInherited: boolean;
  /** The names of all members of its oneof. */
  readonly oneof: readonly string[] | undefined;
}

export interface MessageLayout {
  /** Ordered by number. */
  readonly fields: readonly FieldLayout[];
  readonly byName: ReadonlyMap<string, FieldLayout>;
  readonly byNumber: ReadonlyMap<number, FieldLayout>;
  readonly collections: readonly FieldLayout[];
  readonly required: readonly string[];
  /** The properties that each decoded message has. */
  readonly template: Readonly<Record<string, unknown>>;
}

const layoutCache = new WeakMap<DescMessage, MessageLayout>();

export function layoutOf(message: DescMessage): MessageLayout {
  const known = layoutCache.get(message);
  if (known !== undefined) return known;
  const oneofs = new Map(message.oneofs.map((oneof) => [oneof, oneof.fields.map(({ jsonName }) => jsonName)]));
  const fields = message.fields.map((field) => fieldLayout(field, field.oneof && oneofs.get(field.oneof)));
  const present = fields.filter(({ isImplicit, shape }) => isImplicit || shape !== 'single');
  const layout = {
    fields: fields.toSorted((a, b) => a.number - b.number),
    byName: new Map(fields.map((field) => [field.name, field])),
    byNumber: new Map(fields.map((field) => [field.number, field])),
    collections: fields.filter(({ shape }) => shape !== 'single'),
    required: message.fields.filter((field) => presenceOf(field) === legacyRequired).map(({ jsonName }) => jsonName),
    template: Object.fromEntries(present.map(({ name, item }) => [name, item?.zero])),
  };
  layoutCache.set(message, layout);
  return layout;
}

const presenceOf = (field: DescField): number => field.presence;

function fieldLayout(field: DescField, oneof: readonly string[] | undefined): FieldLayout {
  const { jsonName: name, number, message, utf8Validation, fieldKind } = field;
  const shape = fieldKind === 'list' || fieldKind === 'map' ? fieldKind : 'single';
  return {
    name,
    number,
    shape,
    message,
    oneof,
    item: field.enum ? enumItem(field.enum) : field.scalar ? scalarItem(field.scalar, utf8Validation) : undefined,
    key: field.fieldKind === 'map' ? scalarItem(field.mapKey, utf8Validation) : undefined,
    isPacked: field.fieldKind === 'list' && field.packed,
    isGroup: 'delimitedEncoding' in field && field.delimitedEncoding,
    isImplicit: shape === 'single' && presenceOf(field) === implicitPresence,
    isInherited: name in Object.prototype,
  };
}
