/**
 * Sockets in a folder that only one user can enter, for the processes of one machine.
 *
 * A socket cannot always be at its path: the path may be too long, some shared folders of virtual machines have no sockets, and Windows has
 * named pipes instead. The path is then a regular file that contains the real name of the socket.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { lstatSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { connect, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { messageOf, NetworkError } from '@ottla/base';
import { socketPathBytesMax } from '../limits.ts';

/**
 * After a `statSync` of a socket without `bigint`, Node 26.4, though no longer 26.8, leaves symbolic links unresolved in the next
 * imports. With pnpm or workspaces, the application would then load a package twice.
 */
const statOptions = { bigint: true, throwIfNoEntry: false } as const;

const temporaryPrefix = 'ottla-socket-';

/** Listens at `path`, and replaces what an earlier process has left there. Throws a `NetworkError`. */
export async function listenOnSocket(server: Server, path: string): Promise<void> {
  // Node removes the name under which it has listened when the server closes. By then, `path` may belong to the next process.
  const staged = `${path}.${randomBytes(3).toString('hex')}`;
  try {
    const canBeThere = process.platform !== 'win32' && fits(staged);
    const isThere =
      canBeThere &&
      (await listen(server, staged).then(
        () => true,
        () => false,
      ));
    if (!isThere) writeFileSync(staged, await listenElsewhere(server));
    removeLeftOver(path);
    renameSync(staged, path);
  } catch (cause) {
    server.close();
    throw new NetworkError('io', `cannot listen on the socket ${path}: ${messageOf(cause)}`, { cause });
  }
  let count = 0;
  // ACLs, quotas and logs treat such a client as one that has connected through the loopback interface.
  server.prependListener('connection', (socket: Socket) => {
    count = (count % 65_535) + 1;
    Object.defineProperties(socket, { remoteAddress: { value: '127.0.0.1' }, remotePort: { value: count } });
  });
}

/** The name to pass to `net.connect` for a socket of `listenOnSocket`. Throws the error of the system. */
export function socketNameAt(path: string): string {
  const found = statSync(path, statOptions);
  if (found?.isFile() === true) {
    const name = readFileSync(path, 'utf8');
    // The file outlives a killed process. Once a reboot has removed the temporary folder, any user can create one with that name.
    if (
      process.platform !== 'win32' &&
      ![Number(found.uid), process.geteuid?.()].includes(lstatSync(dirname(name)).uid)
    )
      throw new Error(`the socket ${name} belongs to another user than ${path}; restart the application`);
    return name;
  }
  // The error of the system, EINVAL, would not say what to do.
  if (!fits(path))
    throw new Error(`${path} is missing, or too long for a socket; reach its directory by the same path as the node`);
  return path;
}

/** Resolves with the name of the socket. It is random, so no other user can take it first. */
async function listenElsewhere(server: Server): Promise<string> {
  if (process.platform === 'win32') {
    const pipe = `\\\\.\\pipe\\ottla-${randomBytes(16).toString('hex')}`;
    await listen(server, pipe);
    return pipe;
  }
  const parent = fits(join(tmpdir(), `${temporaryPrefix}XXXXXX/socket`)) ? tmpdir() : '/tmp';
  const folder = mkdtempSync(join(parent, temporaryPrefix));
  server.once('close', () => rmSync(folder, { recursive: true, force: true }));
  await listen(server, join(folder, 'socket'));
  return join(folder, 'socket');
}

/** Removes the temporary folder of a process that was killed. In a copy of a directory, the file names the socket of the original. */
function removeLeftOver(path: string): void {
  if (statSync(path, statOptions)?.isFile() !== true) return;
  const name = readFileSync(path, 'utf8');
  if (!new RegExp(`/${temporaryPrefix}\\w{6}/socket$`).test(name)) return;
  const probe = connect(name, () => probe.destroy());
  probe.on('error', () => void rm(dirname(name), { recursive: true, force: true }).catch(() => undefined));
}

/** Without `exclusive`, the primary of `node:cluster` would own the socket, and keep it after this process has ended. */
async function listen(server: Server, path: string): Promise<void> {
  await once(server.listen({ path, exclusive: true }), 'listening');
}

function fits(path: string): boolean {
  return Buffer.byteLength(path) <= socketPathBytesMax;
}
