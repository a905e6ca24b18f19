import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { delimiterBytes, documentsOf } from '../../src/input/documents.ts';
import { unescapeText } from '../../src/output/format.ts';

async function* chunksOf(text: string, size: number): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text, 'utf8');
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function collect(text: string, delimiter: string, size = 7, raw = false): Promise<string[]> {
  const found: string[] = [];
  for await (const document of documentsOf(chunksOf(text, size), delimiterBytes(delimiter), { raw })) {
    found.push(Buffer.from(document).toString('utf8'));
  }
  return found;
}

describe('documents of an input stream', () => {
  it('are the parts between the delimiters; the last one needs none', async () => {
    const found = await collect('one\ntwo\nthree', '\\n');

    expect(found).toEqual(['one', 'two', 'three']);
  });

  it('can be separated by an empty line, and keep their inner newlines', async () => {
    const found = await collect('Package: a\nSize: 1\n\nPackage: b\nSize: 2\n', '\\n\\n');

    expect(found).toEqual(['Package: a\nSize: 1', 'Package: b\nSize: 2']);
  });

  it('may be empty, but several empty lines between paragraphs are one separator', async () => {
    expect(await collect('a\n\nb\n', '\\n')).toEqual(['a', '', 'b']);
    expect(await collect('a\n\n\n\nb\n', '\\n\\n')).toEqual(['a', 'b']);
  });

  it.each(['\\n', '\\n\\n'])(
    'are refused if their lines end with \\r only and the delimiter is %s',
    async (delimiter) => {
      await expect(collect('one\rtwo\r', delimiter)).rejects.toThrow("--delimiter '\\r'");
      await expect(collect('one\r', delimiter)).rejects.toThrow('--raw');
      expect(await collect('one\rtwo\r', '\\r')).toEqual(['one', 'two']);
      expect(await collect('one\rtwo\r', delimiter, 7, true)).toEqual(['one\rtwo\r']);
      expect(await collect('one\rtwo\n', delimiter)).toEqual(['one\rtwo']);
    },
  );

  it.each([1, 2, 3, 4, 5, 6, 7, 100])('may end with Windows newlines, in chunks of %i bytes', async (size) => {
    expect(await collect('a\r\n\r\nb\rc\r\nd\n', '\\n', size)).toEqual(['a', '', 'b\rc', 'd']);
    expect(await collect('a\r\nb\r\n\r\nc\r\n\r\n\r\n\r\nd\r\n', '\\n\\n', size)).toEqual(['a\r\nb', 'c', 'd']);
    expect(await collect('a\n\r\nb\r\n\nc', '\\n\\n', size)).toEqual(['a', 'b', 'c']);
  });

  it('keep their exact bytes with --raw', async () => {
    expect(await collect('a\r\nb\r\n', '\\n', 2, true)).toEqual(['a\r', 'b\r']);
    expect(await collect('a\r\n\r\nb\r\n', '\\n\\n', 2, true)).toEqual(['a\r\n\r\nb\r']);
  });

  it('keep the characters of an incomplete delimiter', async () => {
    const found = await collect('a-b--c', '--', 1);

    expect(found).toEqual(['a-b', 'c']);
  });

  it('do not depend on the chunks of the stream', async () => {
    const words = fc.array(fc.stringMatching(/^[a-z]{1,9}$/));
    await fc.assert(
      fc.property(words, fc.integer({ min: 1, max: 9 }), async (expected, size) => {
        const found = await collect(expected.join(';;'), ';;', size);

        expect(found).toEqual(expected);
      }),
      { numRuns: 50 },
    );
  });
});

describe('escapes in an option', () => {
  it('are replaced by the bytes that they name', () => {
    expect(unescapeText('a\\tb\\n\\x00\\\\')).toBe('a\tb\n\0\\');
  });

  it('cannot result in an empty delimiter', () => {
    expect(() => delimiterBytes('')).toThrow('--delimiter is empty');
  });
});
