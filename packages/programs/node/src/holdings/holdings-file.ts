/**
 * `lock/holdings`: the current holdings of the node's own clients, as a line with a checksum and a line of JSON.
 *
 * The file is overwritten in place and never synced, because it only has to survive the process. If it is missing, outdated or torn,
 * as after a power loss, the holdings end at their timeouts.
 */
import { type FileHandle, messageOf, type Platform, setNewest } from '@ottla/base';
import { holdingsMax } from '../limits.ts';
import { type Holding, keyOf } from './holding.ts';

type Ports = Pick<Platform, 'files' | 'crc32c' | 'logger'>;

function pathIn(directory: string): string {
  return `${directory}/lock/holdings`;
}

/** Passes the holdings of the last process to `release`, and then removes their file. */
export async function takeHoldings(
  { files, crc32c }: Ports,
  directory: string,
  release: (holdings: readonly Holding[]) => Promise<void>,
): Promise<void> {
  const path = pathIn(directory);
  const bytes = await files.readFile(path).catch(() => undefined);
  if (bytes === undefined) return;
  const [checksum, json = ''] = new TextDecoder().decode(bytes).split('\n');
  if (json !== '' && checksum === String(crc32c(Buffer.from(json)))) await release(JSON.parse(json) as Holding[]);
  // The file is overwritten later if it cannot be removed.
  await files.remove(path).catch(() => undefined);
}

export class HoldingsFile {
  readonly #ports: Ports;
  readonly #path: string;
  readonly #isSessionOpen: (sessionId: number) => boolean;
  /** The holdings by `keyOf`. `stream` identifies the last stream that has reported the holding. */
  readonly #entries = new Map<string, { readonly holding: Holding; readonly stream: object }>();
  /** Opened with the first client, so that a holding is saved by a single write, before its client can act on it. */
  #file: Promise<FileHandle> | undefined;
  /** At most one write is in flight, and one more waits. */
  #writing = Promise.resolve();
  #isWriteWaiting = false;
  #isClosed = false;

  constructor(ports: Ports, directory: string, isSessionOpen: (sessionId: number) => boolean) {
    this.#ports = ports;
    this.#path = pathIn(directory);
    this.#isSessionOpen = isSessionOpen;
  }

  open(): void {
    if (this.#file === undefined) this.#save();
  }

  add(holding: Holding, stream: object): void {
    const key = keyOf(holding);
    const isKnown = JSON.stringify(this.#entries.get(key)?.holding) === JSON.stringify(holding);
    if (holding.kind === 'session') this.#dropEndedSessions();
    setNewest(this.#entries, key, { holding, stream }, holdingsMax);
    if (!isKnown) this.#save();
  }

  /** A client that reconnects may end its old stream after it has opened the new one. The holding then stays. */
  remove(holding: Holding, stream: object): void {
    const key = keyOf(holding);
    if (this.#entries.get(key)?.stream !== stream) return;
    this.#entries.delete(key);
    this.#save();
  }

  /** Call it after the clients have closed, and before the directory is released. Never rejects. */
  async close(): Promise<void> {
    this.#dropEndedSessions();
    if (this.#file !== undefined) this.#save();
    this.#isClosed = true;
    await this.#writing;
    // A file that could not be opened was reported by the first write.
    await this.#file?.then((file) => file.close()).catch(() => undefined);
  }

  /** Forgets the sessions that have ended. `remove` misses them, because a session outlives its stream and can expire by itself. */
  #dropEndedSessions(): void {
    for (const [key, { holding }] of this.#entries)
      if (holding.kind === 'session' && !this.#isSessionOpen(holding.sessionId)) this.#entries.delete(key);
  }

  #save(): void {
    if (this.#isWriteWaiting || this.#isClosed) return;
    this.#isWriteWaiting = true;
    const { files, crc32c, logger } = this.#ports;
    const opening = (this.#file ??= files.open(this.#path, 'write'));
    const write = async (): Promise<void> => {
      this.#isWriteWaiting = false;
      const json = JSON.stringify([...this.#entries.values()].map(({ holding }) => holding));
      await (await opening).write([Buffer.from(`${crc32c(Buffer.from(json))}\n${json}\n`)], 0);
    };
    this.#writing = Promise.allSettled([opening, this.#writing])
      .then(write)
      .catch((error: unknown) => logger.warn('holdings.not_saved', { path: this.#path, reason: messageOf(error) }));
  }
}
