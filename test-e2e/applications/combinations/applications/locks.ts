import { ok } from 'node:assert/strict';
import { Coordination, holds, textOf } from '@ottla/coordination';
import type { Application, Process } from '../application.ts';

export const locks: Application = {
  name: 'locks',
  description:
    'Writers update a key while holding a lock, and two processes compete for another lock. No update may be lost, fencing tokens must only increase, and exactly one of the two processes must hold the second lock.',
  setUp: [],
  install: ({ ledger, ottla }) => {
    /** As another system has seen them. */
    const tokens: number[] = [];
    return {
      remedies: {
        'locks stay behind': async () => {
          tokens.length = 0;
          await ottla(`key put /journal ${JSON.stringify(ledger.having('kept', 'trimmed').map(({ id }) => id))}`);
        },
      },
      open: (process) => {
        const coordination = process.own(new Coordination(process.client));
        const grants: Grant[] = [];
        return {
          write: async ({ id }) => {
            const session = await coordination.openSession();
            const lock = await session.lock('journal');
            tokens.push(lock.token);
            const value = JSON.stringify([...(await journalOf(coordination)), id]);
            const { held } = await coordination.transaction({
              conditions: [holds(lock)],
              operations: [{ kind: 'put', path: '/journal', value }],
            });
            ok(held, 'a new lock is not held');
            await session.close();
          },
          start: () => process.background(Promise.all([compete(process, grants), compete(process, grants)])),
          check: async () => {
            ledger.expectOnce('journal', await journalOf(coordination), 'cluster');
            ok(
              tokens.every((token, index) => token > (tokens[index - 1] ?? 0)),
              `the tokens are ${tokens.join(', ')}`,
            );
            const holders = grants.filter(({ isHeld }) => isHeld).length;
            ok(holders === 1, `${holders} processes hold the lock`);
          },
        };
      },
    };
  },
};

interface Grant {
  readonly isHeld: boolean;
}

async function journalOf(coordination: Coordination): Promise<number[]> {
  const key = await coordination.get('/journal');
  return key === undefined ? [] : (JSON.parse(textOf(key)) as number[]);
}

async function compete({ client, own, background }: Process, grants: Grant[]): Promise<void> {
  const session = await own(new Coordination(client)).openSession();
  void session.lost.then((error) => background(Promise.reject(error)));
  grants.push(await session.lock('scheduler'));
}
