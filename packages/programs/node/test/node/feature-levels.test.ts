/** A cluster of an earlier version has lower feature levels. After the upgrade, one call makes the new functions available. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { encodeRecords, metadataLevel } from '@ottla/metadata-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { restoreSnapshot, snapshotWriter, startNode } from '../../src/index.ts';

let root: string;
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'ottla-'));
});
afterAll(() => rm(root, { recursive: true, force: true }));

/** The metadata of a cluster that the first version has created. */
async function restoreOld(dataDir: string): Promise<void> {
  const file = join(root, 'old.snapshot');
  const writer = snapshotWriter({ clusterId: 'old', position: 1, savedAtMs: 0 });
  const records = encodeRecords([{ kind: 'clusterInitialised', clusterId: 'old', metadataLevel: 1 }]);
  await writeFile(file, Buffer.concat([writer.head, writer.part(records, 1), writer.end()]));
  await restoreSnapshot({ file, dataDir, nodeId: 1 });
}

test('a cluster of an earlier version keeps its feature levels until they are raised', async () => {
  const dataDir = join(root, 'node');
  await restoreOld(dataDir);
  await using node = await startNode({ dataDir });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  const [before] = await admin.raiseFeatureLevels({ validateOnly: true });
  const [raised] = await admin.raiseFeatureLevels();
  const [after] = await admin.raiseFeatureLevels();
  await admin.close();

  expect(before).toMatchObject({ name: 'metadata.version', highest: metadataLevel, olderBrokerIds: [] });
  expect(before?.level).toBeLessThan(metadataLevel);
  expect(before?.enables).toContain('Transactions');
  expect(raised).toEqual(before);
  expect(after).toEqual({ ...before, level: metadataLevel, enables: [] });
});
