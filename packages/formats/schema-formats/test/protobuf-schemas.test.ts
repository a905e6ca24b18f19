import { expect, test } from 'vitest';
import { checkCompatibility, diffSchemas } from '../src/index.ts';
import { brokenRules, parsed, refusal } from './schemas.ts';

const file = (body: string): string => `syntax = "proto3";\n${body}`;
const three = (fields: string): string => file(`message M { ${fields} } message N {} message O {} enum E { Z = 0; }`);
const two = (fields: string): string => `message M { ${fields} }`;

test("R7 the stored form has Confluent's layout, and the normalized form has sorted fields and full names", async () => {
  const text = file(
    'package p; /* a */ message M { enum E { Z = 0; } oneof o { E e = 3; } M m = 2; map<string,M> n = 1; }',
  );

  const schema = await parsed('PROTOBUF', text);

  const layout = (fields: string, member: string): string =>
    `syntax = "proto3";\npackage p;\n\nmessage M {\n${fields}\n  oneof o {\n    ${member} e = 3;\n  }\n\n  enum E {\n    Z = 0;\n  }\n}\n`;
  expect(schema.name).toBe('p.M');
  expect(schema.text).toBe(layout('  M m = 2;\n  map<string, M> n = 1;\n', 'E'));
  expect(schema.normalized()).toBe(layout('  map<string, .p.M> n = 1;\n  .p.M m = 2;\n', '.p.M.E'));
});

test("R6 Confluent's and Google's files need no reference, and their options survive a descriptor", async () => {
  const google =
    'calendar_period color date datetime dayofweek decimal expr fraction interval latlng money month phone_number postal_address quaternion timeofday';
  const paths = [
    'confluent/meta',
    'confluent/type/decimal',
    'confluent/type/variant',
    'google/protobuf/api',
    ...google.split(' ').map((name) => `google/type/${name}`),
  ];
  const field = 'confluent.type.Decimal d = 1 [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }];';
  const schema = await parsed(
    'PROTOBUF',
    file(`${paths.map((path) => `import "${path}.proto";`).join('')} message M { ${field} google.type.Money m = 2; }`),
  );

  const again = await parsed('PROTOBUF', schema.formatted('serialized'));

  expect(again.text).toContain('key: "scale"');
  expect(again.normalized()).toBe(schema.normalized());
});

test('an option with an unknown name stays in both forms', async () => {
  const schema = await parsed('PROTOBUF', three('int32 a = 1 [(other.tag) = "x"];'));

  expect([schema.text, schema.normalized()]).toEqual(Array(2).fill(expect.stringContaining('[(other.tag) = "x"]')));
});

test.each([
  [file('message M {\n  int32 a = 1\n}'), "line 4, column 1: expected ';', found '}'"],
  [file('message M { Mony a = 1; }'), "line 2, column 13: 'Mony' is not a known message or enum"],
  ['message M { int32 a = 1; }', 'begin the file with syntax = "proto3";'],
  [three('int32 a = 1; int32 b = 1;'), "'a' and 'b' both have the number 1"],
  [three('int32 a = 1; int32 a = 2;'), "'a' and 'a' both have the JSON name"],
  [three('int32 a = 0;'), 'the number must be from 1 to 536870911'],
  [three('reserved 1 to 3; int32 a = 2;'), "the number 2 of 'a' is reserved"],
  [three('required int32 a = 1;'), 'only proto2 has required fields'],
  [three('map<float, N> a = 1;'), 'the key of a map must be'],
  [three('int32 a = 1 [deprecated = 7];'), 'the option deprecated is invalid'],
  [two('optional uint32 a = 1 [default = -1];'), "the default of 'a' is not of the type uint32"],
  [file('enum E { A = 1; }'), 'must be 0 in proto3'],
  [file('message M {} enum M { A = 0; }'), "'M' is already defined"],
  [file('import "other.proto";'), "the import 'other.proto' is unknown"],
  [file('import "a.proto"; message M { B b = 1; }'), 'add import "b.proto";'],
  [
    file('import "loop.proto";'),
    "reference 'loop.proto', line 1, column 1: the imports of 'loop.proto' lead back to it",
  ],
  ['garbage', 'neither a .proto file nor a descriptor in base64'],
  [file(''), 'declares nothing'],
])('an invalid schema is refused with its position: %j', async (text, message) => {
  const references = {
    'a.proto': 'import "b.proto";',
    'b.proto': 'message B {}',
    'loop.proto': 'import "loop.proto";',
  };

  expect(await refusal('PROTOBUF', text, references)).toContain(message);
});

