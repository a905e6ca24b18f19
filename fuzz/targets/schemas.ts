/** Schemas as clients send them to the registry. */
import { readFileSync } from 'node:fs';
import { create, toBinary } from '@bufbuild/protobuf';
import {
  FileDescriptorProtoSchema,
  file_google_protobuf_struct,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt';
import {
  checkCompatibility,
  diffSchemas,
  type ParsedSchema,
  parseSchema,
  SchemaError,
  type SchemaType,
  typeScriptOf,
} from '@ottla/schema-formats';
import type { SeededRandomness } from '@ottla/testing';
import { refusalOf, requireProperty, type Target } from '../core/target.ts';
import { avroPair } from '../generate/avro-schemas.ts';
import { variantOf } from '../generate/mutate.ts';

const sample = (name: string): string =>
  readFileSync(new URL(`../../packages/formats/schema-formats/test/protos/${name}.proto`, import.meta.url), 'utf8');
const protos = ['common', 'order', 'legacy', 'edition'].map(sample);
const imports = [{ name: 'common.proto', text: sample('common') }];

const descriptors = [
  file_google_protobuf_struct.proto,
  create(FileDescriptorProtoSchema, {
    dependency: ['common.proto'],
    messageType: [
      {
        name: 'A',
        field: [
          { name: 'g', number: 1, type: Type.GROUP, typeName: '.A.G', oneofIndex: 0 },
          { name: 'b', number: 2, type: Type.BYTES, defaultValue: '\\001', options: { deprecated: true } },
        ],
        nestedType: [{ name: 'G' }],
        oneofDecl: [{ name: 'o' }],
        extensionRange: [{ start: 9, end: 20 }],
        reservedName: ['x'],
      },
    ],
    extension: [{ name: 'e', number: 9, type: Type.INT32, extendee: '.A' }],
  }),
].map((file) => toBinary(FileDescriptorProtoSchema, file));

function jsonSchemaOf(chance: SeededRandomness, depth: number): unknown {
  if (depth > 3 || chance.chance(0.1)) return chance.pick([true, false, {}, { type: 'string' }, { $ref: '#' }]);
  const inner = (): unknown => jsonSchemaOf(chance, depth + 1);
  const keywords: (() => object)[] = [
    () => ({ type: chance.pick(['object', 'array', 'integer', 'string', ['null', 'number']]) }),
    () => ({ properties: { a: inner(), 'b/c': inner() }, required: ['a'] }),
    () => ({ [chance.pick(['allOf', 'anyOf', 'oneOf', 'prefixItems', 'items'])]: [inner(), inner()] }),
    () => ({ [chance.pick(['not', 'if', 'items', 'additionalProperties', 'unevaluatedItems', 'contains'])]: inner() }),
    () => ({ [chance.pick(['minimum', 'maxLength', 'multipleOf', 'minItems'])]: chance.pick([1, 3, 1e30]) }),
    () => ({ patternProperties: { [chance.pick(['^a+', '(?=b)', '(?i)c'])]: inner() } }),
    () => ({ enum: [1.5, 'a', null, { b: [] }], dependencies: { a: ['b'], b: inner() } }),
    () => ({ $ref: chance.pick(['#', '#/$defs/d', '#n']), $defs: { d: inner(), e: { $anchor: 'n' } } }),
    () => ({ $schema: 'https://json-schema.org/draft/2020-12/schema', $id: chance.pick(['a.json', 'urn:b']) }),
  ];
  return Object.assign({}, ...Array.from({ length: chance.between(1, 3) }, () => chance.pick(keywords)())) as unknown;
}

/** Changed bytes seldom get past the syntax, so half of the inputs have a word replaced by another instead. */
function changed(text: string, chance: SeededRandomness): Uint8Array {
  if (chance.chance(0.5)) return variantOf(Buffer.from(text), chance);
  const pieces = text.split(/(\w+)/);
  const anyWord = (): number => 2 * chance.below(Math.max(1, pieces.length >> 1)) + 1;
  for (let left = chance.between(1, 2); left > 0; left--) pieces[anyWord()] = pieces[anyWord()] ?? '';
  return Buffer.from(pieces.join(''));
}

function target(
  name: string,
  type: SchemaType,
  generate: Target['generate'],
  encoding: BufferEncoding = 'utf8',
): Target {
  const parse = (text: string, strict = false): Promise<ParsedSchema> =>
    parseSchema({ type, text, strict, references: type === 'PROTOBUF' ? imports : [] });
  return {
    name,
    about: `${name.replace('-', ' ')}: the stored and the normalized form parse again, and are compatible with the input`,
    inputMsMax: 1_000,
    cost: type === 'PROTOBUF' ? 'expensive' : 'cheap',
    generate,
    async check(input) {
      let schema: ParsedSchema;
      let normalized: string;
      try {
        schema = await parse(Buffer.from(input).toString(encoding), input.length % 2 === 0);
        normalized = schema.normalized();
      } catch (thrown) {
        return refusalOf(thrown, SchemaError);
      }
      const [stored, normal] = [await parse(schema.text), await parse(normalized)];
      requireProperty(stored.text === schema.text, () => 'the stored form changes when it is parsed');
      requireProperty(stored.normalized() === normalized, () => 'the stored form is normalized differently');
      requireProperty(
        normal.text === normalized && normal.normalized() === normalized,
        () => 'the normalized form changes',
      );
      requireProperty(diffSchemas(schema, stored).length === 0, () => 'the stored form has another structure');
      await parse(schema.formatted(type === 'AVRO' ? 'resolved' : 'serialized'));
      await typeScriptOf(schema, 'Value');
      // An Avro field whose alias is the name of another field cannot even read itself.
      const problem = checkCompatibility(normal, [schema], 'FULL').find(({ rule }) => rule !== 'AMBIGUOUS_ALIAS');
      requireProperty(problem === undefined, () => `incompatible with itself: ${problem?.message ?? ''}`);
      return 'schema';
    },
  };
}

export const schemaTargets: readonly Target[] = [
  target('avro-schemas', 'AVRO', (chance) => changed(avroPair(chance)[0], chance)),
  target('json-schemas', 'JSON', (chance) => changed(JSON.stringify(jsonSchemaOf(chance, 0)), chance)),
  target('protobuf-schemas', 'PROTOBUF', (chance) => changed(chance.pick(protos), chance)),
  target('protobuf-descriptors', 'PROTOBUF', (chance) => variantOf(chance.pick(descriptors), chance), 'base64'),
];
