/** Whether a Protobuf reader can read a writer's data, by the rules of Confluent's registry. Fields match by number. */
import type { DescField, DescFile, DescMessage, DescOneof } from '@bufbuild/protobuf';
import { Edition, FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt';
import { Budget, PairMap } from '../budget.ts';
import { type Incompatibility, type Reading, rolesOf } from '../schema.ts';
import { scalarName } from './scalar-types.ts';
import { localNameOf } from './types.ts';

/** The scalars of one row have the same encoding. */
const encodings = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['float'],
  ['double'],
];
const anotherNumber = 'Keep the type, or use a new field number.';

export function protobufProblems(reader: DescFile, writer: DescFile, reading: Reading): Incompatibility[] {
  return new Comparison(reading).run(reader, writer);
}

/** The label as it is written. */
export function labelOf(field: DescField): string | undefined {
  if (field.fieldKind === 'list') return 'repeated';
  if (field.presence === FeatureSet_FieldPresence.LEGACY_REQUIRED) return 'required';
  const isProto2 = field.parent.file.edition === Edition.EDITION_PROTO2;
  const isOptional = field.proto.proto3Optional || (isProto2 && field.oneof === undefined && field.fieldKind !== 'map');
  return isOptional ? 'optional' : undefined;
}

/** The type as it is written, with full names. */
export function typeOf(field: DescField): string {
  const value = (field.message ?? field.enum)?.typeName ?? scalarName(field.scalar ?? 0);
  return field.fieldKind === 'map' ? `map<${scalarName(field.mapKey)}, ${value}>` : value;
}

class Comparison {
  readonly #budget = new Budget();
  readonly #problems: Incompatibility[] = [];
  readonly #seen = new PairMap<DescMessage, true>();
  /** A queue instead of recursion, because a chain of messages can be long. */
  readonly #pairs: [reader: DescMessage, writer: DescMessage][] = [];
  readonly #readerLabel: string;
  readonly #writerLabel: string;
  readonly #readerIsNew: boolean;

  constructor(reading: Reading) {
    [this.#readerLabel, this.#writerLabel] = rolesOf(reading);
    this.#readerIsNew = reading.reader === 'new';
  }

  run(reader: DescFile, writer: DescFile): Incompatibility[] {
    if (reader.proto.package !== writer.proto.package) {
      const reason = `The package is '${reader.proto.package}' in ${this.#readerLabel} and '${writer.proto.package}' in ${this.#writerLabel}.`;
      this.#report('PACKAGE_CHANGED', 'package', reason, 'Keep the package, or use another subject.');
    }
    this.#messages(reader.messages, writer.messages);
    for (const [read, written] of this.#pairs) {
      this.#budget.spend(1 + read.fields.length + written.fields.length);
      this.#fields(read, written);
      this.#messages(read.nestedMessages, written.nestedMessages);
    }
    return this.#problems;
  }

  #report(rule: string, path: string, reason: string, remedy: string): void {
    this.#problems.push({ rule, path, reason, remedy });
  }

  #enqueue(reader: DescMessage, writer: DescMessage): void {
    if (this.#seen.get(reader, writer) === true) return;
    this.#seen.set(reader, writer, true);
    this.#pairs.push([reader, writer]);
  }

