/** The renewal of sessions from single sign-on, on a clock that the test moves. */
import { HttpError } from '@ottla/http-guards';
import { expect, test } from 'vitest';
import { LoginSessions } from '../src/guards/login-sessions.ts';
import { loginSessionMsMax } from '../src/limits.ts';
import type { Incoming, NodeAccess, SignIn } from '../src/node-access.ts';

/** Each token is valid for 300 seconds, and is the text of its expiry. */
async function signedIn() {
  const world = { nowMs: 0, failure: undefined as 401 | 503 | undefined, used: [] as string[] };
  const issue = (): SignIn => {
    const expiresAtMs = world.nowMs + 300_000;
    return { authorization: String(expiresAtMs), subject: 'alice', expiresAtMs, refreshToken: `r${world.used.length}` };
  };
  const renew = async ({ refreshToken }: { refreshToken: string }): Promise<SignIn> => {
    if (world.failure !== undefined) throw new HttpError(world.failure, 'the provider has failed');
    world.used.push(refreshToken);
    return issue();
  };
  let draws = 0;
  const sessions = new LoginSessions({
    nodeId: 1,
    platform: {
      clock: { wallMs: () => world.nowMs, monotonicMs: () => world.nowMs },
      randomness: { fill: (bytes: Uint8Array) => bytes.fill(++draws) },
    },
    signInProvider: async () => ({ renew }),
    identify: async (_: Incoming, authorization = '0') => {
      if (Number(authorization) <= world.nowMs) throw new HttpError(401, 'no login');
    },
  } as unknown as NodeAccess);
  const requestWith = (cookie: string): Incoming =>
    ({ headers: { cookie, 'x-requested-with': 'ottla-console' }, localPort: 1 }) as unknown as Incoming;
  const cookie = await sessions.open(requestWith(''), 'alice', issue());
  const tokenAt = async (nowMs: number, sent = cookie): Promise<string | undefined> => {
    world.nowMs = nowMs;
    return (await sessions.identify(requestWith(sent))).authorization;
  };
  return { world, cookie, tokenAt };
}

test('parallel requests use each refresh token once, shortly before the expiry or after it', async () => {
  const { world, tokenAt } = await signedIn();

  expect(await tokenAt(269_000)).toBe('300000');
  expect(new Set(await Promise.all(Array.from({ length: 50 }, () => tokenAt(280_000))))).toEqual(new Set(['580000']));
  expect(await tokenAt(900_000)).toBe('1200000');
  await expect(tokenAt(loginSessionMsMax)).rejects.toThrow('no login');
  expect(world.used).toEqual(['r0', 'r1']);
});

test('a refusal of the provider ends the session for good', async () => {
  const { world, tokenAt } = await signedIn();

  world.failure = 401;
  await expect(tokenAt(280_000)).rejects.toThrow('the provider');
  world.failure = undefined;
  await expect(tokenAt(281_000)).rejects.toThrow('no login');
});

test('during an outage of the provider, a session lasts as long as its token', async () => {
  const { world, tokenAt } = await signedIn();
  world.failure = 503;

  expect(await tokenAt(280_000)).toBe('300000');
  await expect(tokenAt(300_000)).rejects.toThrow('no login');
});

test("another node's cookie is explained, unless the browser has logged in here too", async () => {
  const { cookie, tokenAt } = await signedIn();
  const other = cookie.replace('ottla-1-', 'ottla-2-');

  await expect(tokenAt(0, other)).rejects.toThrow(/on node 2, .* reached node 1.*sticky sessions/);
  await expect(tokenAt(loginSessionMsMax, `${cookie}; ${other}`)).rejects.toThrow('no login');
});

test('a cookie with a wrong secret neither renews the session nor ends it', async () => {
  const { world, cookie, tokenAt } = await signedIn();

  await expect(tokenAt(280_000, cookie.replace(/\w{32};/, `${'0'.repeat(32)};`))).rejects.toThrow('no login');
  expect(world.used).toEqual([]);
  expect(await tokenAt(280_000)).toBe('580000');
});
