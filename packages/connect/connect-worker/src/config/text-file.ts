/** Reads small text files, as editors save them. */
import { readFileSync, statSync } from 'node:fs';
import { decodeText, fileSystemError, notUtf8 } from '@ottla/base';
import { ConnectConfigError } from '@ottla/connect';
import { connectorConfigBytesMax } from '../limits.ts';

export function readTextFile(path: string): string {
  return textOfFile(readSmallFile(path), path);
}

export function readSmallFile(path: string): Buffer {
  try {
    const status = statSync(path);
    if (status.size <= connectorConfigBytesMax && !status.isCharacterDevice()) return readFileSync(path);
  } catch (cause) {
    throw new ConnectConfigError(fileSystemError('read', path, cause).message, { cause });
  }
  throw new ConnectConfigError(`${path} is no file of at most ${connectorConfigBytesMax} bytes. Is it the right one?`);
}

/** UTF-8 or UTF-16, without the byte-order mark. Java also saves `.properties` in ISO 8859-1. */
export function textOfFile(bytes: Buffer, path: string): string {
  const text = decodeText(bytes);
  if (text !== undefined) return text;
  if (path.endsWith('.properties') && !bytes.includes(0)) return bytes.toString('latin1');
  throw new ConnectConfigError(notUtf8(path));
}
