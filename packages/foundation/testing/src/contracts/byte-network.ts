/** The contract that every implementation of byte streams must satisfy. */
import type { ByteConnection, ByteListener, ByteNetwork, ConnectionHandler } from '@ottla/base';
import { describe, expect, it } from 'vitest';
import { bytes, text } from './latin1.ts';

/** A network under test. */
export interface ByteNetworkSubject {
  readonly network: ByteNetwork;
  /** An address of this machine, for example `127.0.0.1`. */
  readonly host: string;
  /** Waits for a promise that the network settles. With a virtual clock, this advances the time. */
  readonly wait: <Value>(promise: Promise<Value>) => Promise<Value>;
}

/** Records the events of one side, and waits until enough of them have arrived. */
class RecordingHandler implements ConnectionHandler {
  readonly connection: ByteConnection;
  readonly events: string[] = [];
  received = new Uint8Array(0);
  error: Error | undefined;
  plain = true;
  private inside = false;
  private readonly waiting: { readonly holds: () => boolean; readonly go: () => void }[] = [];

  constructor(connection: ByteConnection) {
    this.connection = connection;
  }

  data(chunk: Uint8Array): void {
    this.note('data', () => {
      const all = new Uint8Array(this.received.length + chunk.length);
      all.set(this.received);
      all.set(chunk, this.received.length);
      this.received = all;
      this.plain &&= Object.getPrototypeOf(chunk) === Uint8Array.prototype;
      chunk.fill(0xee);
    });
  }

  drained(): void {
    this.note('drained');
  }

  ended(): void {
    this.note('ended');
  }

  closed(error: Error | undefined): void {
    this.note('closed', () => {
      this.error = error;
    });
  }

  hasEvent(event: string): boolean {
    return this.events.includes(event);
  }

  until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.waiting.push({ holds, go: resolve });
      this.check();
    });
  }

  /** Runs calls of the connection, and fails if an event arrives during them. */
  act<Value>(calls: (connection: ByteConnection) => Value): Value {
    this.inside = true;
    const result = calls(this.connection);
    this.inside = false;
    return result;
  }

  private note(event: string, change?: () => void): void {
    if (this.inside) this.events.push(`${event} from inside a call`);
    this.events.push(event);
    change?.();
    this.check();
  }

  private check(): void {
    for (const { holds, go } of this.waiting) if (holds()) go();
  }
}

interface Pair {
  readonly near: RecordingHandler;
  readonly far: RecordingHandler;
  readonly listener: ByteListener;
}

async function joined({ network, host, wait }: ByteNetworkSubject): Promise<Pair> {
  const farSide = Promise.withResolvers<RecordingHandler>();
  const nearSide = Promise.withResolvers<RecordingHandler>();
  const recordFor = (side: typeof farSide) => (connection: ByteConnection) => {
    const handler = new RecordingHandler(connection);
    side.resolve(handler);
    return handler;
  };
  const listener = await wait(network.listen({ host, port: 0 }, recordFor(farSide)));
  const connection = await wait(network.connect({ ...listener.address, timeoutMs: 5000 }, recordFor(nearSide)));
  const [near, far] = await wait(Promise.all([nearSide.promise, farSide.promise]));
  if (near.connection !== connection) throw new Error('the connection has no handler');
  return { near, far, listener };
}

async function closeAll({ near, far, listener }: Pair, { wait }: ByteNetworkSubject): Promise<void> {
  near.connection.destroy();
  far.connection.destroy();
  await wait(Promise.all([near.until(() => near.hasEvent('closed')), far.until(() => far.hasEvent('closed'))]));
  await wait(listener.close());
}

