/** A pair of the last release is upgraded one site after the other, and protects its records at each step. */
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import type { RealCluster } from '../../support/cluster/real-cluster.ts';
import { findEarlierVersion } from '../../support/programs/earlier-version.ts';
import { test } from '../../support/test.ts';
import { createTopics, nextPoint, numbersOf, statusOf, switchTo } from './sites.ts';

for (const first of ['standby', 'primary'])
  test(`the sites follow and switch while only the former ${first} is upgraded`, async ({ need, startCluster }) => {
    const program = need(await findEarlierVersion());
    const [east, west] = await Promise.all([
      startCluster({ nodes: 1, program }),
      startCluster({ nodes: 1, program, flags: ['--cluster-id', 'west'] }),
    ]);
    const written: number[] = [];
    const write = async (primary: RealCluster, standby: RealCluster): Promise<void> => {
      await using producer = new Producer({ bootstrapServers: primary.bootstrap() });
      const numbers = Array.from({ length: 30 }, (_, index) => written.length + index);
      await producer.sendMany(numbers.map(String).map((value) => ({ topic: 'numbers', key: value, value })));
      written.push(...numbers);
      await nextPoint(standby);
    };
    const switchAndReturn = async (): Promise<void> => {
      await write(east, west);
      await switchTo(west);
      expect(await numbersOf(west, 'numbers')).toEqual(written);
      await write(west, east);
      await switchTo(east);
      expect(await numbersOf(east, 'numbers')).toEqual(written);
    };
    await createTopics(east, ['numbers']);
    await west.mustCli('standby', 'pair', '--primary', east.bootstrap());
    await write(east, west);

    await upgrade(first === 'standby' ? west : east);
    await switchAndReturn();
    await upgrade(first === 'standby' ? east : west);
    for (const site of [west, east]) {
      await write(east, west);
      await site.mustCli('cluster', 'upgrade', '--execute');
    }
    await switchAndReturn();
    // A switch returns before the former primary has learned the new era.
    await write(east, west);

    for (const site of [east, west]) expect(await statusOf(site)).toMatchObject({ era: 4, setAsideFiles: [] });
  });

async function upgrade(site: RealCluster): Promise<void> {
  for (const member of site.members) {
    await site.stop(member);
    member.program = undefined;
    await site.start(member);
  }
}
