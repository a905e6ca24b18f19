/** The windows of uploads, and the memory that they can fill. */
import { EventEmitter, once } from 'node:events';
import {
  type ClientHttp2Stream,
  connect,
  createServer,
  type Http2Session,
  type Http2Stream,
  type ServerHttp2Stream,
  type Settings,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ReceiveWindows, uploadKey } from '../../src/grpc/receive-windows.ts';

const mebibyte = 2 ** 20;
/** The share for uploads of a node with its default settings. */
const budgetMiB = 48;

/** Stands in for a session of Node. It records the largest window that each of its open calls has had. */
class Session extends EventEmitter {
  readonly destroyed = false;
  readonly calls = new Map<EventEmitter, number>();
  windowMiB = 0;
  unacknowledged = 0;
  readonly #windows: ReceiveWindows;

  constructor(windows: ReceiveWindows) {
    super();
    this.#windows = windows;
    windows.admit(this as unknown as Http2Session);
    this.acknowledge();
  }

  get pendingSettingsAck(): boolean {
    return this.unacknowledged > 0;
  }

  settings({ initialWindowSize = 0 }: Settings): void {
    this.windowMiB = initialWindowSize / mebibyte;
    this.unacknowledged += 1;
    for (const [call, largest] of this.calls) this.calls.set(call, Math.max(largest, this.windowMiB));
  }

  setLocalWindowSize(): void {
    // The window of a connection holds no memory.
  }

  acknowledge(): void {
    this.unacknowledged = 0;
    this.emit('localSettings');
  }

  /** Returns the function that ends the call. */
  upload(): () => void {
    const call = Object.assign(new EventEmitter(), { session: this });
    this.#windows.callBegan(call as unknown as Http2Stream, { [uploadKey]: '1' });
    this.calls.set(call, this.windowMiB);
    return () => {
      this.calls.delete(call);
      call.emit('close');
    };
  }
}

function sessionsOf(count: number): Session[] {
  const windows = new ReceiveWindows(budgetMiB * mebibyte);
  return Array.from({ length: count }, () => new Session(windows));
}

test('the first upload gets 32 MiB, later ones 10 MiB, and the rest the usual 2 MiB until memory is free', () => {
  const sessions = sessionsOf(4);

  const ends = sessions.map((session) => session.upload());

  expect(sessions.map(({ windowMiB }) => windowMiB)).toEqual([32, 10, 10, 2]);
  ends[2]!();
  expect([sessions[2]!.windowMiB, sessions[3]!.windowMiB]).toEqual([2, 10]);
});

test.each([1, 10, 100, 1_000])('1,000 uploads on %i connections stay within the budget, and return it', (count) => {
  const sessions = sessionsOf(count);
  const ends: (() => void)[] = [];
  let mostMiB = 0;

  for (let index = 0; index < 1_500; index += 1) {
    const session = sessions[index % count]!;
    ends.push(session.upload());
    if (index % 3 === 2) ends.shift()!();
    session.acknowledge();
    let aboveUsualMiB = 0;
    for (const { calls } of sessions) for (const largest of calls.values()) aboveUsualMiB += largest - 2;
    mostMiB = Math.max(mostMiB, aboveUsualMiB);
  }

  expect(ends).toHaveLength(1_000);
  expect(mostMiB).toBeGreaterThan(budgetMiB / 2);
  expect(mostMiB).toBeLessThanOrEqual(budgetMiB);
  for (const end of ends) end();
  sessions[0]!.acknowledge();
  sessions[0]!.upload();
  expect(sessions[0]!.windowMiB).toBe(32);
});

test('short uploads do not pile up settings that the client has yet to acknowledge', () => {
  const [session] = sessionsOf(1);

  for (let count = 0; count < 20; count += 1) session!.upload()();

  expect(session!.unacknowledged).toBe(2);
});

test.each(['read', 'unread'])(
  'an upload with 14 MiB of %s data continues after its window has shrunk',
  async (kind) => {
    const windows = new ReceiveWindows(budgetMiB * mebibyte);
    // Node's default is 10 MB, and grpc-js has no such limit.
    const memory = { maxSessionMemory: 100 };
    const server = createServer(memory).listen(0, '127.0.0.1');
    server.on('session', (session) => windows.admit(session));
    server.on('stream', (stream, headers) => windows.callBegan(stream, headers));
    await once(server, 'listening');
    const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, memory);
    onTestFinished(() => {
      client.destroy();
      server.close();
    });
    const upload = (): ClientHttp2Stream => client.request({ ':method': 'POST', [uploadKey]: '1' });
    const untilWindowIs = async (mebibytes: number): Promise<void> => {
      while (client.remoteSettings.initialWindowSize !== mebibytes * mebibyte) await once(client, 'remoteSettings');
    };
    const first = upload();
    const [received] = (await once(server, 'stream')) as [ServerHttp2Stream];
    let bytes = 0;
    received.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
    });
    if (kind === 'unread') received.pause();
    await untilWindowIs(32);
    await new Promise((written) => first.write(Buffer.alloc(14 * mebibyte), written));

    for (let count = 0; count < 10; count += 1) upload();
    await untilWindowIs(2);
    first.end(Buffer.alloc(5 * mebibyte));

    await once(received.resume(), 'end');
    expect(bytes).toBe(19 * mebibyte);
  },
);
