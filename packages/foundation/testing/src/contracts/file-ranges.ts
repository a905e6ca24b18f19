/** The contract of a file system with `pages` and a network, which send ranges of files together. */
import type { ByteConnection, ConnectionHandler, FileHandle, FileRange, FileSystem } from '@ottla/base';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ByteNetworkSubject } from './byte-network.ts';

/** The ports under test. */
export interface FileRangeSubject extends ByteNetworkSubject {
  readonly files: FileSystem;
  /** An empty directory. */
  readonly root: string;
  /** Drops the pages of a synced file from memory. False if its file system cannot do that. */
  readonly evict: (path: string) => boolean;
}

/** More than the sockets of both sides hold. */
const largeBytes = 24 * 1024 * 1024;

/** Declares the tests. */
export function fileRangeContract(create: () => Promise<FileRangeSubject>): void {
  describe('ranges of files', () => {
    it('ranges and bytes arrive in their order, also at a reader that begins late', async () => {
      const { sender, reader, file, content, wait, rangeOf, direct } = await staged(await create(), largeBytes);
      const taken: string[] = [];
      reader.connection.pause();

      const hasRoom = sender.connection.write([text('head'), rangeOf(5, 3), text('-'), rangeOf(0, largeBytes)], () =>
        taken.push('first'),
      );
      sender.connection.write([text('tail')], () => taken.push('second'));
      const bufferedBytes = sender.connection.bufferedBytes;
      sender.connection.end();
      reader.connection.resume();
      await wait(reader.done);

      const expected = Buffer.concat([text('head'), content.subarray(5, 8), text('-'), content, text('tail')]);
      expect(expected.equals(Buffer.concat(reader.chunks))).toBe(true);
      expect([hasRoom, bufferedBytes > largeBytes / 2, sender.drains]).toEqual([false, true, 1]);
      expect(taken).toEqual(['first', 'second']);
      expect(direct.bytes).toBeGreaterThan(0.9 * largeBytes);
      await wait(file.close());
    });

    it('pages that are not in memory are reported, and still arrive', async ({ skip }) => {
      const subject = await create();
      const { sender, reader, file, content, wait, rangeOf } = await staged(subject, 3_000_000);
      const cached = file.pages?.cachedBytes(2_000_000, 100);
      if (!subject.evict(file.path)) skip('the temporary directory is in memory');

      const evicted = file.pages?.cachedBytes(2_000_000, 100);
      sender.connection.write([rangeOf(1, content.length - 1)]);
      sender.connection.end();
      await wait(reader.done);

      expect([cached, evicted]).toEqual([100, 0]);
      expect(content.subarray(1).equals(Buffer.concat(reader.chunks))).toBe(true);
      await wait(file.close());
    });

    it('a range of a removed file arrives whole', async () => {
      const subject = await create();
      const { sender, reader, file, content, wait, rangeOf } = await staged(subject, 100_000);

      await wait(subject.files.remove(file.path));
      sender.connection.write([rangeOf(0, content.length)]);
      sender.connection.end();
      await wait(reader.done);

      expect(content.equals(Buffer.concat(reader.chunks))).toBe(true);
      await wait(file.close());
    });

    it.each([
      ['is not intact', { isIntact: () => false }],
      ['lies behind the end of its file', { position: 1_000_000 }],
    ])('nothing follows a range that %s, and the connection ends with an error', async (_, changes) => {
      const { sender, reader, file, wait, rangeOf } = await staged(await create(), 1000);
      let [taken, failures] = [0, 0];

      sender.connection.write(
        [{ ...rangeOf(0, 1000), ...changes, failed: () => (failures += 1) }, text('tail')],
        () => (taken += 1),
      );
      const [error] = await wait(Promise.all([sender.closing, reader.done]));

      expect(error?.message).toContain(file.path);
      expect([Buffer.concat(reader.chunks).length, taken, failures]).toEqual([0, 1, 1]);
      await wait(file.close());
    });

    it('a range is given back when its reader disconnects', async () => {
      const { sender, reader, file, wait, rangeOf } = await staged(await create(), largeBytes);
      let taken = 0;
      reader.connection.pause();

      sender.connection.write([rangeOf(0, largeBytes)], () => (taken += 1));
      reader.connection.destroy();
      await wait(sender.closing);

      expect(taken).toBe(1);
      await wait(file.close());
    });

    it('the version of a file shows a write, and tells it from a new name', async () => {
      const { files, root, wait } = await create();
      const file = await wait(files.open(`${root}/first`, 'create'));
      const other = await wait(files.open(`${root}/other`, 'create'));
      const empty = file.pages?.version();

      await wait(file.write([text('abc')], 0));
      const written = file.pages?.version();
      await wait(files.rename(file.path, `${root}/second`));
      const renamed = file.pages?.version();

      expect([empty?.size, written?.size]).toEqual([0, 3]);
      expect(renamed).toMatchObject({ file: written?.file, written: written?.written });
      expect(other.pages?.version()?.file).not.toBe(written?.file);
      await wait(Promise.all([file.close(), other.close()]));
      expect([file.pages?.version(), file.pages?.cachedBytes(0, 1)]).toEqual([undefined, 0]);
    });
  });
}