/** Declares the contract tests for the network that `create` returns. */
export function byteNetworkContract(create: () => ByteNetworkSubject): void {
  /** Declares a test with an open connection. Both ends must report that they are closed afterwards. */
  const withPair = (name: string, check: (pair: Pair, subject: ByteNetworkSubject) => Promise<void> | void): void => {
    it(name, async () => {
      const subject = create();
      const pair = await joined(subject);
      await check(pair, subject);
      await closeAll(pair, subject);
    });
  };

  describe('the contract of byte streams', () => {
    withPair('bytes arrive in order, in both directions', async (pair, subject) => {
      pair.near.act((end) => end.write([bytes('one '), bytes(''), bytes('two')]));
      pair.far.act((end) => end.write([bytes('back')]));
      await subject.wait(pair.far.until(() => pair.far.received.length === 7));
      await subject.wait(pair.near.until(() => pair.near.received.length === 4));

      expect(text(pair.far.received)).toBe('one two');
      expect(text(pair.near.received)).toBe('back');
      expect(pair.near.plain).toBe(true);
    });

    withPair('both ends have the addresses of both ends', (pair) => {
      expect(pair.near.connection.remote).toEqual(pair.listener.address);
      expect(pair.far.connection.local).toEqual(pair.listener.address);
      expect(pair.far.connection.remote).toEqual(pair.near.connection.local);
    });

    withPair('a writer is told to pause while the reader is paused, and no byte is lost', async (pair, subject) => {
      pair.far.connection.pause();
      const chunk = new Uint8Array(64 * 1024).fill(7);
      let written = 0;
      let goOn = true;
      while (goOn && written < 256 * 1024 * 1024) {
        goOn = pair.near.act((end) => end.write([chunk]));
        written += chunk.length;
      }
      expect(goOn).toBe(false);
      expect(pair.near.connection.bufferedBytes).toBeGreaterThan(0);

      pair.far.connection.resume();
      await subject.wait(pair.near.until(() => pair.near.hasEvent('drained')));
      await subject.wait(pair.far.until(() => pair.far.received.length === written));

      expect(pair.near.connection.bufferedBytes).toBe(0);
      expect(pair.near.events.filter((event) => event.includes('inside'))).toEqual([]);
    });

    withPair('no data arrives while a reader is paused', async (pair, subject) => {
      pair.far.connection.pause();
      pair.near.connection.write([bytes('wait')]);
      pair.far.connection.write([bytes('go')]);
      await subject.wait(pair.near.until(() => pair.near.received.length === 2));
      expect(pair.far.received.length).toBe(0);

      pair.far.connection.resume();
      await subject.wait(pair.far.until(() => pair.far.received.length === 4));
    });

    withPair(
      'a writer is notified once for each write when its chunks can be reused, in order',
      async (pair, subject) => {
        const taken: number[] = [];

        for (const write of [1, 2, 3])
          pair.near.connection.write([bytes('ab'), bytes('c')], () => {
            taken.push(write);
          });
        await subject.wait(pair.far.until(() => pair.far.received.length === 9));
        pair.far.connection.write([bytes('back')]);
        await subject.wait(pair.near.until(() => pair.near.received.length === 4));

        expect(taken).toEqual([1, 2, 3]);
      },
    );

    withPair('chunks for a slow reader are in use until the connection is closed', async (pair, subject) => {
      pair.far.connection.pause();
      let writes = 0;
      let taken = 0;
      for (let goOn = true; goOn && writes < 4096; writes += 1)
        goOn = pair.near.connection.write([new Uint8Array(64 * 1024)], () => {
          taken += 1;
        });
      expect(taken).toBeLessThan(writes);

      pair.near.connection.destroy();
      await subject.wait(pair.near.until(() => pair.near.hasEvent('closed')));
      expect(taken).toBe(writes);

      let late = 0;
      pair.near.connection.write([bytes('late')], () => {
        late += 1;
      });
      expect(late).toBe(1);
    });

    it('an end that has ended still receives data', async () => {
      const subject = create();
      const { near, far, listener } = await joined(subject);
      near.act((end) => {
        end.write([bytes('question')]);
        end.end();
      });
      await subject.wait(far.until(() => far.hasEvent('ended')));
      expect(text(far.received)).toBe('question');

      far.act((end) => {
        end.write([bytes('response')]);
        end.end();
      });
      await subject.wait(
        Promise.all([near.until(() => near.hasEvent('closed')), far.until(() => far.hasEvent('closed'))]),
      );

      expect(text(near.received)).toBe('response');
      expect([near.error, far.error]).toEqual([undefined, undefined]);
      expect(near.events.at(-1)).toBe('closed');
      await subject.wait(listener.close());
    });

    it('both ends are notified of a destroyed connection, once and last', async () => {
      const subject = create();
      const { near, far, listener } = await joined(subject);
      near.act((end) => {
        end.destroy();
        end.destroy();
      });
      await subject.wait(near.until(() => near.hasEvent('closed')));
      await subject.wait(far.until(() => far.hasEvent('closed') || far.hasEvent('ended')));
      far.connection.destroy();
      await subject.wait(far.until(() => far.hasEvent('closed')));

      for (const handler of [near, far])
        expect(handler.events.filter((event) => event.startsWith('closed'))).toEqual(['closed']);
      expect(near.act((end) => end.write([bytes('late')]))).toBe(false);
      await subject.wait(listener.close());
    });

    it('only one listener can use a port, until it closes', async () => {
      const { network, host, wait } = create();
      const accept = (connection: ByteConnection): RecordingHandler => new RecordingHandler(connection);
      const listener = await wait(network.listen({ host, port: 0 }, accept));
      expect(listener.address.port).toBeGreaterThan(0);
      const again = { host, port: listener.address.port };

      await expect(wait(network.listen(again, accept))).rejects.toMatchObject({ code: 'addressInUse' });
      await wait(listener.close());
      const second = await wait(network.listen(again, accept));

      await wait(second.close());
    });

    withPair(
      'connections remain open when their listener closes, and no new ones are accepted',
      async (pair, subject) => {
        await subject.wait(pair.listener.close());

        const late = subject.network.connect(
          { ...pair.listener.address, timeoutMs: 5000 },
          (end) => new RecordingHandler(end),
        );
        await expect(subject.wait(late)).rejects.toMatchObject({ code: 'refused' });
        pair.near.connection.write([bytes('still')]);
        await subject.wait(pair.far.until(() => pair.far.received.length === 5));
      },
    );
  });
}
