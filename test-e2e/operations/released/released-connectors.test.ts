/**
 * A worker and a node of each release run connectors and stop. The current build continues them from their stored configs, positions
 * and offsets, and each row arrives once. A position means something only to the server that gave it, so the release runs each time.
 */
import { Admin } from '@ottla/admin';
import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { type ConnectWorker, startConnectWorker } from '../../support/connect-worker.ts';
import { findEarlierVersion, findVersion, releases } from '../../support/programs/earlier-version.ts';
import { isSmall } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { type Flow, type Stage, systems } from './connector-flows.ts';

const arrivalMsMax = 120_000;

// A small run starts only from the last release.
for (const { commit } of releases.filter(({ hasConnect }) => hasConnect).slice(isSmall ? -1 : 0))
  for (const [name, withFlows] of Object.entries(systems))
    test(`from ${commit}: the connectors for ${name} continue, and each row arrives once`, async ({
      need,
      folder,
      startNode,
    }) => {
      const release = need(await findVersion(commit));
      // The clients of this version refuse older nodes.
      const node = await startNode({ program: need(await findEarlierVersion()) });

      await continueFrom(release, node, { grpc: node.bootstrap(), files: folder, need }, withFlows);
    });

async function continueFrom(
  release: string,
  node: SingleNode,
  stage: Stage,
  withFlows: (typeof systems)[string],
): Promise<void> {
  const options = { grpc: stage.grpc, flags: ['--allow-dir', stage.files] };
  let worker: ConnectWorker | undefined;
  try {
    await withFlows(stage, async (flows) => {
      await add(flows, 1, 3);
      worker = await startConnectWorker({ ...options, program: release });
      for (const { name, config } of flows) await worker.put(name, config);
      await mustHave(flows, 3, worker);
      await add(flows, 4, 6);
      await mustHave(flows, 6, worker);
      expect(await worker.stop(), 'the exit code of the worker of the release').toEqual(0);
      await rewindSinks(stage, flows);
      await add(flows, 7, 9);
      await node.stop();

      await node.start({ program: undefined });
      worker = await startConnectWorker(options);
      await mustHave(flows, 9, worker);
      await add(flows, 10, 12);
      await mustHave(flows, 12, worker);
      for (const { name } of flows) await worker.untilState(name, 'RUNNING');
      await worker.stop();
    });
  } finally {
    await worker?.kill();
  }
}

async function add(flows: readonly Flow[], first: number, last: number): Promise<void> {
  for (const flow of flows) await flow.add(numbers(first, last));
}

async function mustHave(flows: readonly Flow[], last: number, worker: ConnectWorker): Promise<void> {
  for (const flow of flows) {
    const hasAll = async (): Promise<boolean> => new Set(await flow.arrived()).size >= last;
    await until(`${flow.name} has ${last} rows`, hasAll, arrivalMsMax).catch(async (cause: unknown) => {
      const status = JSON.stringify((await worker.rest('GET', `/connectors/${flow.name}/status`)).body);
      const arrived = (await flow.arrived()).join();
      throw new Error(`${flow.name} has the rows ${arrived} of ${last}: ${status}`, { cause });
    });
    const ids = (await flow.arrived()).sort((one, other) => one - other);
    expect(ids, `the rows of ${flow.name}`).toEqual(numbers(1, last));
  }
}

/** As after a crash before the commit. In partition 0, only the offsets in the other system then prevent duplicates. */
async function rewindSinks({ grpc }: Stage, flows: readonly Flow[]): Promise<void> {
  const admin = new Admin({ bootstrapServers: grpc });
  try {
    for (const { name, config } of flows)
      if (config['topics'] !== undefined)
        await admin.setGroupOffsets(name, [{ topic: config['topics'], partition: 0, offset: 1 }]);
  } finally {
    await admin.close();
  }
}

function numbers(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