const text = (value: string): Uint8Array => new TextEncoder().encode(value);

/** One side of a connection. */
class Side implements ConnectionHandler {
  readonly connection: ByteConnection;
  readonly chunks: Uint8Array[] = [];
  /** Resolves when no more data can arrive. */
  readonly done: Promise<void>;
  readonly closing: Promise<Error | undefined>;
  drains = 0;
  ended: () => void = () => undefined;
  closed: (error: Error | undefined) => void = () => undefined;

  constructor(connection: ByteConnection) {
    this.connection = connection;
    this.closing = new Promise((resolve) => (this.closed = resolve));
    this.done = Promise.race([
      new Promise<void>((resolve) => (this.ended = resolve)),
      this.closing.then(() => undefined),
    ]);
    onTestFinished(() => connection.destroy());
  }

  data(chunk: Uint8Array): void {
    this.chunks.push(chunk.slice());
  }

  drained(): void {
    this.drains += 1;
  }
}

interface Stage extends Pick<FileRangeSubject, 'wait'> {
  /** The accepted side. */
  readonly sender: Side;
  readonly reader: Side;
  readonly file: FileHandle;
  readonly content: Buffer;
  readonly direct: { bytes: number };
  readonly rangeOf: (position: number, byteLength: number) => FileRange;
}

/** A file in which each word has its own number, and a connection. */
async function staged({ files, root, network, host, wait }: FileRangeSubject, bytes: number): Promise<Stage> {
  const words = new Uint32Array(bytes / 4).map((_, index) => index);
  const content = Buffer.from(words.buffer);
  const writer = await wait(files.open(`${root}/segment`, 'create'));
  await wait(
    writer
      .write([content], 0)
      .then(() => writer.sync())
      .then(() => writer.close()),
  );
  const file = await wait(files.open(writer.path, 'read'));
  const sides = new Map<string, (side: Side) => void>();
  const sideOf = (name: string): Promise<Side> => new Promise((resolve) => sides.set(name, resolve));
  const both = Promise.all([sideOf('sender'), sideOf('reader')]);
  const start = (name: string) => (connection: ByteConnection) => {
    const side = new Side(connection);
    sides.get(name)?.(side);
    return side;
  };
  const listener = await wait(network.listen({ host, port: 0 }, start('sender')));
  await wait(network.connect({ ...listener.address, timeoutMs: 5000 }, start('reader')));
  const [sender, reader] = await wait(both);
  await wait(listener.close());
  const direct = { bytes: 0 };
  const rangeOf = (position: number, byteLength: number): FileRange => ({
    ...{ file, position, byteLength, isIntact: () => true, failed: () => undefined },
    sentDirectly: (count) => (direct.bytes += count),
  });
  return { sender, reader, file, content, direct, rangeOf, wait };
}
