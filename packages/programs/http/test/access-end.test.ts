/** The end of access through the HTTP routes, on virtual time. */
import { firstLife, type RpcNetwork, serve } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import { keysService } from '@ottla/rpc';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualNodes } from '../../../sdk/consumer/test/virtual-nodes.ts';
import { createHttpRoutes } from '../src/app.ts';
import { liveCheckMs } from '../src/live/limits.ts';
import type { Incoming, NodeAccess, PulledBody, ReadRefusal } from '../src/node-access.ts';

const ignore = (): void => undefined;
const emptyPage = { records: [], full: false, blocked: false, endOffset: 0, logStartOffset: 0 };
const emptyIndex = serve(keysService.readKey, (stream) => ({
  message: ({ correlationId }) => void stream.write({ correlationId, ...emptyPage }),
  drained: ignore,
  ended: ignore,
  failed: ignore,
}));

/** A login is the name of its user. The leader serves every fetch, so only the routes can enforce `refusals`. */
function nodeOf({ platform }: VirtualNodes, refusals: ReadonlyMap<string, ReadRefusal>): NodeAccess {
  const network = { channel: (options) => platform.rpc.channel({ ...options, host: 'one', port: 9093 }) } as RpcNetwork;
  const node: Partial<NodeAccess> = {
    nodeId: 1,
    requiresLogin: true,
    tokenSecrets: [],
    platform,
    networkOf: () => network,
    reportLive: ignore,
    identify: async (_, name) => {
      if (name === undefined) throw new HttpError(401, 'log in');
      return { principal: { kind: 'user', name }, clientId: '', host: 'browser', listener: 'http' };
    },
    topicAccess: async (_, callers) => ({
      topicId: 'id',
      life: firstLife('id'),
      partitionCount: 1,
      hasKeyIndex: true,
      refusals: callers.map(({ principal }) => refusals.get(principal.name)),
    }),
  };
  return node as NodeAccess;
}

async function setUp() {
  const nodes = new VirtualNodes([[]]);
  nodes.keyOf = () => 'k';
  await nodes.start([emptyIndex]);
  const { time } = nodes.platform;
  const refusals = new Map<string, ReadRefusal>();
  const routes = createHttpRoutes(nodeOf(nodes, refusals));
  onTestFinished(() => time.settle(routes.close()));
  const send = (method: string, path: string, headers: Incoming['headers'], respondWith?: Incoming['respondWith']) =>
    routes.handle(method, `/api/v1${path}`, { headers, localPort: 1, respondWith } as Incoming);
  const follow = async (authorization: string) => {
    const stream = { text: '', isEnded: false };
    const read = async (body: PulledBody): Promise<void> => {
      while (!stream.isEnded) {
        const { bytes, isLast } = await body.read();
        stream.text += Buffer.from(bytes).toString();
        stream.isEnded = isLast;
      }
      body.end();
    };
    await time.settle(send('GET', '/topics/t/key/events?key=k', { authorization }, (body) => void read(body)));
    return stream;
  };
  // The first request imports a library, and virtual time does not wait for that.
  await send('GET', '/login', { authorization: 'ada' });
  return { nodes, time, refusals, send, follow };
}

test('a logout removes the cookie, and a copy of it opens no further request or stream', async () => {
  const { send } = await setUp();
  const login = await send('POST', '/login', { authorization: 'ada' });
  const cookie = login.headers.get('set-cookie') ?? '';
  expect(await (await send('GET', '/login', { cookie })).json()).toMatchObject({ user: 'ada', isSession: true });

  const logout = await send('DELETE', '/login', { cookie });

  expect(logout.headers.get('set-cookie')).toContain('Max-Age=0');
  for (const path of ['/login', '/topics/t/key/events?key=k'])
    expect((await send('GET', path, { cookie })).status).toBe(401);
});

const revoked: ReadRefusal = { status: 403, code: 'TOPIC_AUTHORIZATION_FAILED', message: 'revoked' };

// The feed fetches with the rights of its first reader, Ada.
test.each([
  ['ada', 'bob'],
  ['bob', 'ada'],
] as const)('on a quiet topic, the next check ends the revoked reader %s, and %s continues', async (user, other) => {
  const { nodes, time, refusals, follow } = await setUp();
  const streams = { ada: await follow('ada'), bob: await follow('bob') };
  await time.advance(3 * liveCheckMs);

  refusals.set(user, revoked);
  await time.advance(liveCheckMs);

  expect(streams[user].isEnded).toBe(true);
  expect(streams[user].text).toMatch(/event: live.*event: failure.*TOPIC_AUTHORIZATION_FAILED","retriable":false/s);
  nodes.logs = [['later']];
  await time.advance(10_000);
  expect(streams[other].text).toContain('later');
});

test('a record that arrives between a revocation and the next check does not reach the revoked reader', async () => {
  const { nodes, time, refusals, follow } = await setUp();
  const ada = await follow('ada');
  const bob = await follow('bob');

  // The leader calls this while it builds its response.
  nodes.keyOf = () => {
    refusals.set('bob', revoked);
    return 'k';
  };
  nodes.logs = [['secret']];
  await time.advance(10_000);

  expect(ada.text).toContain('secret');
  expect(bob.text).not.toContain('secret');
});
