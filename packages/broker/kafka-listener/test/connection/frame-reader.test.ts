import { ungrantedFrameBytesMax } from '@ottla/admission';
import { BufferPool } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameReader } from '../../src/connection/frame-reader.ts';

function stream(sizes: readonly number[]): Buffer {
  return Buffer.concat(
    sizes.flatMap((size, index) => {
      const prefix = Buffer.alloc(4);
      prefix.writeInt32BE(size);
      return [prefix, Buffer.alloc(size, index + 1)];
    }),
  );
}

test('the frames do not depend on the chunks of the stream, and each needs its memory first', async () => {
  const size = fc.oneof(fc.integer({ min: 8, max: 300 }), fc.integer({ min: 60_000, max: 150_000 }));
  await fc.assert(
    fc.property(
      fc.array(size, { maxLength: 6 }),
      fc.array(fc.integer({ min: 1, max: 90_000 }), { minLength: 1 }),
      (sizes, cuts) => {
        const bytes = stream(sizes);
        const reader = new FrameReader(1 << 20, new BufferPool({ poison: true }));
        const frames: Uint8Array[] = [];
        let cut = 0;
        let mostUngranted = 0;
        for (let at = 0; at < bytes.length;) {
          const length = cuts[cut++ % cuts.length]!;
          const chunk = Buffer.from(bytes.subarray(at, at + length));
          reader.push(chunk);
          at += length;
          for (;;) {
            const frame = reader.next();
            if (frame !== undefined) frames.push(frame);
            else if (reader.want === 'memory') reader.grant();
            else break;
          }
          reader.keepRest();
          chunk.fill(0xff);
          // The four bytes of the size were received too, but are stored as a number.
          if (!reader.granted) mostUngranted = Math.max(mostUngranted, reader.filledBytes - 4);
        }

        expect(mostUngranted).toBeLessThanOrEqual(ungrantedFrameBytesMax);
        expect(frames.map((frame) => frame.length)).toEqual(sizes);
        frames.forEach((frame, index) => expect(Buffer.alloc(frame.length, index + 1).equals(frame)).toBe(true));
        expect(reader.inFrame).toBe(false);
      },
    ),
    // The examples: frames of exactly the maximum size, byte by byte.
    {
      numRuns: 60,
      examples: [
        [[65_534], [1]],
        [[65_536, 65_537], [1]],
      ],
    },
  );
});

test.each([
  [60_000, 0],
  [70_000, ungrantedFrameBytesMax],
])('a frame of %i bytes that arrives in the records of TLS returns %i early bytes to the pool', (size, returned) => {
  const pool = new BufferPool({ poison: true });
  const reader = new FrameReader(1 << 20, pool);
  const bytes = stream([size]);
  let frame: Uint8Array | undefined;

  for (let at = 0; at < bytes.length; at += 16_384) {
    reader.push(bytes.subarray(at, at + 16_384));
    frame = reader.next();
    if (reader.want !== 'memory' || frame !== undefined) continue;
    reader.grant();
    frame = reader.next();
  }

  expect(bytes.subarray(4).equals(frame!)).toBe(true);
  expect(pool.keptBytes).toBe(returned);
  reader.frameRef?.release();
  expect(pool.keptBytes).toBeGreaterThanOrEqual(returned + size);
});

/** A reader with the first 70,000 bytes of a frame of 200,000. */
function readerInFrame(pool: BufferPool): FrameReader {
  const reader = new FrameReader(1 << 20, pool);
  reader.push(stream([200_000]).subarray(0, 70_004));
  reader.next();
  reader.grant();
  reader.next();
  return reader;
}

test('a frame may be read in part into its own memory, and in part elsewhere', () => {
  const reader = readerInFrame(new BufferPool({ poison: true }));

  const lent = reader.lendRest();
  reader.push(lent!.subarray(0, 50_000).fill(2));
  reader.next();
  reader.lendRest();
  reader.push(Buffer.alloc(80_000, 3));
  const frame = reader.next();

  const expected = Buffer.concat([Buffer.alloc(70_000, 1), Buffer.alloc(50_000, 2), Buffer.alloc(80_000, 3)]);
  expect([lent?.length, expected.equals(frame!), reader.lendRest()]).toEqual([130_000, true, undefined]);
});

test('the memory of a dropped frame returns to the pool only if the socket cannot write into it', () => {
  const [ofLent, ofOther] = [new BufferPool(), new BufferPool()];
  const lending = readerInFrame(ofLent);
  lending.lendRest();

  lending.drop();
  readerInFrame(ofOther).drop();

  expect([ofLent.keptBytes, ofOther.keptBytes > 0]).toEqual([0, true]);
});
