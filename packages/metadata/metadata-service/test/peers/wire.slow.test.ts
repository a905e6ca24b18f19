/**
 * Commands and replies between nodes: they are decoded as they were encoded, and any other bytes are decoded or
 * refused.
 */
import { ErrorCode, type MetadataOffset } from '@ottla/base';
import type { MetadataReply } from '@ottla/metadata-core';
import { ForwardResponse } from '@ottla/rpc';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { forwardFrameBytesMax } from '../../src/limits.ts';
import { ReplyParts } from '../../src/peers/reply-parts.ts';
import { endsOf } from '../../src/peers/wire/ends.ts';
import { decodeLeaderCommand, encodeLeaderCommand, type LeaderCommand } from '../../src/peers/wire/leader-command.ts';
import { decodeValue, encodeValue, UnreadableError, type WireValue } from '../../src/peers/wire/wire-value.ts';
import type { Result } from '../../src/result.ts';
import { commandOf, kindsOfCommands, replyOf } from './arbitraries.ts';

/**
 * Any JSON value. Its objects are created without assignments, because a key may be the name of a built-in property.
 */
const { anyJson } = fc.letrec<{ anyJson: fc.JsonValue }>((tie) => ({
  anyJson: fc.oneof(
    { maxDepth: 3, depthSize: 'small' },
    fc.oneof(fc.string(), fc.double({ noNaN: true, noDefaultInfinity: true }), fc.boolean(), fc.constant(null)),
    fc.array(tie('anyJson')),
    fc.array(fc.tuple(fc.string(), tie('anyJson'))).map((fields) => Object.fromEntries(fields)),
  ),
}));

const encoded = (text: string, parts: readonly Uint8Array[] = []): WireValue => ({
  text: new TextEncoder().encode(text),
  parts,
});

/** The value at the other end of the stream. */
function received(result: Result): Result | undefined {
  const parts = new ReplyParts();
  let last: Result | undefined;
  for (const { end } of endsOf(7, result)) {
    const [sent] = ForwardResponse.decode(ForwardResponse.encode({ ends: [end], signs: [] })).ends;
    expect(last).toBeUndefined();
    last = parts.take(sent?.end);
  }
  return last;
}

describe.each(kindsOfCommands)('%s', (kind) => {
  test('is decoded as it was encoded', async () => {
    await fc.assert(
      fc.property(commandOf(kind), (command) => {
        expect(decodeLeaderCommand(encodeLeaderCommand(command))).toEqual(command);
      }),
    );
  });

  test('gets the reply of the leader', async () => {
    await fc.assert(
      fc.property(replyOf(kind), fc.nat(), (reply, position) => {
        const result = { kind: 'committed', reply, position: position as MetadataOffset } as const;
        expect(received(result)).toEqual(result);
      }),
    );
  });

  test('with a missing or replaced field is refused, or is valid', async () => {
    await fc.assert(
      fc.property(commandOf(kind), fc.nat(), anyJson, (command, at, other) => {
        const fields = Object.keys(command).filter((field) => field !== 'kind');
        const field = fields[at % Math.max(1, fields.length)] ?? 'kind';
        const { text, parts } = encodeLeaderCommand(command);
        const json = JSON.parse(new TextDecoder().decode(text)) as Record<string, unknown>;
        const decoded = decodeLeaderCommand(encoded(JSON.stringify({ ...json, [field]: other }), parts));
        // Commands without fields get another kind, which may be one of a later version.
        const refusals = [ErrorCode.INVALID_REQUEST, ...(field === 'kind' ? [ErrorCode.UNSUPPORTED_VERSION] : [])];
        if ('refused' in decoded) expect(refusals).toContain(decoded.refused.code);
        else if (field !== 'kind') expect(decoded).toMatchObject({ kind });
      }),
    );
  });
});

test('requests about the quorum are decoded as they were encoded', () => {
  const commands: LeaderCommand[] = [
    { kind: 'describeQuorum' },
    { kind: 'changeMembers', change: { add: [{ id: 4, address: 'n4:9094' }], remove: [1] } },
    { kind: 'transferLeadership', to: 3 },
    { kind: 'admitLearner', node: { id: 4, address: 'n4:9094', isNew: true } },
  ];
  for (const command of commands) expect(decodeLeaderCommand(encodeLeaderCommand(command))).toEqual(command);
});

