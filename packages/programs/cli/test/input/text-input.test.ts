import { expect, test } from 'vitest';
import { textInput } from '../../src/input/text-input.ts';

async function read(bytes: Buffer, size: number): Promise<string> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
  }
  const found: Uint8Array[] = [];
  for await (const chunk of textInput(chunks())) found.push(chunk);
  return Buffer.concat(found).toString('latin1');
}

test.each([1, 2, 3, 100])('a byte-order mark is removed, in chunks of %i bytes', async (size) => {
  expect(await read(Buffer.from('\ufeffkey:1\n'), size)).toBe('key:1\n');
  expect(await read(Buffer.from('key:1\n'), size)).toBe('key:1\n');
  expect(await read(Buffer.from([0xef]), size)).toBe('\xef');
  expect(await read(Buffer.from([0xef, 0x41, 0xff]), size)).toBe('\xefA\xff');
  expect(await read(Buffer.alloc(0), size)).toBe('');
});

test.each([
  ['UTF-16', Buffer.from('\ufeffkey:1\n', 'utf16le')],
  ['UTF-16', Buffer.from('\ufeffkey:1\n', 'utf16le').swap16()],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x41, 0, 0, 0])],
])('%s input is refused', async (_encoding, bytes) => {
  await expect(read(bytes, 1000)).rejects.toThrow('the input is not UTF-8 text');
});

test('bytes with zeros are not treated as UTF-16', async () => {
  const bytes = Buffer.from([1, 0, 2, 0, 3, 0, 4, 0, 5, 0]);

  expect(await read(bytes, 100)).toBe(bytes.toString('latin1'));
});

test('UTF-16 without a mark is refused', async () => {
  const littleEndian = Buffer.from('one\n', 'utf16le');

  for (const bytes of [littleEndian, Buffer.from(littleEndian).swap16()])
    await expect(read(bytes, 100)).rejects.toThrow('the input is not UTF-8 text');
});
