/**
 * Three nodes go through a virtual year with the same live state. Every third day has some seconds of work. In between, all processes
 * are suspended, so both clocks advance, and every timer that is due fires.
 */
import { createRecordingMetrics, type RecordingMetrics } from '@ottla/platform-virtual';
import { expect, onTestFailed, test } from 'vitest';
import { type Machine, Site } from '../../applications/combinations/world/site.ts';
import { dayMs, World } from '../../applications/combinations/world/world.ts';
import { firstSeed, sized } from '../../support/settings.ts';
import { type Census, deletionCounts, takeCensus } from './census.ts';
import { Users } from './users.ts';

const months = sized(12, 4);
const daysPerMonth = 30;
const daysPerStep = 3;
const growthMax = 1.2;
/** An id, a short name and their tags. */
const deletionBytesMax = 64;

/** All retentions and expiries have their defaults. */
const settings = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'remote.storage.url': 'file:///bucket',
  'backup.enable': 'true',
};

test(`a cluster stores about as much in month ${months} as in month 2 (seed ${firstSeed})`, async () => {
  const world = new World(firstSeed, false);
  onTestFailed(() => console.log(world.timeline.slice(-15).join('\n')));
  const site = new Site(world, 'year', settings, 3);
  const metrics = new Map<Machine, RecordingMetrics>();
  site.metricsOf = (machine) => metrics.set(machine, createRecordingMetrics()).get(machine)!;
  await settle(world, site.start());
  const users = new Users(site);
  await settle(world, users.start());
  const peaks = Array.from({ length: months }, (): Census => new Map());

  for (const [month, peak] of peaks.entries())
    for (let day = month * daysPerMonth; day < (month + 1) * daysPerMonth; day += daysPerStep) {
      await settle(world, users.work(day));
      // Logs grow until they are compacted or deleted, so a month counts with its highest values.
      for (const [name, count] of await settle(world, takeCensus(site, users.admin, metrics.values())))
        peak.set(name, Math.max(count, peak.get(name) ?? 0));
      if (day % 15 === 6) {
        await settle(world, restartOne(site));
        await settle(world, users.awaitSessionEnds());
      }
      world.time.standStill((day + daysPerStep) * dayMs - world.time.elapsedMs);
      await world.time.advance(3_000);
    }

  await settle(world, users.finish());
  const last = peaks.at(-1)!;
  const inMonth2 = (name: string): number => peaks[1]?.get(name) ?? 0;
  for (const [name, count] of last) {
    const all = peaks.map((peak) => peak.get(name) ?? 0).join(' ');
    if (count > 0) console.log(`  ${name}: ${inMonth2(name)} in month 2, ${count} in month ${months} (${all})`);
  }
  const grown = [...last].filter(([name, count]) => count > growthMax * inMonth2(name));
  // Only the bounded list of deleted topics grows, by one small entry for each deletion.
  expect(grown.map(([name]) => name).sort()).toEqual(Object.values(deletionCounts).sort());
  expect([last.get(deletionCounts.ids), last.get(deletionCounts.names)]).toEqual([
    users.deletedTopics,
    users.deletedTopics,
  ]);
  expect(last.get(deletionCounts.bytes)).toBeLessThanOrEqual(deletionBytesMax * users.deletedTopics);
});

/** The first node runs for the whole year, so no restart hides what it keeps in memory. */
async function restartOne({ world, machines }: Site): Promise<void> {
  const machine = machines[1 + world.randomness.below(2)]!;
  if (world.randomness.below(2) === 0) machine.kill();
  else await machine.stop();
  await machine.start();
  await world.pass(5_000);
}

async function settle<Result>({ time }: World, work: Promise<Result>): Promise<Result> {
  let hasEnded = false;
  void Promise.allSettled([work]).then(() => (hasEnded = true));
  if (!(await time.runUntil(() => hasEnded, 300_000)))
    throw new Error(`a step of day ${Math.floor(time.elapsedMs / dayMs)} does not end`);
  return work;
}
