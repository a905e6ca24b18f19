/** BullMQ, the peer of `ottla/queue` in a suite and in the bench. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { root, runToEnd } from '../processes.ts';

export const bullmqVersion = '6.9.0';
const folder = join(root, '.cache', 'bench-bullmq');

/** Installs it at the first use, so the compiler does not know its types. */
export async function loadBullMq(): Promise<ReturnType<NodeJS.Require>> {
  return createRequire(join(await installBullMq(), 'package.json'))('bullmq');
}

/** Returns the project that has it. */
export async function installBullMq(): Promise<string> {
  if (!existsSync(join(folder, 'node_modules', 'bullmq'))) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true }));
    const command = ['npm', 'install', `bullmq@${bullmqVersion}`, 'ioredis', '--prefix', folder];
    const { code, stderr } = await runToEnd([...command, '--no-audit', '--no-fund'], { timeoutMs: 600_000 });
    if (code !== 0) throw new Error(`BullMQ cannot be installed: ${stderr}`);
  }
  return folder;
}
