/** Keys, locks, elections, and the sessions that own them. */

import type { CandidateInfo, Key } from '@ottla/coordination';
import { HttpError } from '@ottla/http-guards';
import { coordinationListMax } from '../limits.ts';
import type { RestResponse } from './generated/rest-types.ts';
import { flag, integer, list, members, type Operation, type OperationWithId, text } from './operation.ts';
import { bytesJson, encoding } from './record-shape.ts';
import { bytesFrom } from './write-records.ts';

const value = { value: text(), 'valueEncoding?': encoding };
const keyFacts = {
  path: text(),
  createRevision: integer(),
  modRevision: integer('The revision of the last write.'),
  version: integer(),
  sessionId: integer('0 if the key is permanent.'),
};
const isComplete = flag('False if there are more.');
const age = members({ ms: integer(), atLeast: flag('Whether it is a lower bound.') });
const keyJson = (key: Key): RestResponse<'getKey'> => ({ ...key, ...bytesJson('value', key.value) });

async function firstOf<Item>(all: AsyncIterable<Item>): Promise<{ items: Item[]; isComplete: boolean }> {
  const items: Item[] = [];
  for await (const item of all) {
    if (items.length === coordinationListMax) return { items, isComplete: false };
    items.push(item);
  }
  return { items, isComplete: true };
}

const candidate = members({
  ...value,
  token: integer('The fencing token; 0 while the candidate waits.'),
  'leads?': age,
  sessionId: integer(),
  owner: text('Of the session.'),
});

function candidateJson({
  value: bytes,
  token,
  leads,
  session,
}: CandidateInfo): RestResponse<'listLocks'>['locks'][number]['leader'] {
  return { ...bytesJson('value', bytes), token, leads, sessionId: session.id, owner: session.owner };
}

function listContests(kind: 'locks' | 'elections'): Operation {
  const operation: OperationWithId<'listLocks' | 'listElections'> = {
    id: kind === 'locks' ? 'listLocks' : 'listElections',
    method: 'get',
    path: `/${kind}`,
    rights: [kind === 'locks' ? 'describe lock' : 'describe election'],
    isListing: true,
    summary: `Lists the ${kind} that have candidates, each with its ${kind === 'locks' ? 'holder' : 'leader'}.`,
    query: { 'prefix?': text('Of the names.') },
    response: members({
      [kind]: list(members({ name: text(), leader: candidate, waitingCount: integer() })),
      isComplete,
    }),
    run: async ({ c, input }) => {
      const { items, ...rest } = await firstOf(
        c.var.clients.coordination.elections({ ...input, lock: kind === 'locks' }),
      );
      const shown = items.map(({ name, leader, waitingCount }) => ({
        name,
        leader: candidateJson(leader),
        waitingCount,
      }));
      return kind === 'locks' ? { locks: shown, ...rest } : { elections: shown, ...rest };
    },
  };
  // The compiler cannot see that `kind` selects both the id and the response.
  return operation as Operation;
}

export const coordinationOperations: readonly Operation[] = [
  {
    id: 'listKeys',
    method: 'get',
    path: '/keys',
    rights: ['describe key'],
    isListing: true,
    summary: 'Lists keys in the order of their paths, without values.',
    query: { 'prefix?': text('Default: `/`.'), 'after?': text('Only paths after this one.') },
    response: members({ keys: list(members(keyFacts)), isComplete }),
    run: async ({ c, input: { prefix = '/', after = '' } }) => {
      const { items, ...rest } = await firstOf(c.var.clients.coordination.list(prefix, { after, keysOnly: true }));
      return { keys: items.map(({ value: _, ...facts }) => facts), ...rest };
    },
  },
  {
    id: 'getKey',
    method: 'get',
    path: '/key',
    rights: ['read key'],
    summary: 'Reads a key.',
    query: { path: text() },
    response: members({ ...keyFacts, ...value }),
    run: async ({ c, input: { path } }) => {
      const key = await c.var.clients.coordination.get(path);
      if (key === undefined) throw new HttpError(404, `there is no key ${path}`);
      return keyJson(key);
    },
  },
  {
    id: 'putKey',
    method: 'put',
    path: '/key',
    rights: ['write key'],
    rightsNote: 'A request with `modRevision` also needs `read`.',
    summary: 'Creates or replaces a key.',
    body: members({
      path: text(),
      ...value,
      'modRevision?': integer(
        'Write only if the key still has this revision; 0: if it does not exist. Otherwise: 409.',
        0,
      ),
    }),
    response: members({ ...keyFacts, ...value }),
    run: async ({ c, input }) => {
      const { coordination } = c.var.clients;
      const { path, modRevision } = input;
      const bytes = bytesFrom(input.value, input.valueEncoding, 'value') ?? '';
      if (modRevision === undefined) return keyJson(await coordination.put(path, bytes));
      const seen = await coordination.get(path);
      const key =
        (seen?.modRevision ?? 0) === modRevision ? await coordination.compareAndSet(path, seen, bytes) : undefined;
      if (key !== undefined) return keyJson(key);
      throw new HttpError(
        409,
        modRevision === 0 ? `key ${path} exists` : `key ${path} has changed since it was read; read it again`,
      );
    },
  },
  {
    id: 'deleteKey',
    method: 'delete',
    path: '/key',
    rights: ['delete key'],
    summary: 'Deletes a key, if it exists.',
    query: { path: text() },
    run: ({ c, input }) => c.var.clients.coordination.delete(input.path),
  },
  listContests('locks'),
  listContests('elections'),
  {
    id: 'endSession',
    method: 'delete',
    path: '/sessions/{session}',
    rights: ['alter cluster'],
    rightsNote: "Not needed for the caller's own sessions.",
    summary: 'Ends the session of a coordination client, with its keys, candidacies and locks.',
    run: ({ c, param }) => c.var.clients.coordination.endSession(Number(param('session'))),
  },
];
