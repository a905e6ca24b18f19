/**
 * One simulated run in which a single node grows into a cluster, whose machines then move or lose their volumes. Its story is the way of
 * growing and the later events. The seed draws the story, unless a planted (deliberate) bug brings its own.
 */
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { type ClusterSimulationResult, clusterResult } from '../cluster/simulate-cluster.ts';
import { RunControl, type RunOptions } from '../run-control.ts';
import type { Plant } from '../world/plant.ts';
import { type GrowthEvent, growthEvents } from './events.ts';
import { GrownSite } from './grown-site.ts';
import type { GrowthStory } from './plants.ts';

interface GrowthOptions extends RunOptions {
  readonly plant?: (Plant & { readonly story: GrowthStory }) | undefined;
}

export async function simulateGrowth(options: GrowthOptions): Promise<ClusterSimulationResult> {
  const { seed, plant } = options;
  const control = new RunControl(options);
  const chance = createSeededRandomness(seed).stream('growth');
  const story = plant?.story ?? drawStory(chance);
  control.timeline.note('world', `seed ${seed}: ${JSON.stringify(story)}`);
  const site = new GrownSite({ ...story, control, chance, plant });
  const events: Record<string, number> = { [story.way]: 1 };
  const phases = async (): Promise<void> => {
    await site.grow();
    for (const event of story.events) {
      events[event] = (events[event] ?? 0) + 1;
      await play(site, event);
    }
    await site.await(site.writers.stop());
    await site.settle();
    await site.check();
  };
  await control.play(phases());
  return clusterResult(control, site.cluster.all, { acknowledgedRecords: site.ledger.acknowledgedRecords, events });
}

function drawStory(chance: SeededRandomness): GrowthStory {
  const way = chance.pick(['join', 'join', 'join', 'list', 'old', 'upgraded'] as const);
  return { way, events: [0, 1].map(() => chance.pick(Object.keys(growthEvents) as GrowthEvent[])) };
}

async function play(site: GrownSite, event: GrowthEvent): Promise<void> {
  const { control, chance } = site.options;
  // The first node is picked more often, because only it could create a new cluster from an empty disk.
  const victim = chance.pick([site.members[0], ...site.members]);
  control.timeline.note('operator', `${event} with ${victim.host}`);
  await growthEvents[event](site, victim);
  await site.settle();
  const before = site.ledger.acknowledgedRecords;
  if (!(await control.until(10_000, 100, () => site.ledger.acknowledgedRecords > before + site.topics.size)))
    throw new Error(`no record was acknowledged after ${event}`);
}
