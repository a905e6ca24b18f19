import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { afterAll, expect, test } from 'vitest';
import { startNode } from '../src/index.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-generation-'));
const metadata = join(root, 'data', 'metadata');
afterAll(() => rmSync(root, { recursive: true }));

async function withNode<Result>(
  generation: number,
  work: (bootstrapServers: string) => Promise<Result>,
): Promise<Result> {
  const node = await startNode({ dataDir: join(root, 'data'), settings: { 'cluster.generation': generation } });
  return work(node.grpcBootstrap).finally(() => node.stop());
}

async function write(bootstrapServers: string): Promise<number> {
  const producer = new Producer({ bootstrapServers });
  return (await producer.send({ topic: 't', partition: 0, value: 'v' }).finally(() => producer.close())).offset;
}

async function remedy(bootstrapServers: string): Promise<string | undefined> {
  const admin = new Admin({ bootstrapServers });
  const findings = await admin.diagnose().finally(() => admin.close());
  return findings.find(({ check }) => check === 'leader epochs')?.remedy;
}

test('doctor names older metadata that was started without a generation, and its remedy lets clients write', async () => {
  await withNode(0, write);
  cpSync(metadata, join(root, 'copy'), { recursive: true });
  for (let start = 0; start < 3; start += 1) await withNode(0, write);
  rmSync(metadata, { recursive: true });
  cpSync(join(root, 'copy'), metadata, { recursive: true });

  expect(await withNode(0, remedy)).toContain('--cluster-generation 1');
  expect(await withNode(1, write)).toBe(4);
});