test('a command of an unknown kind is distinguished from an invalid one', () => {
  const later = decodeLeaderCommand(encodeValue({ kind: 'teleport', to: 'mars' }));
  const senseless = decodeLeaderCommand(encodeValue({ kind: 'openSession', owner: 7 }));

  expect(later).toMatchObject({ refused: { code: ErrorCode.UNSUPPORTED_VERSION } });
  expect(senseless).toMatchObject({ refused: { code: ErrorCode.INVALID_REQUEST } });
});

test('unknown fields are ignored', () => {
  expect(
    decodeLeaderCommand(encodeValue({ kind: 'openSession', owner: 'a', timeoutMs: 9_000, colour: 'red' })),
  ).toMatchObject({
    kind: 'openSession',
    timeoutMs: 9_000,
  });
});

test('names of object properties are neither kinds nor fields', () => {
  for (const kind of ['constructor', '__proto__', 'toString', 'hasOwnProperty'])
    expect(decodeLeaderCommand(encoded(`{"kind":"${kind}"}`))).toMatchObject({ refused: {} });
  expect(
    decodeLeaderCommand(encoded('{"kind":"openSession","owner":"a","timeoutMs":1,"__proto__":{"x":1}}')),
  ).toMatchObject({
    refused: { code: ErrorCode.INVALID_REQUEST },
  });
  expect(Object.keys(Object.prototype)).toEqual([]);
});

test('numbers that JSON does not support, maps and undefined are decoded as they were encoded', () => {
  const odd = { a: [Number.NaN, Infinity, -Infinity, -0], b: new Map([['k', new Map([[1, null]])]]), c: undefined };
  const back = decodeValue(encodeValue(odd)) as typeof odd;

  expect(back).toEqual({ a: odd.a, b: odd.b });
  expect(Object.is(back.a[3], -0)).toBe(true);
});

test('an invalid value cannot be decoded', () => {
  const senseless = [
    '',
    '{',
    '[1,]',
    '{"$b":0}',
    '{"$b":"0"}',
    '{"$b":0,"x":1}',
    '{"x":1,"$b":0}',
    '{"$m":{}}',
    '{"$m":[[1]]}',
    '{"$m":[1]}',
    '{"$n":"1"}',
    '{"$x":1}',
    `${'['.repeat(100)}${']'.repeat(100)}`,
  ];
  for (const text of senseless) expect(() => decodeValue(encoded(text)), text).toThrow(UnreadableError);
  expect(() => decodeValue({ text: new Uint8Array([0xff, 0xfe]), parts: [] })).toThrow(UnreadableError);
});

test('any bytes are decoded as a command, or refused', async () => {
  const anyText = fc.oneof(
    fc.uint8Array({ maxLength: 200 }),
    anyJson.map((json) => new TextEncoder().encode(JSON.stringify(json))),
    fc
      .tuple(fc.constantFrom(...kindsOfCommands), fc.array(fc.tuple(fc.string({ maxLength: 8 }), anyJson)))
      .map(([kind, rest]) => new TextEncoder().encode(JSON.stringify({ ...Object.fromEntries(rest), kind }))),
  );
  await fc.assert(
    fc.property(anyText, fc.array(fc.uint8Array({ maxLength: 4 }), { maxLength: 2 }), (text, parts) => {
      const command = decodeLeaderCommand({ text, parts });
      if ('refused' in command) expect(command.refused.message).toMatch(/./);
      else expect(kindsOfCommands).toContain(command.kind);
    }),
    { numRuns: 2_000 },
  );
});

test('a reply above the size of a message is split, and joined again', () => {
  const value = new Uint8Array(256 * 1024).fill(7);
  const keys = Array.from({ length: 12 }, (_, at) => ({ kind: 'get', path: `/ä/${at}`, key: { value } }));
  const names = Array.from({ length: 30_000 }, (_, at) => ({ path: `/😀 ${at} ${'x'.repeat(20)}` }));
  const result = {
    kind: 'committed',
    reply: { results: keys, names } as unknown as MetadataReply,
    position: 9 as MetadataOffset,
  } as const;
  const ends = endsOf(1, result);

  expect(Math.max(...ends.map(({ bytes }) => bytes))).toBeLessThanOrEqual(forwardFrameBytesMax + 64);
  expect(ends.length).toBeGreaterThan(4);
  const back = received(result);
  const again = encodeValue(back?.kind === 'committed' ? back.reply : undefined);
  const before = encodeValue(result.reply);
  expect(
    Buffer.compare(Buffer.concat([again.text, ...again.parts]), Buffer.concat([before.text, ...before.parts])),
  ).toBe(0);
});
