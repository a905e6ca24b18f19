/** A running node whose directory is deleted or replaced. Windows refuses both while the node has its files open. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startNode } from '../../src/launch/start-node.ts';

async function runningNode({ hasOwnJournal = false } = {}) {
  const root = mkdtempSync(join(tmpdir(), 'ottla-lost-'));
  const dataDir = join(root, 'data');
  const journal = join(root, 'journal');
  const node = await startNode({
    dataDir,
    ports: { http: 0 },
    settings: hasOwnJournal ? { 'log.journal.dir': journal } : {},
  });
  const client = await node.connect();
  const stop = (): Promise<void> => client.close(0).finally(() => node.stop());
  onTestFinished(() => stop().finally(() => rmSync(root, { recursive: true, force: true })));
  const queue = await client.queue('emails');
  await queue.add({});
  const add = (): void => void queue.add({}).catch(() => undefined);
  return { node, client, queue, add, stop, dataDir, journal };
}

function remove(directory: string): void {
  rmSync(directory, { recursive: true, maxRetries: 3 });
}

/** Leaves out the files at the top, which timers write: such a write may be in flight during the replacement. */
function changeTimes(directory: string): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.includes('/')).map((name) => `${name} ${statSync(join(directory, name)).mtimeMs}`);
}

describe.skipIf(process.platform === 'win32')('a running node', { timeout: 20_000 }, () => {
  it('fails after a write to its deleted directory, explains why, and leaves nothing that blocks the next start', async () => {
    const { node, add, stop, dataDir } = await runningNode();

    remove(dataDir);
    add();

    const message = expect.stringContaining(`${dataDir} was deleted`);
    expect(await node.failed).toMatchObject({ code: 'dataDirectory', message });
    const ready = await fetch(`http://127.0.0.1:${node.ports.http}/readyz`);
    expect([ready.status, await ready.text()]).toEqual([503, message]);
    await stop();
    expect(existsSync(dataDir)).toBe(false);
    await using next = await startNode({ dataDir });
    expect(next.hasCreatedCluster).toBe(true);
  });

  it('without a logger explains why in a warning of the process', async () => {
    const { add, dataDir } = await runningNode();

    remove(dataDir);
    add();

    expect(String(await new Promise<Error>((resolve) => process.once('warning', resolve)))).toContain(
      `${dataDir} was deleted`,
    );
  });

  it('does not create its deleted directory again for a new queue', async () => {
    const { node, client, stop, dataDir } = await runningNode();

    remove(dataDir);
    client.queue('reports').catch(() => undefined);

    await node.failed;
    await stop();
    expect(existsSync(dataDir)).toBe(false);
  });

  it('writes nothing into a copy that has replaced its directory when it stops', async () => {
    const { node, stop, dataDir } = await runningNode();
    renameSync(dataDir, `${dataDir}.old`);
    execFileSync('cp', ['-R', `${dataDir}.old`, dataDir]);
    const before = changeTimes(dataDir);

    await stop();

    expect(changeTimes(dataDir)).toEqual(before);
    expect((await node.failed).message).toContain('replaced');
  });

  it('fails after a write if the directory of its journal is deleted', async () => {
    const { node, queue, add, stop, dataDir, journal } = await runningNode({ hasOwnJournal: true });
    // The node creates its journal after some dozens of small writes.
    while (!existsSync(join(dataDir, 'logs/journal-1'))) await queue.add({});

    remove(journal);
    add();

    expect((await node.failed).message).toContain(`${journal} was deleted`);
    await stop();
    await using next = await startNode({ dataDir, settings: { 'log.journal.dir': journal } });
    expect((await (await (await next.connect()).queue('emails')).counts()).ready).toBeGreaterThan(0);
  });
});
