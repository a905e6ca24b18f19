/**
 * Groups with members of both protocols that join, leave and crash in any order, while the coordinator moves. FAULT-120:
 * no partition has two owners during an upgrade or a downgrade, and every partition has one when the faults end.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Draw, seeded } from './members.ts';
import { ClassicClient, ConsumerClient, type MixedClient } from './mixed-clients.ts';
import { createTopic, Rig } from './rig.ts';

const partitions = 4;

function newClient(rig: Rig, name: string, draw: Draw): MixedClient {
  const kind = draw(3);
  return kind === 0 ? new ConsumerClient(rig, name) : new ClassicClient(rig, name, { isCooperative: kind === 1 });
}

function checkOwners(clients: readonly MixedClient[], seed: number): void {
  const owned = clients.flatMap((client) => client.owned);
  if (new Set(owned).size !== owned.length) throw new Error(`a partition has two owners with seed ${seed}`);
}

test('members of both protocols never share a partition, and read all of them in the end', async () => {
  await fc.assert(
    fc.property(fc.integer(), (seed) => {
      const draw = seeded(seed);
      const rig = new Rig();
      createTopic(rig, 't', partitions);
      const clients: MixedClient[] = [];
      let started = 0;
      for (let step = 0; step < 120; step += 1) {
        const event = draw(40);
        if (clients.length === 0 || (event < 4 && clients.length < 4)) {
          started += 1;
          clients.push(newClient(rig, `m${started}`, draw));
        } else if (event === 5) clients.splice(draw(clients.length), 1)[0]?.leave();
        else if (event === 6) clients.splice(draw(clients.length), 1);
        else if (event === 7) rig.reload();
        else clients[draw(clients.length)]?.step();
        checkOwners(clients, seed);
      }

      for (let second = 0; second < 100; second += 1) {
        for (const client of clients) {
          client.step();
          checkOwners(clients, seed);
        }
        rig.wait(1_000);
      }
      expect(clients.flatMap(({ owned }) => owned).sort()).toEqual(clients.length === 0 ? [] : [0, 1, 2, 3]);
    }),
    { numRuns: 50 },
  );
});
