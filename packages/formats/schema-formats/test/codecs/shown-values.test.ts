/** `decodeJson` is what `ottla consume --decode` and the console show. A field without a form in JSON must not hide the others. */
import { expect, test } from 'vitest';
import { codecsOf } from './codec-of.ts';

const imports = ['any', 'timestamp', 'duration', 'field_mask', 'struct', 'wrappers']
  .map((name) => `import "google/protobuf/${name}.proto";`)
  .join(' ');
const late = { seconds: 253_402_300_800n };
const lateJson = { seconds: '253402300800', nanos: 0 };
const lateBytes = Uint8Array.of(0x08, 0x80, 0x83, 0xd1, 0xff, 0xaf, 0x07);
const url = 'type.googleapis.com/google.protobuf.Timestamp';

test.each<[string, unknown, unknown]>([
  ['google.protobuf.Timestamp', late, lateJson],
  ['google.protobuf.Timestamp', { nanos: -1 }, { seconds: '0', nanos: -1 }],
  ['repeated google.protobuf.Timestamp', [{ seconds: 1 }, late], ['1970-01-01T00:00:01Z', lateJson]],
  ['map<int64, google.protobuf.Timestamp>', { 5: late }, { 5: lateJson }],
  ['google.protobuf.Duration', { seconds: 1, nanos: -1 }, { seconds: '1', nanos: -1 }],
  ['google.protobuf.Duration', { nanos: 2_000_000_000 }, { seconds: '0', nanos: 2_000_000_000 }],
  ['google.protobuf.FieldMask', { paths: ['firstName'] }, { paths: ['firstName'] }],
  ['google.protobuf.Value', {}, null],
  [
    'google.protobuf.Struct',
    { fields: { a: { numberValue: Number.NaN }, b: { listValue: { values: [{ boolValue: true }] } } } },
    { a: 'NaN', b: [true] },
  ],
  [
    'google.protobuf.Any',
    { typeUrl: 'x/shop.Unknown', value: Uint8Array.of(8, 1) },
    { '@type': 'x/shop.Unknown', value: 'CAE=' },
  ],
  ['google.protobuf.Any', { typeUrl: url, value: Uint8Array.of(0xff) }, { '@type': url, value: '/w==' }],
  ['google.protobuf.Any', { typeUrl: url, value: lateBytes }, { '@type': url, value: lateJson }],
])('Protobuf: a %s without a standard form is shown beside the other fields (%#)', async (type, odd, shown) => {
  const fields =
    'int64 id = 2; bytes raw = 3; Kind kind = 4; google.protobuf.Int32Value n = 5; repeated float none = 6; optional bool absent = 7;';
  const text = `syntax = "proto3"; ${imports} message M { ${type} odd = 1; ${fields} } enum Kind { NONE = 0; }`;
  const codec = (await codecsOf('PROTOBUF', text)).codec();
  const others = { id: 7, raw: Uint8Array.of(1), n: { value: 3 } };

  const json = JSON.parse(codec.decodeJson(codec.encode({ ...others, odd })));

  expect(json).toEqual({ id: '7', raw: 'AQ==', kind: 'NONE', n: 3, none: [], odd: shown });
});

test('Protobuf: extensions, deep messages and fields of another wire type are shown too', async () => {
  const text = `syntax = "proto2"; ${imports} message M { optional M next = 1; optional google.protobuf.Timestamp at = 2; optional string s = 3; extensions 9 to 10; }
    extend M { optional int32 more = 9; optional M inner = 10; }`;
  const codec = (await codecsOf('PROTOBUF', text)).codec();
  let deep: object = { s: 'end' };
  for (let level = 0; level < 150; level += 1) deep = { next: deep };

  const extended = Buffer.concat([codec.encode({ at: late }), Uint8Array.of(9 << 3, 5, (10 << 3) | 2, 1, 0xff)]);

  expect(JSON.parse(codec.decodeJson(extended))).toEqual({ at: lateJson, '[more]': 5, '[inner]': ['Af8='] });
  expect(JSON.parse(codec.decodeJson(codec.encode(deep)))).toEqual(deep);
  expect(codec.decodeJson(Uint8Array.of((3 << 3) | 2, 1, 0x61, 1 << 3, 100))).toBe('{"s":"a"}');
});

const date = { type: 'int', logicalType: 'date' };
const timestamp = { type: 'long', logicalType: 'timestamp-millis' };

test.each([
  [timestamp, 'feffffffffffffffff01', '9223372036854775807'],
  [[date, timestamp], '02feffffffffffffffff01', '{"long":9223372036854775807}'],
  [[date, timestamp], '00feffffff0f', '{"int":2147483647}'],
  [['long', date], '02feffffff0f', '{"int":2147483647}'],
  [['null', 'double'], '02000000000000f87f', '{"double":"NaN"}'],
])('Avro: a value of %j without a standard form is shown beside the other fields', async (type, digits, shown) => {
  const fields = [
    { name: 'odd', type },
    { name: 'id', type: 'int' },
  ];
  const codec = (await codecsOf('AVRO', { type: 'record', name: 'R', fields })).codec();

  expect(codec.decodeJson(Buffer.from(`${digits}0e`, 'hex'))).toBe(`{"odd":${shown},"id":7}`);
});

test("JSON: deep values, a byte order mark and Python's NaN are shown, and broken text is not", async () => {
  const codec = (await codecsOf('JSON', {})).codec();
  const shown = (text: string): string => codec.decodeJson(Buffer.from(text));
  const deep = `${'['.repeat(1_000)}12345678901234567890${']'.repeat(1_000)}`;

  expect(shown(`{"id": "a \\" NaN",\n "deep": ${deep}}`)).toBe(`{"id":"a \\" NaN","deep":${deep}}`);
  expect(shown('\ufeff{"id": "\\u00e9", "odd": [NaN, -Infinity]}')).toBe('{"id":"é","odd":["NaN","-Infinity"]}');
  for (const text of ['{"id": 1', '[1 2]', '{NaN: 1}', '"open'])
    expect(() => shown(text), text).toThrow('not valid JSON');
});
