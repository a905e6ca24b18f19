import { expect, it } from 'vitest';
import { dataJson } from '../src/rest/formats/data-json.ts';
import { converted, guessed } from '../src/rest/formats/plain-formats.ts';

const bytes = (hex: string): Uint8Array => Buffer.from(hex.replaceAll(' ', ''), 'hex');

/** One value of each type in the specification of MessagePack. */
it.each([
  ['82 a7 636f6d70616374 c3 a6 736368656d61 00', '{"compact":true,"schema":0}'],
  ['95 7f ff e0 c0 c2', '[127,-1,-32,null,false]'],
  ['94 ccff cd0100 ceffffffff cfffffffffffffffff', '[255,256,4294967295,18446744073709551615]'],
  ['94 d080 d18000 d280000000 d38000000000000000', '[-128,-32768,-2147483648,-9223372036854775808]'],
  ['94 ca3dcccccd cb3ff8000000000000 ca7fc00000 cb8000000000000000', '[0.1,1.5,"NaN",-0]'],
  ['94 d902c3a9 da000122 db000000010a a1ff', '["é","\\"","\\n",{"base64":"/w=="}]'],
  ['93 c401ff c50000 c60000000100', '[{"base64":"/w=="},{"base64":""},{"base64":"AA=="}]'],
  ['dc0002 dd00000000 de0001 a0 df00000000', '[[],{"":{}}]'],
  ['83 02 01 01 02 02 03', '{"2":1,"1":2,"2":3}'],
  ['81 9101 02', '[[[1],2]]'],
  ['92 d40501 c80000 07', '[{"extension":5,"base64":"AQ=="},{"extension":7,"base64":""}]'],
  ['d6ff 5a4af6a5', '"2018-01-02T03:04:05.000Z"'],
  ['d7ff a1dcd7c85a4af6a5', '"2018-01-02T03:04:05.678901234Z"'],
  ['c70cff 3b9ac9ff ffffffffffffffff', '"1969-12-31T23:59:59.999999999Z"'],
])('reads the MessagePack %s exactly', (hex, json) => {
  expect(converted(bytes(hex), 'msgpack')).toEqual({ format: 'msgpack', json });
});

it.each([
  ['', 'ends within a value'],
  ['ddffffffff', 'ends within a value'],
  ['c6ffffffff00', 'ends within a value'],
  ['0101', 'bytes follow'],
  ['c1', 'does not exist'],
  [`${'91'.repeat(300)}00`, 'more than 200 levels'],
  ['00'.repeat(2 ** 21 + 1), 'more than 2097152 bytes'],
])('explains why bytes are no MessagePack (%#)', (hex, reason) => {
  expect(converted(bytes(hex), 'msgpack')).toEqual({ format: 'msgpack', problem: expect.stringContaining(reason) });
});

it.each([
  ['0000002a', 'int32 42'],
  ['ffffffff', 'int32 -1'],
  ['7fffffffffffffff', 'int64 9223372036854775807'],
  ['400921fb54442d18', 'float64 3.141592653589793'],
  ['93010203', 'msgpack [1,2,3]'],
  ['61620a63', undefined],
  ['c3a9c3a9', undefined],
  ['dc80', undefined],
  ['0001ff', undefined],
])('guesses the bytes %s', (hex, expected) => {
  const found = guessed(bytes(hex));

  expect(found && 'json' in found ? `${found.format} ${found.json}` : found).toBe(expected);
});

it('reads a number in the format that the user names, or explains why not', () => {
  expect(converted(bytes('ffff'), 'uint')).toEqual({ format: 'uint16', json: '65535' });
  expect(converted(bytes('ffffff'), 'int')).toMatchObject({ problem: expect.stringContaining('it has 3 bytes') });
});

it('writes the values of a store as JSON, and refuses those whose JSON would not end', () => {
  const data = {
    big: 2n ** 64n,
    at: new Date(0),
    map: new Map([[1, new Set([undefined])]]),
    bytes: Uint8Array.of(255),
  };
  const circle: unknown[] = [];
  circle.push(circle);
  let doubled: unknown = 0;
  for (let level = 0; level < 100; level += 1) doubled = [doubled, doubled];

  expect(dataJson(data, 1_000)).toBe(
    '{"big":18446744073709551616,"at":"1970-01-01T00:00:00.000Z","map":[[1,[null]]],"bytes":{"base64":"/w=="}}',
  );
  expect(() => dataJson(circle, 1_000)).toThrow('200 levels');
  for (const large of [doubled, new Array(2 ** 32 - 1)])
    expect(() => dataJson(large, 1_000)).toThrow('1000 characters');
});
