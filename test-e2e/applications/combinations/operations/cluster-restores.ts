/** Operations that bring a whole cluster back. The manual lets clients stop for each. */
import { readFileSync } from 'node:fs';
import { Backup } from '@ottla/tiers';
import { restoreInto } from '../../../../packages/programs/node/src/snapshot/restore-backup.ts';
import { restoreSnapshotOn } from '../../../../packages/programs/node/src/snapshot/restore-snapshot.ts';
import type { Trial } from '../trial.ts';
import { dataDir, Site } from '../world/site.ts';
import { minuteMs } from '../world/world.ts';
import { keepPoint, type Operation, type Step, withBackup, withFile } from './operation.ts';

export const clusterRestores: readonly Operation[] = [
  {
    name: 'restore a copy',
    description:
      'Take a recovery point, copy the cluster from it with `ottla restore`, and move the application to the copy.',
    settings: withBackup,
    run: async (trial, { label, begin }) => {
      await begin();
      await trial.stop();
      await keepPoint(trial, label);
      await restoreCluster(trial, label, false);
    },
  },
  {
    name: 'restore and take over',
    description:
      'The application keeps working after a recovery point is taken, and then the cluster is lost. Run `ottla restore --take-over` from that point.',
    settings: withBackup,
    run: async (trial, { label, begin }) => {
      const point = await keepPoint(trial, label);
      await trial.work();
      await begin();
      await trial.stop();
      await restoreCluster(trial, label, true);
      trial.ledger.returnTo(point, 'undone');
    },
  },
  {
    name: 'restore directories',
    description: 'Start all nodes from earlier copies of their data directories, with `--cluster-generation`.',
    run: async (trial, { begin }) => {
      const { site } = trial;
      await returnToCopies(trial, begin);
      site.settings['cluster.generation'] = String(Number(site.settings['cluster.generation'] ?? 0) + 1);
      await site.start();
      await trial.ottla('storage take-over --execute');
    },
  },
  {
    name: 'restore metadata',
    description:
      "The metadata is lost. Run `snapshot restore` with an up-to-date snapshot file, and reuse one node's logs.",
    run: async (trial, { begin }) => {
      await begin();
      await trial.stop();
      const snapshot = await saveSnapshot(trial);
      await trial.site.stop();
      await restoreSnapshot(trial, snapshot);
    },
  },
  {
    name: 'restore older logs',
    description:
      "Save a snapshot and copy one node's logs, then let the application keep working. Run `snapshot restore` with that snapshot and the copied logs.",
    run: async (trial, { begin }) => {
      await trial.stop();
      const snapshot = await saveSnapshot(trial);
      await returnToCopies(trial, begin);
      await restoreSnapshot(trial, snapshot);
    },
  },
];

/** Copies the data directories, lets the application work, and puts the copies back. The nodes stay stopped. */
async function returnToCopies(trial: Trial, begin: Step['begin']): Promise<void> {
  const { site, ledger } = trial;
  await trial.stop();
  await site.stop();
  const point = ledger.point();
  const copies = site.machines.map((machine) => machine.copyData());
  await site.start();
  await trial.work();
  await begin();
  await trial.stop();
  site.kill();
  for (const putBack of copies) putBack();
  ledger.returnTo(point, 'undone');
}

function saveSnapshot(trial: Trial): Promise<Uint8Array> {
  return withFile(async (path) => {
    await trial.ottla(`snapshot save ${path}`);
    return readFileSync(path);
  });
}

async function restoreSnapshot(trial: Trial, snapshot: Uint8Array): Promise<void> {
  const { site } = trial;
  site.machines.length = 1;
  const machine = site.machines[0]!;
  machine.loseMetadata();
  const platform = machine.platform();
  const { files } = platform;
  await files.rename(dataDir, '/lost');
  const file = await files.open('/snapshot', 'create');
  await file.write([snapshot], 0);
  await file.close();
  await restoreSnapshotOn(platform, { file: '/snapshot', dataDir, nodeId: machine.id });
  await files.rename('/lost/logs', `${dataDir}/logs`);
  await site.start();
  await trial.ottla('storage take-over --execute');
}

/** The command itself would write to a real disk. */
async function restoreCluster(trial: Trial, point: string, takeOver: boolean): Promise<void> {
  const { world, site: lost } = trial;
  lost.kill();
  const site = new Site(world, point, lost.settings);
  if (takeOver) site.bucket = lost.bucket;
  const platform = site.machines[0]!.platform();
  await platform.files.makeDirectory(dataDir);
  // The restore moves its store to its final path by renaming a directory, which a virtual store does not have.
  const keyValueStores: typeof platform.keyValueStores = {
    ...platform.keyValueStores,
    open: async (path) => {
      await platform.files.makeDirectory(path);
      return platform.keyValueStores.open(`${dataDir}/metadata`);
    },
  };
  // It loads its code before it uses the disk.
  const release = world.holdTime();
  const files = new Proxy(platform.files, {
    get: (target, name): unknown => {
      release();
      return Reflect.get(target, name);
    },
  });
  const backup = new Backup(lost.bucket, platform, minuteMs);
  await restoreInto(
    dataDir,
    backup,
    { ...platform, files, keyValueStores },
    { url: lost.bucket.url, dataDir, point, takeOver, force: takeOver },
  );
  backup.close();
  await site.start();
  trial.site = site;
}
