/** Operations with a standby. Each ends with one unpaired cluster, so that any other can follow. */
import { Admin } from '@ottla/admin';
import { Coordination } from '@ottla/coordination';
import { keys } from '../ledger.ts';
import type { Trial } from '../trial.ts';
import { Site } from '../world/site.ts';
import { keepPoint, type Operation, type Step, withBackup } from './operation.ts';

export const standbyOperations: readonly Operation[] = [
  withStandby(
    'switch sites',
    'Run `standby switch`, then move the application to the new primary.',
    async (trial, { second, begin }) => {
      await trial.work();
      await begin();
      await switchTo(trial, second);
    },
  ),
  withStandby(
    'lose the primary',
    'The standby receives its last recovery point while the application is working, and the primary is lost later. Run `standby promote`. A handler may repeat work that was unfinished at that recovery point.',
    losePrimary,
  ),
  {
    settings: withBackup,
    ...withStandby(
      'return to the primary',
      'Follow the steps of "lose the primary". Then start the lost site, which becomes the standby, and switch back to it with `standby switch`. Both sites have backup enabled.',
      async (trial, sites) => {
        await losePrimary(trial, sites);
        await trial.work();
        await sites.first.start();
        await switchTo(trial, sites.first);
        await keepPoint(trial, sites.label);
      },
    ),
  },
  withStandby(
    'drill',
    'Run the application against the standby between `standby drill start` and `standby drill end`, with its real database and stored positions. Connectors have `drill.enable`, and the key that keeps an outbox relay from that database is deleted. Then switch to the standby to check what it has kept.',
    async (trial, { second, begin }) => {
      await trial.stop();
      await nextPoint(trial, second);
      const point = trial.ledger.point();
      trial.site = second;
      await trial.ottla('standby drill start');
      await admitRelays(trial);
      await trial.work();
      await trial.stop();
      await trial.ottla('standby drill end');
      trial.ledger.returnTo(point, 'undone');
      await switchTo(trial, second);
      await begin();
    },
  ),
];

interface Sites extends Step {
  readonly first: Site;
  readonly second: Site;
}

function withStandby(name: string, description: string, run: (trial: Trial, sites: Sites) => Promise<void>): Operation {
  return {
    name,
    description,
    run: async (trial, step) => {
      const first = trial.site;
      const second = new Site(trial.world, step.label, { ...first.settings, 'cluster.id': step.label });
      await second.start();
      trial.site = second;
      await trial.ottla(`standby pair --primary ${first.addresses()}`);
      trial.site = first;
      await run(trial, { ...step, first, second });
      await trial.ottla('standby unpair');
      for (const site of [first, second]) if (site !== trial.site) site.kill();
    },
  };
}

async function switchTo(trial: Trial, site: Site): Promise<void> {
  await nextPoint(trial, site);
  trial.site = site;
  await trial.ottla('standby switch');
  await trial.stop();
}

async function losePrimary(trial: Trial, { first, second, begin }: Sites): Promise<void> {
  const { ledger, world, application } = trial;
  const finished = ledger.inputs.length;
  const cutOff = async (): Promise<void> => {
    while (ledger.inputs[finished + keys.length - 1]?.fate !== 'kept') await world.pass(10);
    await nextPoint(trial, second);
    second.kill();
  };
  await Promise.all([trial.work(), cutOff()]);
  if (['group', 'queue', 'steps'].includes(application.name))
    for (const input of ledger.inputs.slice(finished)) input.timesMax += 1;
  const point = ledger.point();
  await trial.work();
  await begin();
  await trial.stop();
  first.kill();
  await second.start();
  trial.site = second;
  await trial.ottla('standby promote');
  ledger.returnTo(point, 'undone');
}

async function admitRelays(trial: Trial): Promise<void> {
  await using coordination = new Coordination(trial.client());
  for await (const { path } of coordination.list('/ottla-outbox/'))
    if (path.endsWith('/source')) await trial.ottla(`key delete ${path}`);
}

async function nextPoint(trial: Trial, site: Site): Promise<void> {
  const { world } = trial;
  const nowMs = world.time.clock.wallMs();
  const admin = new Admin({ ...trial.client(), bootstrapServers: site.addresses() });
  for (
    let status = await admin.standby.status();
    (status.pointTakenAtMs ?? 0) <= nowMs;
    status = await admin.standby.status()
  ) {
    if (world.time.clock.wallMs() > nowMs + 60_000)
      throw new Error(`the standby gets no point: ${JSON.stringify(status)}`);
    await world.pass(50);
  }
  await admin.close();
}
