/** One run in which an operator makes mistakes with one node of a cluster, while producers write. `ledger.ts` has the invariant. */
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { type ClusterSimulationResult, clusterResult } from '../cluster/simulate-cluster.ts';
import { RunControl, type RunOptions } from '../run-control.ts';
import type { Plant } from '../world/plant.ts';
import { type Mistake, mistakes } from './mistakes.ts';
import type { Story } from './plants.ts';
import { Site } from './site.ts';

interface MistakesOptions extends RunOptions {
  /** A deliberate bug that the checks must find. */
  readonly plant?: Plant | undefined;
  /** A fixed cluster layout and list of mistakes. Default: they are drawn from the seed. */
  readonly story?: Story | undefined;
}

const mistakesPerRun = 2;

export async function simulateMistakes(options: MistakesOptions): Promise<ClusterSimulationResult> {
  const { seed, plant } = options;
  const control = new RunControl(options);
  const chance = createSeededRandomness(seed).stream('mistakes');
  const story = options.story ?? drawStory(chance);
  control.timeline.note('world', `seed ${seed}: ${JSON.stringify(story)}`);
  const site = new Site({ ...story, control, chance, plant });
  const events: Record<string, number> = { [story.layout]: 1 };
  const phases = async (): Promise<void> => {
    await site.start();
    for (const mistake of story.mistakes) {
      events[mistake] = (events[mistake] ?? 0) + 1;
      await play(site, mistake);
    }
  };
  await control.play(phases());
  return clusterResult(control, site.cluster.all, { acknowledgedRecords: site.ledger.acknowledgedRecords, events });
}

function drawStory(chance: SeededRandomness): Story {
  const layout = chance.pick(['voters', 'brokers', 'brokers', 'grown'] as const);
  const possible = (Object.keys(mistakes) as Mistake[]).filter(
    (one) => !one.endsWith('-voter') || layout !== 'brokers',
  );
  const drawn = Array.from({ length: mistakesPerRun }, () => chance.pick(possible));
  // Only this layout has a copy from the time of a single voter.
  if (layout === 'grown') drawn[chance.below(mistakesPerRun)] = 'old-voter';
  return { layout, minInsyncReplicas: chance.pick([1, 2]), mistakes: drawn };
}

/** Makes one mistake while producers write. Then it checks that writes succeed again, and that no acknowledged record is lost. */
async function play(site: Site, mistake: Mistake): Promise<void> {
  const { control } = site.options;
  site.startWriting();
  await control.pass(500);
  control.timeline.note('operator', `${mistake} with ${site.victim.host}`);
  await mistakes[mistake](site);
  await site.settle();
  const before = site.ledger.acknowledgedRecords;
  if (!(await control.until(5000, 100, () => site.ledger.acknowledgedRecords > before + 3)))
    throw new Error(`no record was acknowledged after ${mistake}`);
  await site.stopWriting();
  await site.settle();
  await site.check();
}
