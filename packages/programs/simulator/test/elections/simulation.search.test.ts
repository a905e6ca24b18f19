import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { presets } from '../../src/cluster/deployments.ts';
import { electionPlants } from '../../src/elections/plants.ts';
import { simulateElections } from '../../src/elections/simulate-elections.ts';

test.each(electionPlants)(
  'the outage of $name loses records only with that bug',
  async (plant) => {
    const { story } = plant;
    let broken: string | undefined;
    // The seed decides which bytes a power loss takes, and who is in sync at that moment.
    for (let seed = 1; seed <= 5 && broken === undefined; seed += 1) {
      broken = (await simulateElections({ seed, story, plant, stopAtFirst: true })).violations[0]?.invariant;
      expect((await simulateElections({ seed, story })).violations).toEqual([]);
    }

    expect(broken).toBe(plant.name === 'followers-erase' ? 'INV-REPAIR-2' : 'INV-ELECT-1');
  },
  120_000,
);

test('eligible leaders from the settings of nodes need no feature level', async () => {
  const { setup, fates } = electionPlants[0]!.story;

  const { violations } = await simulateElections({
    seed: 1,
    story: { fates, setup: { ...setup, comparesLogs: false } },
  });

  expect(violations).toEqual([]);
}, 120_000);

const deployed = (path: string): string =>
  readFileSync(new URL(`../../../../../deploy/${path}`, import.meta.url), 'utf8');

function settingsIn(text: string, pattern: RegExp): Record<string, string> {
  const found = [...text.matchAll(pattern)].map(
    ([, name, value]) => [name!.toLowerCase().replaceAll('_', '.'), value!] as const,
  );
  return Object.fromEntries(found);
}

test.each(['small', 'production'] as const)('the preset %s is that of the overlay', (name) => {
  const text = deployed(`kubernetes/overlays/${name}/kustomization.yaml`);
  const { 'metadata.nodes': voters = '', ...settings } = settingsIn(text, /- OTTLA_(\w+)=(.*)/g);

  expect(presets[name]).toEqual({ settings, metadataNodes: voters.split('@ottla-metadata').length - 1 });
});

test('the preset of the chart has its settings for three brokers without a bucket', () => {
  const values = deployed('helm/ottla/values.yaml');
  const template = deployed('helm/ottla/templates/_helpers.tpl')
    .replace(/with \.Values\.bucket\.url.*?\{\{- end/s, '')
    .replace('(toString $copies)', '"3"');
  // The simulator has its own addresses.
  const { join: _, ...settings } = settingsIn(template, /set \$all "OTTLA_(\w+)" "?([^" ]+)/g);

  expect(presets.chart).toEqual({ metadataNodes: 0, settings });
  for (const line of ['  replicas: 3', '  dedicated: false', 'settings: {}'])
    expect(values.split('\n')).toContain(line);
});
