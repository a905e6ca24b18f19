/**
 * The file of a saved snapshot: all metadata of a cluster, readable by every later version.
 *
 *     file  := "OTTLASNP" version(4) frame*              numbers are big-endian; the version is 1
 *     frame := length(4) checksum(4) kind(1) content     length counts kind and content; CRC-32C over both
 *
 * | kind | content |
 * |---|---|
 * | 1 | JSON: `clusterId`, `position`, `savedAtMs`; the first frame |
 * | 2 | records of the metadata, as they are stored |
 * | 3 | JSON: `records`, how many there are; the last frame |
 */
import { messageOf } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import { NodeError } from '../node-error.ts';

export interface SnapshotDescription {
  readonly clusterId: string;
  /** The last position of the metadata in the file. */
  readonly position: number;
  readonly savedAtMs: number;
}

/** The content of a complete file with valid checksums. */
export interface SavedSnapshot extends SnapshotDescription {
  readonly parts: readonly Uint8Array[];
  readonly recordCount: number;
}

const magic = new TextEncoder().encode('OTTLASNP');
const formatVersion = 1;
const headBytes = magic.byteLength + 4;
const frameHeadBytes = 9;
const kind = { description: 1, records: 2, end: 3 } as const;

/** Creates the parts of a file, which are written one after another. */
export interface SnapshotWriter {
  readonly head: Uint8Array;
  readonly recordCount: number;
  part(records: Uint8Array, count: number): Uint8Array;
  /** The last frame. A file without it is incomplete. */
  end(): Uint8Array;
}

export function snapshotWriter(description: SnapshotDescription): SnapshotWriter {
  let recordCount = 0;
  return {
    head: headOf(description),
    get recordCount() {
      return recordCount;
    },
    part: (records, count) => {
      recordCount += count;
      return frame(kind.records, records);
    },
    end: () => frame(kind.end, json({ records: recordCount })),
  };
}

function headOf(description: SnapshotDescription): Uint8Array {
  const head = new Uint8Array(headBytes);
  head.set(magic);
  new DataView(head.buffer).setUint32(magic.byteLength, formatVersion);
  return Buffer.concat([head, frame(kind.description, json(description))]);
}

/** Throws a `NodeError` (`snapshot`) with the position of the fault in the file. */
export function readSnapshotFile(path: string, file: Uint8Array): SavedSnapshot {
  const bad = (what: string): NodeError =>
    new NodeError('snapshot', `${path} cannot be restored: ${what}; nothing was changed; use another copy of the file`);
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  if (file.byteLength < headBytes || magic.some((byte, at) => file[at] !== byte))
    throw bad('it is no snapshot of `ottla snapshot save`');
  const version = view.getUint32(magic.byteLength);
  if (version !== formatVersion) throw bad(`it is in format ${version}, and this version reads ${formatVersion}`);
  let description: SnapshotDescription | undefined;
  const parts: Uint8Array[] = [];
  for (let at = headBytes; at + frameHeadBytes <= file.byteLength;) {
    const end = at + 8 + view.getUint32(at);
    if (end > file.byteLength || end < at + frameHeadBytes) break;
    if (view.getUint32(at + 4) !== nodeCrc32c(file.subarray(at + 8, end))) throw bad(`it is damaged at byte ${at}`);
    const content = file.subarray(at + frameHeadBytes, end);
    const found = file[at + 8];
    if (found === kind.records) parts.push(content);
    else if (found === kind.description) description = parsed(content) as SnapshotDescription;
    else if (found === kind.end && description !== undefined && end === file.byteLength)
      return { ...description, parts, recordCount: (parsed(content) as { records: number }).records };
    else throw bad(`it has something unknown at byte ${at}`);
    at = end;
  }
  throw bad(`it ends after ${file.byteLength} bytes, before its last part`);

  function parsed(content: Uint8Array): unknown {
    try {
      return JSON.parse(new TextDecoder().decode(content));
    } catch (error) {
      throw bad(messageOf(error));
    }
  }
}

function frame(of: number, content: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(frameHeadBytes + content.byteLength);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, 1 + content.byteLength);
  bytes[8] = of;
  bytes.set(content, frameHeadBytes);
  view.setUint32(4, nodeCrc32c(bytes.subarray(8)));
  return bytes;
}

function json(value: object): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}
