/** Uses sessions: sends keep-alives, creates ephemeral keys, takes locks, and abandons some of the sessions. */
import type { Revision, SessionId } from '@ottla/metadata-core';
import { anyNode, type Client, submitted } from './client-context.ts';

export const locks: readonly string[] = ['lock-a', 'lock-b'];
export const ephemeralPrefix = '/eph/';

export async function sessionClient(client: Client): Promise<void> {
  const { name } = client;
  while (!client.isOver()) {
    await client.pause(client.chance.below(client.swarm.thinkMs * 4));
    const node = anyNode(client);
    if (node === undefined) continue;
    const sentAtMs = client.time.elapsedMs;
    const timeoutMs = client.swarm.sessionTimeoutMs;
    const result = await submitted(node, { kind: 'openSession', owner: name, timeoutMs });
    if (result?.kind !== 'committed' || result.reply.outcome.code !== 0) continue;
    const { sessionId } = result.reply;
    client.served(name);
    client.acknowledged.given(`session ${sessionId}`, `${name} at ${sentAtMs}`);
    // The response may arrive long after the commit, so the time of the request counts.
    client.sessions.opened(sessionId, timeoutMs, sentAtMs);
    await runSession(client, { sessionId, timeoutMs });
  }
}

interface Session {
  readonly sessionId: SessionId;
  readonly timeoutMs: number;
}

/** Uses a session until it has expired, or until its owner closes or abandons it. */
async function runSession(client: Client, session: Session): Promise<void> {
  const { chance } = client;
  const { sessionId, timeoutMs } = session;
  const sessionState = { isGone: false };
  const keeping = sendKeepAlives({ ...client, chance: chance.stream(`keep ${sessionId}`) }, session, sessionState);
  const actions = chance.between(2, 30);
  for (let action = 0; action < actions && !sessionState.isGone && !client.isOver(); action += 1) {
    await client.pause(chance.below(client.swarm.thinkMs * 4));
    await useSession(client, sessionId);
  }
  const isAbandoned = chance.chance(0.4);
  if (!isAbandoned && !sessionState.isGone) await close(client, sessionId);
  sessionState.isGone = true;
  await keeping;
  if (isAbandoned) await client.pause(timeoutMs / 4);
}

async function close(client: Client, sessionId: SessionId): Promise<void> {
  const node = anyNode(client);
  if (node === undefined) return;
  client.sessions.closing(sessionId);
  await submitted(node, { kind: 'endSessions', sessionIds: [sessionId], reason: 'closed' });
}

/** Sends keep-alives at a third of the session timeout. */
async function sendKeepAlives(
  client: Client,
  { sessionId, timeoutMs }: Session,
  sessionState: { isGone: boolean },
): Promise<void> {
  const isGone = (): boolean => sessionState.isGone;
  while (!isGone()) {
    await client.pause(timeoutMs / 3);
    const node = anyNode(client);
    if (node === undefined || isGone()) continue;
    const sentAtMs = client.time.elapsedMs;
    const keepAliveResult = await Promise.race([
      node.access.keepAlive(sessionId),
      node.ended.then(() => 'notLeader' as const),
    ]);
    if (keepAliveResult === 'alive') client.sessions.confirmed(sessionId, sentAtMs);
    if (keepAliveResult === 'gone') sessionState.isGone = true;
  }
}

/** Does one random thing in the session: creates an ephemeral key, resigns from a lock, or tries to take one. */
async function useSession(client: Client, sessionId: SessionId): Promise<void> {
  const { chance } = client;
  const node = anyNode(client);
  if (node === undefined) return;
  const choice = chance.below(4);
  if (choice === 0) {
    const operation = {
      kind: 'put',
      path: `${ephemeralPrefix}${client.name}-`,
      sequential: true,
      value: new Uint8Array(3),
      session: sessionId,
    } as const;
    const result = await submitted(node, { kind: 'transact', conditions: [], operations: [operation], otherwise: [] });
    if (result?.kind === 'committed' && result.reply.outcome.code === 0)
      client.acknowledged.given(
        `key ${result.reply.results[0]?.path ?? ''}`,
        `${client.name} at ${client.time.elapsedMs}`,
      );
    return;
  }
  const election = chance.pick(locks);
  if (choice === 1) {
    await submitted(node, {
      kind: 'resign',
      purpose: 'lock',
      name: election,
      sessionId,
      campaigned: Number.MAX_SAFE_INTEGER as Revision,
    });
    return;
  }
  const wait = choice === 2;
  const result = await submitted(node, {
    kind: 'campaign',
    purpose: 'lock',
    name: election,
    sessionId,
    value: new Uint8Array(1),
    wait,
  });
  // The token is 0 if the session did not get the lock.
  if (result?.kind !== 'committed' || result.reply.token === 0) return;
  client.tokens.reported(election, sessionId, result.reply.token);
  if (chance.chance(0.5)) {
    const { campaigned } = result.reply;
    await submitted(node, { kind: 'resign', purpose: 'lock', name: election, sessionId, campaigned });
  }
}
