/**
 * Each node has a small volume, which another file fills: so far that the node refuses the writes of clients, or completely. Then the node
 * ends as soon as its metadata log needs space, and is started again when there is some.
 */
import { spawnSync } from 'node:child_process';
import { chownSync, closeSync, mkdirSync, mkdtempSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runToEnd } from '../../support/processes.ts';
import { sleep } from '../../support/wait.ts';
import { type Duration, drawn, type Preparation, pick, type Scenario } from './scenario.ts';

const duration: Duration = [3_000, 10_000];
const mebibyte = 1024 * 1024;
const volumeBytes = 192 * mebibyte;
/** Less than the twentieth below which a node refuses writes. */
const leftBytes = [0, 6 * mebibyte] as const;
/** The user in the image. */
const userId = 1000;

let folder = '';

export const fullDisk: Scenario = {
  name: 'full-disk',
  prepare: async () => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-volumes-'));
    return mountVolumes([1, 2, 3]);
  },
  round: async (cluster, draw, leftMs) => {
    const id = pick(cluster.ids, draw);
    const ballast = join(folder, String(id), 'ballast');
    fill(ballast, leftBytes[draw(leftBytes.length)] ?? 0);
    await sleep(drawn(duration, draw, leftMs));
    rmSync(ballast);
    await cluster.revive(id);
    return 1;
  },
};

async function mountVolumes(ids: readonly number[]): Promise<Preparation> {
  /** An interrupted run leaves no volume behind. */
  const unmountAtOnce = (): void => {
    for (const id of ids) spawnSync('umount', ['-l', join(folder, String(id))]);
    rmSync(folder, { recursive: true });
  };
  process.once('exit', unmountAtOnce);
  const cleanUp = async (): Promise<void> => {
    process.off('exit', unmountAtOnce);
    for (const id of ids) await runToEnd(['umount', '-l', join(folder, String(id))]);
    rmSync(folder, { recursive: true });
  };
  for (const id of ids) {
    const volume = join(folder, String(id));
    mkdirSync(volume);
    const mounted = await runToEnd(['mount', '-t', 'tmpfs', '-o', `size=${volumeBytes}`, 'tmpfs', volume]);
    if (mounted.code !== 0) {
      await cleanUp();
      return { missing: `no right to mount (${mounted.stderr.trim()})` };
    }
    mkdirSync(join(volume, 'data'));
    chownSync(join(volume, 'data'), userId, userId);
  }
  return { dataOf: (id) => join(folder, String(id), 'data'), cleanUp };
}

/** Writes a file until this much space is left, or none. */
function fill(path: string, wantedBytes: number): void {
  const { bavail, bsize } = statfsSync(path.replace(/ballast$/, ''));
  const file = openSync(path, 'w');
  try {
    for (let bytes = bavail * bsize - wantedBytes; bytes > 0;)
      bytes -= writeSync(file, Buffer.alloc(Math.min(bytes, mebibyte)));
  } catch {
    // The volume is full, because the node has written too.
  }
  closeSync(file);
}
