/**
 * Encodes the pieces of a snapshot as one byte string, because nodes exchange snapshots in chunks of another size. Each
 * piece has its length (4 bytes) and its bytes.
 */
import { concatBytes } from '@ottla/base';

const lengthBytes = 4;

export function framePieces(pieces: readonly Uint8Array[]): readonly Uint8Array[] {
  return pieces.map((piece) => {
    const framed = new Uint8Array(lengthBytes + piece.byteLength);
    new DataView(framed.buffer).setUint32(0, piece.byteLength);
    framed.set(piece, lengthBytes);
    return framed;
  });
}

/** Decodes the pieces, for any chunks. Undefined if bytes are missing or left over. */
export function unframePieces(chunks: readonly Uint8Array[]): readonly Uint8Array[] | undefined {
  const bytes = concatBytes(chunks);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const pieces: Uint8Array[] = [];
  let at = 0;
  while (at < bytes.byteLength) {
    if (at + lengthBytes > bytes.byteLength) return undefined;
    const end = at + lengthBytes + view.getUint32(at);
    if (end > bytes.byteLength) return undefined;
    pieces.push(bytes.subarray(at + lengthBytes, end));
    at = end;
  }
  return pieces;
}