  #messages(read: readonly DescMessage[], written: readonly DescMessage[]): void {
    const byName = new Map(read.map((message) => [message.name, message]));
    for (const message of written) {
      const match = byName.get(message.name);
      const reason = `The message is in ${this.#writerLabel} and missing from ${this.#readerLabel}.`;
      const remedy = this.#readerIsNew
        ? 'Keep the message.'
        : 'Import it from another schema, or use the level BACKWARD.';
      if (match === undefined) this.#report('MESSAGE_REMOVED', message.typeName, reason, remedy);
      else this.#enqueue(match, message);
    }
  }

  #fields(reader: DescMessage, writer: DescMessage): void {
    const [read, written] = [byNumber(reader), byNumber(writer)];
    for (const oneof of reader.oneofs) this.#oneof(oneof, written);
    const names = new Set(reader.oneofs.map(({ name }) => name));
    // A oneof may disappear as a whole.
    const kept = new Set(
      writer.oneofs.filter(({ name, fields }) => names.has(name) || fields.some(({ number }) => read.has(number))),
    );
    for (const field of writer.fields.filter(({ number }) => !read.has(number))) {
      const missing = `is in ${this.#writerLabel} and missing from ${this.#readerLabel}.`;
      if (field.oneof !== undefined && kept.has(field.oneof)) {
        const remedy = this.#readerIsNew
          ? 'Keep the field, and mark it as deprecated.'
          : 'Add the field outside of the oneof.';
        this.#report(
          'ONEOF_FIELD_REMOVED',
          pathOf(field),
          `Field ${field.number} of the oneof ${field.oneof.name} ${missing}`,
          remedy,
        );
      } else if (labelOf(field) === 'required')
        this.#report(
          'REQUIRED_FIELD_REMOVED',
          pathOf(field),
          `The required field ${field.number} ${missing}`,
          this.#requiredRemedy(!this.#readerIsNew),
        );
    }
    for (const field of reader.fields) {
      const match = written.get(field.number);
      if (match !== undefined) this.#field(field, match);
      else if (labelOf(field) === 'required') {
        const reason = `The required field ${field.number} is in ${this.#readerLabel} and missing from ${this.#writerLabel}.`;
        this.#report('REQUIRED_FIELD_ADDED', pathOf(field), reason, this.#requiredRemedy(this.#readerIsNew));
      }
    }
  }

  #requiredRemedy(isNew: boolean): string {
    return isNew ? 'Make the field optional.' : 'Keep the field.';
  }

  /** The reader would lose one of two fields that a writer can set together. */
  #oneof(oneof: DescOneof, written: ReadonlyMap<number, DescField>): void {
    const fields = oneof.fields.flatMap(({ number }) => written.get(number) ?? []);
    if (new Set(fields.map((field) => field.oneof ?? field)).size < 2) return;
    const isMultiple = fields.filter((field) => field.oneof === undefined).length > 1;
    this.#report(
      isMultiple ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF',
      `${oneof.parent.typeName}.${oneof.name}`,
      `The oneof in ${this.#readerLabel} has fields that ${this.#writerLabel} can set together: ${fields.map(({ name }) => name).join(', ')}.`,
      'Leave existing fields where they are, and use new field numbers.',
    );
  }

  #field(reader: DescField, writer: DescField): void {
    const path = pathOf(this.#readerIsNew ? reader : writer);
    const changed = (rule: string, read = typeOf(reader), written = typeOf(writer), remedy = anotherNumber): void =>
      this.#report(
        rule,
        path,
        `Field ${reader.number} is ${read} in ${this.#readerLabel} and ${written} in ${this.#writerLabel}.`,
        remedy,
      );
    if (
      (reader.fieldKind === 'map') !== (writer.fieldKind === 'map') ||
      (reader.message === undefined) !== (writer.message === undefined)
    )
      changed('FIELD_KIND_CHANGED');
    else if (keyEncodingOf(reader) !== keyEncodingOf(writer) || encodingOf(reader) !== encodingOf(writer))
      changed('FIELD_SCALAR_KIND_CHANGED');
    else if (reader.message !== undefined && writer.message !== undefined) {
      if (localNameOf(reader.message) === localNameOf(writer.message)) this.#enqueue(reader.message, writer.message);
      else changed('FIELD_NAMED_TYPE_CHANGED');
    } else {
      const [read, written] = [labelOf(reader), labelOf(writer)];
      if (
        read !== undefined &&
        written !== undefined &&
        read !== written &&
        encodingOf(reader)?.includes('string') !== true
      )
        changed('FIELD_NUMERIC_LABEL_CHANGED', read, written, 'Keep the label, or use a new field number.');
    }
  }
}

const byNumber = ({ fields }: DescMessage): Map<number, DescField> =>
  new Map(fields.map((field) => [field.number, field]));
const pathOf = (field: DescField): string => `${field.parent.typeName}.${field.name}`;
const rowOf = (name: string): string[] | undefined => encodings.find((row) => row.includes(name));
const encodingOf = (field: DescField): string[] | undefined =>
  rowOf(field.enum === undefined ? scalarName(field.scalar ?? 0) : 'enum');
const keyEncodingOf = (field: DescField): string[] | undefined =>
  field.fieldKind === 'map' ? rowOf(scalarName(field.mapKey)) : undefined;
