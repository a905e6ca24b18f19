import { fromJsonString, toBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { frameBytes, parseSchema } from '../../src/index.ts';
import { codecsOf, damaged, framed, hex } from './codec-of.ts';

const text = `syntax = "proto3"; package shop;
message All {
  int32 a = 1; sint32 b = 2; uint32 c = 3; int64 d = 4; sint64 e = 5; uint64 f = 6; fixed32 g = 7; sfixed64 h = 8;
  float i = 9; double j = 10; bool k = 11; string long_text = 12; bytes m = 13; Kind kind = 14; repeated sint64 packed = 15;
  map<int64, Inner> by_id = 16; repeated Inner inners = 17; optional int32 zero = 18; oneof choice { string x = 19; All y = 20; }
  string last = 536870911;
  message Inner { string name = 1; }
  enum Kind { NONE = 0; SOME = -1; }
}
message Second { map<string, string> tags = 1; message Deep { int32 n = 1; } }`;

const value = {
  ...{ a: -1, b: -(2 ** 31), c: 2 ** 32 - 1, d: -(2n ** 63n), e: 2n ** 63n - 1n, f: 2n ** 64n - 1n, g: 7, h: -2n },
  ...{ i: 0.5, j: 1e300, k: true, longText: 'é', m: Uint8Array.of(1), kind: 'SOME', packed: [-1n, 1n] },
  ...{ byId: { '-5': { name: 'a' } }, inners: [{ name: 'b' }, { name: '' }], zero: 0, x: '', last: 'c' },
};

test('values have the bytes of protobuf-es, also behind long lengths (R12)', async () => {
  const codec = (await codecsOf('PROTOBUF', text)).codec();
  const message = (await parseSchema({ type: 'PROTOBUF', text })).file.messages[0]!;

  for (const length of [0, 125, 126, 3950, 4000, 16_380, 16_381]) {
    const given = { ...value, inners: [{ name: 'n'.repeat(length) }] };
    const bytes = codec.encode(given);
    const json = codec.decodeJson(bytes);

    expect(codec.decode(bytes)).toEqual(given);
    expect(JSON.parse(json)).toMatchObject({
      d: '-9223372036854775808',
      f: '18446744073709551615',
      b: value.b,
      kind: 'SOME',
    });
    expect(hex(bytes)).toBe(hex(toBinary(message, fromJsonString(message, json))));
  }
  expect(codec.decode(codec.encodeJson('{"f":18446744073709551615,"long_text":"a"}'))).toMatchObject({
    f: value.f,
    longText: 'a',
  });
});

test('missing fields read as zero, unknown ones are skipped, and the last member of a oneof counts', async () => {
  const codec = (await codecsOf('PROTOBUF', text)).codec();
  const unknown = Buffer.from('f80101f3010801f401', 'hex');

  const read = codec.decode(Buffer.concat([codec.encode({ x: 'a', kind: 9 }), unknown, codec.encode({ y: {} })]));

  expect(read).toMatchObject({ d: 0n, kind: 9, packed: [], byId: {}, y: { kind: 'NONE' } });
  expect(Object.keys(read as object)).not.toEqual(expect.arrayContaining([expect.stringMatching(/^(x|zero)$/)]));
  expect(() => codec.encode({ x: 'a', y: {} })).toThrow(/members of one oneof/);
  expect(() => codec.encode({ long_text: 'a' })).toThrow(/long_text: shop.All has no such field/);
  expect(() => codec.encode({ inners: [{ name: 1 }] })).toThrow(/^inners\[0\]\.name: expected a string/);
});

test('proto2 has required fields and groups', async () => {
  const proto2 =
    'syntax = "proto2"; message M { required int32 id = 1; optional string constructor = 4; optional group G = 2 { repeated int32 n = 3; } }';
  const codecs = await codecsOf('PROTOBUF', proto2);

  expect(hex(codecs.codec().encode({ id: 0, g: { n: [1, 2] } }))).toBe('0800131801180214');
  expect(codecs.codec().decode(Buffer.from('0800131a02010214', 'hex'))).toEqual({ id: 0, g: { n: [1, 2] } });
  expect(codecs.problemOf(framed('00'))).toBe('id: this required field is missing');
});

test('indexes name first, later and nested messages, and bad ones get clear errors (R13)', async () => {
  const codecs = await codecsOf('PROTOBUF', text);
  const indexesOf = (name?: string): string => hex(frameBytes(1, codecs.codec(name).indexes)).slice(10);

  expect([indexesOf(), indexesOf('Second'), indexesOf('shop.Second.Deep')]).toEqual(['00', '0202', '040202']);
  // With and without the entry of the map.
  for (const indexes of ['040202', '040200']) expect(codecs.open(framed(indexes)).codec.name).toBe('shop.Second.Deep');
  expect(codecs.problemOf(framed('020a'))).toBe('the schema has no message with the indexes [5]');
  expect(codecs.problemOf(framed('0a0161'))).toMatch(/the producer may have left them out/);
  expect(() => codecs.codec('Third')).toThrow(/no message Third; it has shop.All, /);
});

test("a reader's message is found by its name", async () => {
  const reader =
    'syntax = "proto3"; package shop; message Second { message Deep { int64 renamed = 1; string added = 2; } }';
  const { codec, start } = (await codecsOf('PROTOBUF', text, reader)).open(framed('0402020807'));

  expect(codec.decode(framed('0402020807'), start)).toEqual({ renamed: 7n, added: '' });
});

test('damaged and endlessly nested bytes give a reason, and no other error', async () => {
  const codecs = await codecsOf('PROTOBUF', text);

  const problems = [...damaged(codecs.codec().encode(value, framed('00')))].map((one) => codecs.problemOf(one));

  expect(problems).toEqual(expect.arrayContaining([undefined, 'longText: a string is not UTF-8']));
  expect(codecs.problemOf(framed(`00${'f301'.repeat(300)}`))).toMatch(/more than 200 nested levels/);
});
