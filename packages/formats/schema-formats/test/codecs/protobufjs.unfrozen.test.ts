/** Messages of protobufjs. A codec and its early copy treat them alike. */
import protobufjs from 'protobufjs';
import { describe, expect, test } from 'vitest';
import { createEarlyEncoder, loadCodecs, parseSchema } from '../../src/index.ts';

describe.each(['codec', 'copy'])('the %s', (way) => {
  async function roundTrip(text: string, value: object): Promise<unknown> {
    const codec = (await loadCodecs(await parseSchema({ type: 'PROTOBUF', text }))).codec();
    return codec.decode(way === 'codec' ? codec.encode(value) : createEarlyEncoder('PROTOBUF', text)!(value)(codec));
  }

  test('leaves out the unset fields of a message from protobufjs', async () => {
    const text =
      'syntax = "proto2"; message M { oneof kind { int32 a = 1; string b = 2; } optional int64 c = 3; optional int32 d = 4; optional M e = 5; }';
    const fields = { a: 1, e: { d: 0 } };

    const message = protobufjs.parse(text).root.lookupType('M').fromObject(fields);

    expect(await roundTrip(text, message)).toEqual(fields);
    expect(await roundTrip(text, Object.create(message) as object)).toEqual(fields);
  });

  test('keeps the getters of a subclass, and the default of a required field', async () => {
    const text = 'syntax = "proto2"; message M { required int32 a = 1 [default = 7]; optional int32 b = 2; }';
    const subclass = Object.create(protobufjs.parse(text).root.lookupType('M').create(), {
      b: { get: () => 2 },
    }) as object;

    expect(await roundTrip(text, Object.create(subclass) as object)).toEqual({ a: 7, b: 2 });
  });
});
