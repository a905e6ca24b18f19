/** The windows of uploads, and the memory that they can fill. */
import { EventEmitter, once } from 'node:events';
import {
  type ClientHttp2Stream,
  connect,
  createServer,
  type Http2Session,
  type Http2Stream,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
  type Settings,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { ReceiveWindows, uploadKey } from '../../src/grpc/receive-windows.ts';
import { smallestStreamWindowBytes, uploadPeriodMs } from '../../src/limits.ts';

const mebibyte = 2 ** 20;
/** The share for uploads of a node with its default settings. */
const budgetMiB = 48;
let nowMs = 0;
const clock = { monotonicMs: () => nowMs };

/** Stands in for a stream of Node. */
class Call extends EventEmitter {
  readonly session: Session;
  readableLength = 0;

  constructor(session: Session) {
    super();
    this.session = session;
  }

  read(length = smallestStreamWindowBytes): void {
    this.readableLength = 0;
    this.emit('data', { length });
  }

  end(): void {
    this.session.calls.delete(this);
    this.emit('close');
  }
}

/** Stands in for a session of Node, and for its client. */
class Session extends EventEmitter {
  readonly destroyed = false;
  readonly calls = new Set<Call>();
  /** The window that the client knows. */
  windowBytes = smallestStreamWindowBytes;
  readonly unacknowledged: number[] = [];
  readonly #windows: ReceiveWindows;

  constructor(windows: ReceiveWindows) {
    super();
    this.#windows = windows;
  }

  logIn(): this {
    this.#windows.admit(this as unknown as Http2Session);
    return this;
  }

  get pendingSettingsAck(): boolean {
    return this.unacknowledged.length > 0;
  }

  settings({ initialWindowSize = 0 }: Settings): void {
    this.unacknowledged.push(initialWindowSize);
  }

  setLocalWindowSize(): void {
    // The window of a connection holds no memory.
  }

  acknowledge(): void {
    this.windowBytes = this.unacknowledged.shift() ?? this.windowBytes;
    this.emit('localSettings');
  }

  call(headers: IncomingHttpHeaders = { [uploadKey]: '1' }): Call {
    const call = new Call(this);
    this.calls.add(call);
    this.#windows.callBegan(call as unknown as Http2Stream, headers);
    return call;
  }

  /** The client sends what it may, and the server reads nothing. */
  fill(): void {
    for (const call of this.calls) call.readableLength = Math.max(call.readableLength, this.windowBytes);
  }
}

function sessionsOf(count: number, bytesMax = budgetMiB * mebibyte): Session[] {
  const windows = new ReceiveWindows(bytesMax, clock);
  return Array.from({ length: count }, () => new Session(windows).logIn());
}

/** The windows in MiB, once all changes are acknowledged. */
function settled(sessions: readonly Session[]): number[] {
  for (let waiting; (waiting = sessions.find((one) => one.pendingSettingsAck)) !== undefined;) waiting.acknowledge();
  return sessions.map(({ windowBytes }) => windowBytes / mebibyte);
}

/** The same after each upload was read. */
function afterReads(sessions: readonly Session[]): number[] {
  settled(sessions);
  for (const { calls } of sessions) for (const call of calls) call.read();
  return settled(sessions);
}

test.each([
  [1, 32],
  [2, 16],
  [10, 4],
  [100, 1 / 4],
  [1_000, 1 / 16],
])('%i uploads get %d MiB each, and the last one gets all memory back', (count, windowMiB) => {
  const sessions = sessionsOf(count);

  const calls = sessions.map((session) => session.call());

  expect(new Set(afterReads(sessions))).toEqual(new Set([windowMiB]));
  for (const call of calls.slice(1)) call.end();
  expect(afterReads(sessions)).toEqual([32, ...calls.slice(1).map(() => 1 / 16)]);
});

test('a window grows only when the upload that has filled its former one is read', () => {
  const sessions = sessionsOf(3);
  const first = sessions[0]!.call();
  settled(sessions);
  sessions[0]!.fill();

  const others = sessions.slice(1);
  for (const session of others) session.call();
  settled(sessions);

  expect(afterReads(others)).toEqual([16, 1 / 4]);
  first.read();
  expect(afterReads(sessions)).toEqual([16, 16, 16]);
});

test('400 uploads with a trickle leave the memory to a busy one, and get their share back with a burst', () => {
  const sessions = sessionsOf(401);
  const [busy, ...quiet] = sessions.map((session) => session.call());

  for (let period = 0; period < 3; period += 1) {
    nowMs += uploadPeriodMs;
    busy!.read();
    for (const call of quiet) call.read(1_000);
    settled(sessions);
  }
  busy!.read();

  expect(settled(sessions)).toEqual([32, ...quiet.map(() => 1 / 16)]);
  quiet[0]!.read();
  expect(settled(sessions).slice(0, 3)).toEqual([16, 16, 1 / 16]);
});

test('an upload gets its share only at its login', () => {
  const windows = new ReceiveWindows(budgetMiB * mebibyte, clock);
  const sessions = [new Session(windows).logIn(), new Session(windows)];

  for (const session of sessions) session.call();

  expect(afterReads(sessions)).toEqual([32, 1 / 16]);
  sessions[1]!.logIn();
  expect(afterReads(sessions)).toEqual([16, 16]);
});

test('a connection with an ordinary call keeps 2 MiB beside many uploads, and so does a server without a budget', () => {
  const sessions = sessionsOf(100);
  const withoutBudget = sessionsOf(1, 0);

  sessions[0]!.call({});
  for (const session of [...sessions, ...withoutBudget]) session.call();

  expect([afterReads(sessions).slice(0, 2), settled(withoutBudget)]).toEqual([[2, 1 / 4], [2]]);
});

test('uploads that fill their windows stay within the budget in any order of events, and one change is on its way at most', async () => {
  const event = fc.tuple(fc.constantFrom('begin', 'acknowledge', 'acknowledge', 'read', 'end', 'wait'), fc.nat(11));
  await fc.assert(
    fc.property(fc.array(event, { minLength: 200, maxLength: 400 }), (events) => {
      const sessions = sessionsOf(12);
      for (const [kind, index] of events) {
        const session = sessions[index]!;
        const [call] = session.calls;
        // A connection whose upload has ended may still have its large window, which the next one uses until the change arrives.
        if (kind === 'begin' && call === undefined && !session.pendingSettingsAck) session.call();
        else if (kind === 'acknowledge') session.acknowledge();
        else if (kind === 'read' || kind === 'end') call?.[kind]();
        else if (kind === 'wait') nowMs += uploadPeriodMs / 4;
        for (const one of sessions) one.fill();

        const unread = sessions.flatMap(({ calls }) => [...calls].map(({ readableLength }) => readableLength));
        const countedBytes = unread.reduce((sum, bytes) => sum + Math.max(0, bytes - 3 * smallestStreamWindowBytes), 0);
        expect(countedBytes).toBeLessThanOrEqual(budgetMiB * mebibyte);
        expect(session.unacknowledged.length).toBeLessThanOrEqual(1);
      }
    }),
    { numRuns: 30 },
  );
});

test.each(['read', 'unread'])(
  'an upload with 14 MiB of %s data continues after its window has shrunk',
  async (kind) => {
    const windows = new ReceiveWindows(budgetMiB * mebibyte, clock);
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

    for (let count = 0; count < 20; count += 1) upload();
    await untilWindowIs(2);
    first.end(Buffer.alloc(5 * mebibyte));

    await once(received.resume(), 'end');
    expect(bytes).toBe(19 * mebibyte);
  },
);
