/** Instances whose properties do not show their data. A codec and its early copy treat them alike. */
import protobufjs from 'protobufjs';
import { describe, expect, test } from 'vitest';
import { copierFor, loadCodecs, parseSchema, type SchemaType } from '../../src/index.ts';

class Money {
  readonly #units = 5;

  get amount(): number {
    return this.#units;
  }
}

describe.each(['codec', 'copy'])('the %s', (way) => {
  async function roundTrip(type: SchemaType, text: string, value: object): Promise<unknown> {
    const codec = (await loadCodecs(await parseSchema({ type, text }))).codec();
    return codec.decode(way === 'codec' ? codec.encode(value) : copierFor(type, text)!(value)(codec));
  }

  test.each([
    ['JSON', '{}'],
    ['AVRO', '{"type":"map","values":{"type":"record","name":"M","fields":[{"name":"units","type":["null","int"]}]}}'],
    ['PROTOBUF', 'syntax = "proto3"; message M { int32 units = 1; M price = 2; }'],
  ] as const)('of %s refuses an instance of which it would write nothing', async (type, text) => {
    await expect(roundTrip(type, text, { price: new Money() })).rejects.toThrow(/^price: .*Money.*private/);
    await expect(roundTrip(type, text, { price: Object.create({}) as object })).resolves.toHaveProperty('price');
  });

  test('leaves out the unset fields of a message from protobufjs', async () => {
    const text =
      'syntax = "proto2"; message M { oneof kind { int32 a = 1; string b = 2; } optional int64 c = 3; optional int32 d = 4; optional M e = 5; }';
    const fields = { a: 1, e: { d: 0 } };

    const message = protobufjs.parse(text).root.lookupType('M').fromObject(fields);

    expect(await roundTrip('PROTOBUF', text, message)).toEqual(fields);
  });
});
