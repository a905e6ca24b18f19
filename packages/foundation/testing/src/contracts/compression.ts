/**
 * The contract that every implementation of the compression port must satisfy. Tests with frames of other programs and
 * with damaged data belong to the implementation.
 */
import { CodecId, type Compression, CompressionError, type DecompressionLimits, sameBytes } from '@ottla/base';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';

/** Limits that are sufficient for everything in these tests. */
const roomy: DecompressionLimits = { outputBytesMax: 16 * 1024 * 1024, ratioMax: 1_000_000 };
const codecs = Object.entries(CodecId);
const compressing = codecs.filter(([, codec]) => codec !== CodecId.none);
const runs = { numRuns: 60 };

/** Declares the contract tests for the implementation that `create` returns. */
export function compressionContract(create: () => Compression): void {
  describe('the contract of the compression port', () => {
    it.each(codecs)('%s decompresses to the original data', async (_name, codec) => {
      const port = create();
      const property = fc.property(
        fc.uint8Array({ maxLength: 4096 }),
        fc.integer({ min: 1, max: 64 }),
        (part, times) => {
          const original = repeat(part, times);
          expect(sameBytes(port.decompress(codec, port.compress(codec, original), roomy), original)).toBe(true);
        },
      );
      await fc.assert(property, runs);
    });

    it.each(codecs)('%s reads from the middle of a larger array', (_name, codec) => {
      const port = create();
      const original = repeat(Uint8Array.of(1, 2, 3, 4), 500);
      const compressed = port.compress(codec, repeat(original, 3).subarray(2000, 4000));
      const context = new Uint8Array(compressed.length + 20).fill(0xff);
      context.set(compressed, 7);
      expect(sameBytes(port.decompress(codec, context.subarray(7, 7 + compressed.length), roomy), original)).toBe(true);
    });

    it.each(compressing)('%s keeps no reference to its input (FAULT-73)', (_name, codec) => {
      const port = create();
      const given = repeat(Uint8Array.of(5, 6, 7, 8, 9), 1000);
      const original = given.slice();
      const compressed = port.compress(codec, given);
      given.fill(0xaa);
      const input = compressed.slice();
      const output = port.decompress(codec, input, roomy);
      input.fill(0xbb);
      expect(sameBytes(output, original)).toBe(true);
    });

    it.each(compressing)('%s produces up to exactly the maximum size (FAULT-141)', (_name, codec) => {
      const port = create();
      const original = repeat(Uint8Array.of(0), 200_000);
      const compressed = port.compress(codec, original);
      const exact = port.decompress(codec, compressed, { outputBytesMax: original.length, ratioMax: 1_000_000 });
      expect(exact.length).toBe(original.length);
      expect(codeOf(() => port.decompress(codec, compressed, { outputBytesMax: 199_999, ratioMax: 1_000_000 }))).toBe(
        'tooLarge',
      );
    });

    it.each(compressing)('%s is refused for its ratio only above 64 KiB (FAULT-141)', (_name, codec) => {
      const port = create();
      const small = port.compress(codec, repeat(Uint8Array.of(0), 60_000));
      const large = port.compress(codec, repeat(Uint8Array.of(0), 1_000_000));
      const strict = { outputBytesMax: 16 * 1024 * 1024, ratioMax: 2 };
      expect(port.decompress(codec, small, strict).length).toBe(60_000);
      expect(codeOf(() => port.decompress(codec, large, strict))).toBe('tooLarge');
    });

    it.each(compressing)('%s reports damaged data as corrupt and never throws anything else', async (_name, codec) => {
      const port = create();
      const whole = port.compress(codec, repeat(Uint8Array.of(1, 2, 3, 4, 5, 6, 7), 3000));
      const property = fc.property(fc.nat(whole.length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
        const damaged = whole.slice();
        damaged[at] = (damaged[at] ?? 0) ^ flip;
        const code = codeOf(() => port.decompress(codec, damaged, roomy));
        expect(['none', 'corrupt', 'tooLarge']).toContain(code);
      });
      await fc.assert(property, { numRuns: 200 });
    });

    it.each(compressing)('%s reports truncated data as corrupt', (_name, codec) => {
      const port = create();
      const whole = port.compress(codec, repeat(Uint8Array.of(1, 2, 3, 4, 5, 6, 7), 300));
      for (let length = 0; length < whole.length; length += 1) {
        expect(codeOf(() => port.decompress(codec, whole.subarray(0, length), roomy))).toBe('corrupt');
      }
    });

    it('reports an unknown codec number as unsupported', () => {
      const port = create();
      const unknown = 7 as CodecId;
      expect(codeOf(() => port.compress(unknown, new Uint8Array(3)))).toBe('unsupported');
      expect(codeOf(() => port.decompress(unknown, new Uint8Array(3), roomy))).toBe('unsupported');
    });
  });
}

function codeOf(action: () => unknown): string {
  try {
    action();
    return 'none';
  } catch (thrown) {
    if (thrown instanceof CompressionError) return thrown.code;
    throw thrown;
  }
}

function repeat(part: Uint8Array, times: number): Uint8Array {
  const whole = new Uint8Array(part.length * times);
  for (let index = 0; index < times; index += 1) whole.set(part, index * part.length);
  return whole;
}
