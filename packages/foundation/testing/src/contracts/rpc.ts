/**
 * The contract that every implementation of the RPC port must satisfy. Messages are plain bytes here; the codecs have
 * tests of their own.
 */
import {
  NetworkError,
  type RpcChannel,
  RpcError,
  type RpcListener,
  type RpcNetwork,
  type RpcRegistration,
  type RpcServerHandler,
  type RpcStream,
  serve,
} from '@ottla/base';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EventRecorder } from './event-recorder.ts';
import { echo, uncopied } from './rpc-methods.ts';

/** An implementation under test. */
export interface RpcSubject {
  readonly network: RpcNetwork;
  /** Waits for a promise that the network settles. With a virtual clock, this advances the time. */
  wait<Value>(promise: Promise<Value>): Promise<Value>;
}

const host = '127.0.0.1';
const messageBytesMax = 4 * 1024 * 1024;
const chunk = new Uint8Array(64 * 1024).fill(7);

/** A served call: the server's stream, and the events that it received. */
interface Served extends EventRecorder {
  stream: RpcStream<Uint8Array>;
}

/** Declares the contract tests for the implementation that `create` returns. */
export function rpcContract(create: () => RpcSubject): void {
  const connectionsMax = 3;
  const limits = { messageBytesMax, streamsPerConnectionMax: 100, connectionsMax, healthAndReflection: false };

  describe('the contract of the RPC port', () => {
    let subject: RpcSubject;
    let listener: RpcListener;
    let channel: RpcChannel;

    beforeEach(() => {
      subject = create();
    });
    afterEach(async () => {
      channel.close();
      await subject.wait(listener.close(0));
    });

    async function listen(registrations: readonly RpcRegistration[]): Promise<void> {
      listener = await subject.network.listen({ host, port: 0, ...limits }, registrations);
      channel = subject.network.channel({ host, port: listener.address.port, messageBytesMax });
    }

    async function listenWith(handler: RpcServerHandler<Uint8Array, Uint8Array>): Promise<void> {
      await listen([serve(echo, handler), serve(uncopied, handler)]);
    }

    /** Starts a server that sends nothing, and returns its first call. */
    async function listenSilently(): Promise<{ readonly first: Promise<Served> }> {
      const { promise: first, resolve: hand } = Promise.withResolvers<Served>();
      await listenWith((stream) => {
        const served = Object.assign(new EventRecorder(), { stream });
        hand(served);
        return served;
      });
      return { first };
    }

    /** Opens a call to a server that sends nothing, and writes one message. */
    async function openSilentCall(method = echo) {
      const { first } = await listenSilently();
      const recorder = new EventRecorder();
      const stream = channel.open(method, recorder);
      stream.write(chunk);
      return { recorder, stream, served: await subject.wait(first) };
    }

    const responding: RpcServerHandler<Uint8Array, Uint8Array> = (stream) => ({
      message: (message) => void stream.write(message),
      drained: () => undefined,
      ended: () => stream.end(),
      failed: () => undefined,
    });

    it('a unary call gets a response', async () => {
      await listenWith(responding);
      const response = await subject.wait(channel.unary(echo, Uint8Array.of(1, 2, 3)));
      expect([...response]).toEqual([1, 2, 3]);
    });

    it('an empty message is valid', async () => {
      await listenWith(responding);
      const response = await subject.wait(channel.unary(echo, new Uint8Array(0)));
      expect(response.length).toBe(0);
    });

    it('the messages of a stream arrive in order, followed by its end', async () => {
      await listenWith(responding);
      const recorder = new EventRecorder();
      const stream = channel.open(echo, recorder);
      for (let index = 0; index < 100; index += 1) stream.write(Uint8Array.of(index));
      stream.end();

      await subject.wait(recorder.received('ended'));

      expect(recorder.messages.map(([first]) => first)).toEqual(Array.from({ length: 100 }, (_, index) => index));
      expect(recorder.events.at(-1)).toBe('ended');
    });

    it('an error of the server reaches the client with its status, message and code', async () => {
      const error = new RpcError('failedPrecondition', 'Nobody leads it; ask node 3.', { kafkaCode: 6 });
      await listenWith((stream) => {
        stream.abort(error);
        return new EventRecorder();
      });

      const failure = await subject.wait(channel.unary(echo, chunk).catch((thrown: unknown) => thrown));

      expect(failure).toBeInstanceOf(RpcError);
      expect(failure).toMatchObject({ code: error.code, message: error.message, kafkaCode: 6 });
    });

    it('an exception in a handler ends the call as internal', async () => {
      await listenWith(() => {
        throw new Error('broken');
      });
      const failure = await subject.wait(channel.unary(echo, chunk).catch((thrown: unknown) => thrown));
      expect(failure).toMatchObject({ code: 'internal' });
    });

    it('a call of an unknown method is unimplemented', async () => {
      await listen([]);
      const failure = await subject.wait(channel.unary(echo, chunk).catch((thrown: unknown) => thrown));
      expect(failure).toMatchObject({ code: 'unimplemented' });
    });

    it('a call to a port without a listener is unavailable', async () => {
      await listenWith(responding);
      const { port } = listener.address;
      await subject.wait(listener.close(0));
      const nowhere = subject.network.channel({ host, port, messageBytesMax });
      const failure = await subject.wait(nowhere.unary(echo, chunk).catch((thrown: unknown) => thrown));
      expect(failure).toMatchObject({ code: 'unavailable', isUnprocessed: true });
      nowhere.close();
    });

    it('a call that exceeds its deadline fails at both ends', async () => {
      const { first } = await listenSilently();
      const recorder = new EventRecorder();
      const stream = channel.open(echo, recorder, { deadlineMs: 100 });
      stream.write(chunk);

      await subject.wait(recorder.received('failed'));
      const served = await subject.wait(first);
      await subject.wait(served.received('failed'));

      expect(recorder.error?.code).toBe('deadlineExceeded');
    });

    it('the server has the remaining time and the metadata of a call', async () => {
      const calls: unknown[] = [];
      await listenWith((stream, call) => {
        calls.push(call);
        return responding(stream, call);
      });
      const metadata = new Map(Object.entries({ 'client-id': 'a', name: 'zoë 名' }));
      await subject.wait(channel.unary(echo, chunk, { deadlineMs: 5_000, metadata }));
      const [call] = calls as { deadlineMs: number; metadata: Map<string, string>; peer: string }[];
      expect(call?.metadata.get('client-id')).toBe('a');
      expect(call?.metadata.get('name')).toBe('zoë 名');
      expect(call?.peer).not.toBe('');
      expect(call?.deadlineMs).toBeGreaterThan(1_000);
      expect(call?.deadlineMs).toBeLessThanOrEqual(6_000);
    });

    it('the server is notified of a cancelled call, and the client gets nothing more', async () => {
      const { recorder, stream, served } = await openSilentCall();
      await subject.wait(served.received('message'));

      stream.abort(new RpcError('cancelled', 'no longer wanted'));
      await subject.wait(served.received('failed'));

      expect(served.error?.code).toBe('cancelled');
      expect(recorder.events).toEqual([]);
    });

    it('the signal of a unary call cancels it at both ends', async () => {
      const { first } = await listenSilently();
      const closing = new AbortController();
      const call = channel.unary(echo, chunk, { signal: closing.signal }).catch((thrown: unknown) => thrown);
      const served = await subject.wait(first);
      await subject.wait(served.received('ended'));

      closing.abort();
      await subject.wait(served.received('failed'));

      expect(await call).toMatchObject({ code: 'cancelled' });
    });

    it('the response may arrive before the client has ended, and ends the call', async () => {
      const { recorder, served } = await openSilentCall();
      await subject.wait(served.received('message'));

      served.stream.write(Uint8Array.of(9));
      served.stream.end();
      await subject.wait(recorder.received('ended'));

      expect(recorder.messages.map((message) => [...message])).toEqual([[9]]);
    });

    it('a server that pauses makes the client wait, and no message is lost', async () => {
      const { first } = await listenSilently();
      const recorder = new EventRecorder();
      const stream = channel.open(echo, recorder);
      stream.write(Uint8Array.of(0));
      const served = await subject.wait(first);
      served.stream.pause();

      let sent = 0;
      let goOn = true;
      while (goOn && sent < 1_000) {
        goOn = stream.write(chunk);
        sent += 1;
      }
      const drained = recorder.events.length;
      served.stream.resume();
      await subject.wait(served.until(({ messages }) => messages.filter(({ length }) => length > 1).length === sent));

      expect(goOn).toBe(false);
      expect(drained).toBe(0);
      await subject.wait(recorder.received('drained'));
    });

    it('a client that pauses makes the server wait, and no message is lost (FAULT-163)', async () => {
      const { first } = await listenSilently();
      const recorder = new EventRecorder();
      const stream = channel.open(echo, recorder);
      stream.pause();
      stream.write(chunk);
      const served = await subject.wait(first);

      let sent = 0;
      let goOn = true;
      while (goOn && sent < 1_000) {
        goOn = served.stream.write(chunk);
        sent += 1;
      }
      expect(goOn).toBe(false);
      expect(recorder.messages).toHaveLength(0);
      stream.resume();
      await subject.wait(recorder.until(({ messages }) => messages.length === sent));
      await subject.wait(served.received('drained'));
    });

    it('uncopied messages arrive complete and in order, and each is released once', async () => {
      const { recorder, served } = await openSilentCall(uncopied);
      const released = [0, 0, 0];
      const { promise: allReleased, resolve: all } = Promise.withResolvers<void>();

      for (const index of released.keys()) {
        served.stream.write(new Uint8Array(chunk.length).fill(index), () => {
          released[index] = (released[index] ?? 0) + 1;
          if (index === 2) all();
        });
        served.stream.write(Uint8Array.of(index));
      }
      served.stream.end();
      await subject.wait(allReleased);
      await subject.wait(recorder.received('ended'));

      expect(recorder.messages.map((message) => `${message.length} of ${message[0]}`)).toEqual(
        [0, 1, 2].flatMap((index) => [`${chunk.length} of ${index}`, `1 of ${index}`]),
      );
      expect(released).toEqual([1, 1, 1]);
    });

    it('an uncopied message to an ended call is released immediately', async () => {
      const { recorder, stream, served } = await openSilentCall(uncopied);
      served.stream.end();
      await subject.wait(recorder.received('ended'));
      let released = 0;

      served.stream.write(chunk, () => {
        released += 1;
      });
      stream.write(chunk, () => {
        released += 1;
      });

      expect(released).toBe(2);
    });

    it('a message above the limit fails the call (FAULT-161)', async () => {
      await listenWith(responding);
      const large = new Uint8Array(messageBytesMax + 1);
      const failure = await subject.wait(channel.unary(echo, large).catch((thrown: unknown) => thrown));
      expect(failure).toMatchObject({ code: 'resourceExhausted' });
    });

    it('a request that cannot be decoded is an invalid argument', async () => {
      const { first } = await listenSilently();
      const failing = channel.unary(echo, Uint8Array.of(255)).catch((thrown: unknown) => thrown);
      expect(await subject.wait(failing)).toMatchObject({ code: 'invalidArgument' });
      const served = await first;
      expect(served.messages).toHaveLength(0);
      expect(served.events).toEqual(['failed']);
    });

    it('closing waits for open calls, and cancels them after the grace period', async () => {
      const { recorder, served } = await openSilentCall();

      await subject.wait(listener.close(50));
      await subject.wait(Promise.all([recorder.received('failed'), served.received('failed')]));

      expect(['unavailable', 'cancelled', 'internal']).toContain(recorder.error?.code);
    });

    it('open calls are notified of the closing, which waits only until they have ended', async () => {
      await listenWith((stream) => ({
        message: () => undefined,
        drained: () => undefined,
        ended: () => undefined,
        failed: () => undefined,
        closing: () => stream.abort(new RpcError('unavailable', 'The server is shut down; ask another one.')),
      }));
      const recorder = new EventRecorder();
      const stream = channel.open(echo, recorder);
      stream.write(chunk);
      await subject.wait(channel.unary(echo, chunk, { deadlineMs: 50 }).catch(() => undefined));

      await subject.wait(Promise.all([listener.close(1_000_000), recorder.received('failed')]));

      expect(recorder.error?.code).toBe('unavailable');
    });

    it('an address can have only one listener', async () => {
      await listenWith(responding);
      const second = subject.network.listen({ host, port: listener.address.port, ...limits }, []);
      const failure = await subject.wait(second.catch((thrown: unknown) => thrown));
      expect(failure).toBeInstanceOf(NetworkError);
      expect(failure).toMatchObject({ code: 'addressInUse' });
    });

    it('a channel connects again after a restart of the server', async () => {
      await listenWith(responding);
      await subject.wait(channel.unary(echo, chunk));
      const { port } = listener.address;
      await subject.wait(listener.close(0));
      listener = await subject.network.listen({ host, port, ...limits }, [serve(echo, responding)]);

      let response: unknown;
      for (let attempt = 0; attempt < 200 && !(response instanceof Uint8Array); attempt += 1)
        response = await subject.wait(channel.unary(echo, chunk).catch((thrown: unknown) => thrown));

      expect(response).toBeInstanceOf(Uint8Array);
    });

    it('a connection above the limit is refused, and a closed one makes room (FAULT-145)', async () => {
      await listenWith(responding);
      const connect = (): RpcChannel => subject.network.channel({ host, port: listener.address.port, messageBytesMax });
      // After a refusal a client waits before it connects again, so each call has a channel of its own.
      const call = async (): Promise<unknown> => {
        const own = connect();
        const response = await subject.wait(own.unary(echo, chunk).catch((thrown: unknown) => thrown));
        own.close();
        return response;
      };
      const open = Array.from({ length: connectionsMax }, connect);
      const streams: RpcStream<Uint8Array>[] = [];
      for (const each of open) {
        const recorder = new EventRecorder();
        const stream = each.open(echo, recorder);
        streams.push(stream);
        stream.write(chunk);
        await subject.wait(recorder.received('message'));
      }

      expect(await call()).toMatchObject({ code: 'unavailable' });

      streams.pop()?.abort(new RpcError('cancelled', 'no longer wanted'));
      open.pop()?.close();
      let response: unknown;
      for (let attempt = 0; attempt < 200 && !(response instanceof Uint8Array); attempt += 1) response = await call();
      expect(response).toBeInstanceOf(Uint8Array);
      for (const each of open) each.close();
    });

    it('a closed channel refuses calls', async () => {
      await listenWith(responding);
      channel.close();
      expect(() => channel.open(echo, new EventRecorder())).toThrow(RpcError);
    });
  });
}
