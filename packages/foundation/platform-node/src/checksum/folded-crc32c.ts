/**
 * Shortens long input to a few hundred bytes with the same CRC-32C.
 *
 * A CRC is the remainder of a polynomial division. It does not change if the input is first replaced by its remainder for a multiple
 * of the CRC's polynomial. This multiple has only six terms:
 *
 *   x^209 + x^144 + x^54 + x^39 + x^14 + 1
 *
 * Its square is a multiple too, and has the same terms with doubled exponents. After enough squarings the terms are whole bytes
 * apart. Each byte of the quotient is then a byte of the input XOR five earlier bytes of the quotient, without a table or a shift.
 *
 *   memory:   remainder | zeros | input, which becomes the quotient
 */
import type { Crc32c } from '@ottla/base';
import { createDivisionProgram, type DivisionProgram, stepBytes } from './division-program.ts';

const degree = 209;
const lowerExponents = [0, 14, 39, 54, 144];
/** A power of two. With less, a load waits for the store of an earlier step. With more, the remainder grows. */
const bytesPerExponent = 2;
const degreeBytes = degree * bytesPerExponent;
/** The quotient consists of whole steps, so a part of one may remain too. */
const remainderRoomBytes = (Math.ceil(degreeBytes / stepBytes) + 1) * stepBytes;
const inputAt = 2 * remainderRoomBytes;
/** Longer input is folded in pieces, which fit into the program's memory. */
const pieceBytesMax = 56 * 1024;
/** As `previous`, this starts a CRC with an empty register. The remainder already contains the real start value. */
const emptyRegister = 0xffff_ffff;

/** Shorter input gains nothing. */
export const foldedBytesMin = 8192;

/** The same function as `plain`, which gets only the remainders. Throws like `createDivisionProgram`. */
export function createFoldedCrc32c(plain: Crc32c): Crc32c {
  const program = createDivisionProgram(lowerExponents.map((exponent) => exponent * bytesPerExponent));
  return (bytes, previous = 0) => {
    let crc = previous;
    for (let at = 0; at < bytes.length; at += pieceBytesMax) {
      const piece = bytes.length <= pieceBytesMax ? bytes : bytes.subarray(at, at + pieceBytesMax);
      crc = piece.length < foldedBytesMin ? plain(piece, crc) : plain(remainderOf(program, piece, crc), emptyRegister);
    }
    return crc;
  };
}

/** The result is valid until the next call. */
function remainderOf({ memory, run }: DivisionProgram, piece: Uint8Array, previous: number): Uint8Array {
  const remainderBytes = degreeBytes + ((piece.length - degreeBytes) % stepBytes);
  const quotientEnd = inputAt + piece.length - remainderBytes;
  memory.set(piece, inputAt);
  // The register of a CRC starts as the complement of `previous`, which acts on the first four bytes.
  for (let index = 0; index < 4; index += 1)
    memory[inputAt + index] = (piece[index] as number) ^ (~previous >>> (8 * index));
  memory.copyWithin(0, quotientEnd, quotientEnd + remainderBytes);
  memory.fill(0, quotientEnd, quotientEnd + remainderBytes);
  run(inputAt - degreeBytes, inputAt, quotientEnd);
  run(quotientEnd - degreeBytes, 0, remainderBytes);
  return memory.subarray(0, remainderBytes);
}
