import { expect, test } from 'vitest';
import { decodeFrame, statusFrame } from '../../src/postgres/pgoutput.ts';

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');
const frameOf = (code: string, hex: string): Buffer =>
  Buffer.concat([Buffer.from('w'), Buffer.alloc(24), Buffer.from(code), bytesOf(hex)]);

test.each<[string, string, string, object]>([
  [
    'a begin with the highest id',
    'B',
    '0000000100000002 0000000000000000 ffffffff',
    { commitLsn: 0x1_0000_0002n, timeMicros: BigInt(Date.UTC(2000, 0, 1)) * 1_000n, xid: 2 ** 32 - 1 },
  ],
  [
    'an update with an unchanged, a null and an empty value',
    'U',
    '00000001 4e 0003 75 6e 7400000000',
    { before: undefined, after: [undefined, null, ''] },
  ],
  [
    'an update with the whole old row',
    'U',
    '00000001 4f 0001 7400000001 61 4e 0001 7400000002 c3bc',
    { before: ['a'], isKeyOnly: false, after: ['ü'] },
  ],
  ['a truncate of two tables', 'T', '00000002 03 00000001 80000000', { relations: [1, 2 ** 31] }],
  [
    'a relation',
    'R',
    '00000001 7300 c3bc00 66 0001 01 6300 00000017 ffffffff',
    { relation: { name: 'ü', identity: 'f', columns: [{ name: 'c', type: 23, modifier: -1, isIdentity: true }] } },
  ],
])('%s is decoded, and refused if it is cut anywhere', (_, code, hex, message) => {
  const frame = frameOf(code, hex);

  expect(decodeFrame(frame)).toMatchObject(message);
  for (let length = 0; length < frame.length; length++)
    expect(() => decodeFrame(frame.subarray(0, length))).toThrow(RangeError);
});

test('a keep-alive can ask for a status, which has the position three times', () => {
  const lsn = '0000000000000007';

  expect(decodeFrame(bytesOf(`6b ${lsn} 0000000000000000 01`))).toEqual({
    kind: 'keepAlive',
    lsn: 7n,
    wantsReply: true,
  });
  expect(statusFrame(7n, Date.UTC(2000, 0, 1) + 1, false)).toEqual(bytesOf(`72 ${lsn.repeat(3)} 00000000000003e8 00`));
});
