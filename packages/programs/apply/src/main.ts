/** Reads a cluster file and its schema files from the real disk, as editors save them. */
import { createReadStream } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, resolve } from 'node:path';
import { decodeText, fileSystemError, messageOf, notUtf8 } from '@ottla/base';
import { ApplyError } from './apply-error.ts';
import { parseClusterFile } from './file/cluster-file.ts';
import { clusterFileBytesMax } from './limits.ts';
import type { ClusterFile } from './model.ts';

/** `-` is standard input. Rejects with an `ApplyError` that has all problems which show without a cluster. */
export async function readClusterFile(path: string): Promise<ClusterFile> {
  const name = path === '-' ? 'standard input' : path;
  const text = await (path === '-' ? readText(name, process.stdin) : readText(resolve(path))).catch(
    (error: unknown) => {
      throw new ApplyError('invalidFile', name, [{ line: undefined, message: messageOf(error) }]);
    },
  );
  return parseClusterFile(name, text, {
    nowMs: Date.now(),
    isAddress: (host) => isIP(host) !== 0,
    // A file that was written on Windows works everywhere.
    readText: (other) => readText(resolve(dirname(path), other.replaceAll('\\', '/'))),
  });
}

async function readText(path: string, stream: AsyncIterable<Buffer> = createReadStream(path)): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of stream) {
      chunks.push(chunk);
      length += chunk.length;
      if (length > clusterFileBytesMax) break;
    }
  } catch (error) {
    throw fileSystemError('read', path, error);
  }
  if (length > clusterFileBytesMax) throw new Error(`${path} has more than ${clusterFileBytesMax} bytes; split it`);
  const text = decodeText(Buffer.concat(chunks));
  if (text === undefined) throw new Error(notUtf8(path));
  // A checkout with other line ends must not look like a change.
  return text.replace(/\r\n?/g, '\n');
}