/** Two schemas, the rules that the change to the second breaks, and those that the opposite change breaks. */
const changes: [string, string, string, string, string?][] = [
  ['the package', 'package a; message M {}', 'package b; message M {}', 'PACKAGE_CHANGED'],
  ['a message', 'message M {}', 'message M {} message N {}', '', 'MESSAGE_REMOVED'],
  ['a nested message', three(''), three('message I {}'), '', 'MESSAGE_REMOVED'],
  ['the order of messages', 'message M {} message N {}', 'message N {} message M {}', ''],
  ['an enum', three(''), three('enum F { A = 0; }'), ''],
  ['the values of an enum', three('enum F { A = 0; }'), three('enum F { B = 0; C = 1; }'), ''],
  ['a field', three(''), three('int32 a = 1; map<string, N> b = 2;'), ''],
  ['a required field', two(''), two('required int32 a = 1;'), 'REQUIRED_FIELD_ADDED', 'REQUIRED_FIELD_REMOVED'],
  ['the name of a field', three('int32 a = 1;'), three('int32 b = 1;'), ''],
  ['varints', three('int32 a = 1; uint32 b = 2; E c = 3;'), three('uint64 a = 1; bool b = 2; int64 c = 3;'), ''],
  [
    'equal encodings',
    three('sint32 a = 1; string b = 2; fixed32 c = 3; fixed64 d = 4;'),
    three('sint64 a = 1; bytes b = 2; sfixed32 c = 3; sfixed64 d = 4;'),
    '',
  ],
  ['the encoding of an integer', three('int32 a = 1;'), three('sint32 a = 1;'), 'FIELD_SCALAR_KIND_CHANGED'],
  ['float and double', three('float a = 1;'), three('double a = 1;'), 'FIELD_SCALAR_KIND_CHANGED'],
  ['bytes and message', three('bytes a = 1;'), three('N a = 1;'), 'FIELD_KIND_CHANGED'],
  ['list and map', three('repeated N a = 1;'), three('map<string, N> a = 1;'), 'FIELD_KIND_CHANGED'],
  ['the key of a map', three('map<int32, N> a = 1;'), three('map<string, N> a = 1;'), 'FIELD_SCALAR_KIND_CHANGED'],
  ['the value of a map', three('map<int32, N> a = 1;'), three('map<int64, O> a = 1;'), 'FIELD_NAMED_TYPE_CHANGED'],
  ['a message type', three('N a = 1;'), three('O a = 1;'), 'FIELD_NAMED_TYPE_CHANGED'],
  ['the label of a number', two('optional int32 a = 1;'), two('repeated int32 a = 1;'), 'FIELD_NUMERIC_LABEL_CHANGED'],
  [
    'the label of a string and a message',
    two('optional string a = 1; optional M b = 2;'),
    two('repeated string a = 1; repeated M b = 2;'),
    '',
  ],
  ['optional in proto3', three('int32 a = 1;'), three('optional int32 a = 1;'), ''],
  ['a oneof', three(''), three('oneof o { int32 a = 1; }'), ''],
  ['the name of a oneof', three('oneof o { N a = 1; N b = 2; }'), three('oneof p { N a = 1; N b = 2; }'), ''],
  [
    'a field of a oneof',
    three('oneof o { N a = 1; }'),
    three('oneof o { N a = 1; N b = 2; }'),
    '',
    'ONEOF_FIELD_REMOVED',
  ],
  ['one field moves to a new oneof', three('N a = 1;'), three('oneof o { N a = 1; }'), ''],
  [
    'two fields move to a oneof',
    three('N a = 1; N b = 2;'),
    three('oneof o { N a = 1; N b = 2; }'),
    'MULTIPLE_FIELDS_MOVED_TO_ONEOF',
    '',
  ],
  [
    'a field joins a oneof',
    three('oneof o { N a = 1; } N b = 2;'),
    three('oneof o { N a = 1; N b = 2; }'),
    'FIELD_MOVED_TO_EXISTING_ONEOF',
    '',
  ],
];

test.each(changes.map(([change, first, second, forth, back = forth]) => [change, first, second, forth, back]))(
  'the verdicts in both directions: %s',
  async (_change, first, second, forth, back) => {
    expect(await brokenRules('PROTOBUF', first, second)).toBe(forth);
    expect(await brokenRules('PROTOBUF', second, first)).toBe(back);
  },
);

test('a change in an imported message is found and named', async () => {
  const text = file('import "b.proto"; message M { b.B b = 1; }');
  const withType = (type: string): ReturnType<typeof parsed> =>
    parsed('PROTOBUF', text, { 'b.proto': file(`package b; message B { ${type} id = 1; B next = 2; }`) });

  const problems = checkCompatibility(await withType('string'), [await withType('int32')], 'BACKWARD');

  expect(problems.map(({ message }) => message)).toEqual([
    'b.B.id: Field 1 is string in the new schema and int32 in the old schema. Keep the type, or use a new field number. (FIELD_SCALAR_KIND_CHANGED)',
  ]);
});

test('a diff lists added, removed and changed fields', async () => {
  const [old, next] = [three('int32 a = 1; N b = 2;'), three('repeated N b = 2; map<string, E> c = 3;')];

  expect(diffSchemas(await parsed('PROTOBUF', old), await parsed('PROTOBUF', next))).toEqual([
    { change: 'removed', path: 'M.a', before: 'int32 = 1' },
    { change: 'changed', path: 'M.b', before: 'N = 2', after: 'repeated N = 2' },
    { change: 'added', path: 'M.c', after: 'map<string, E> = 3' },
  ]);
});

test('edition 2024 has the features of languages built in, and refuses the types of a file imported for its options', async () => {
  const head = 'edition = "2024"; import option "google/protobuf/go_features.proto";';
  const other = { 'other.proto': 'edition = "2024"; message Other {}' };

  const { text } = await parsed('PROTOBUF', `${head} option features.(pb.go).api_level = API_OPAQUE; message A {}`);

  expect(text).toContain('import option "google/protobuf/go_features.proto";');
  expect(await refusal('PROTOBUF', `${head} import option "other.proto"; message A { Other o = 1; }`, other)).toMatch(
    /'Other' is not a known message.*add import "other.proto"/,
  );
});
