/** Follows the numbered steps of the guides as a reader would. In the output that they show, `…` stands for any text. */
import { ok } from 'node:assert';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCluster } from '@ottla/node';
import { endWithUs, gatherOutput, program } from '../../support/node-process.ts';
import { root, runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';
import type { Cases } from './trial.ts';

const pages = [
  ['connect.md', '## Use a config'],
  ['connect-copies.md', '## Warnings about'],
  ['outbox.md', 'Events with the same key'],
] as const;

interface Block {
  readonly language: string;
  readonly text: string;
  /** The file that the text before it names. */
  readonly file: string | undefined;
}

function blocksOf(page: string, end: string): Block[] {
  const [steps = '', rest] = readFileSync(join(root, 'docs', 'guides', page), 'utf8').split(end);
  ok(rest !== undefined, `${page} lacks "${end}", which ends its steps`);
  const blocks = Array.from(
    steps.matchAll(/(?:Save this as `(.+?)`[^]*?)?^ {3}```(\w+)\n([^]*?)^ {3}```$/gm),
    ([, file, language = '', text = '']) => ({
      language,
      file,
      text: text.replace(/^ {3}/gm, ''),
    }),
  );
  ok(blocks.length > 0, `${page} has no steps with code blocks`);
  return blocks;
}

export const guideCases: Cases = {
  'the steps of the guides give the output that they show': async ({ server }) => {
    await using cluster = await startCluster();
    const cwd = mkdtempSync(join(tmpdir(), 'ottla-guides-'));
    const env = { PGPASSWORD: 'not-asked-for', OTTLA_BOOTSTRAP_SERVER: cluster.grpcBootstrap };
    const running: ChildProcess[] = [];
    const follow = async ({ language, text, file }: Block, next: Block | undefined): Promise<unknown> => {
      if (language === 'sql') return server.run(text);
      const here = `${text}database.port: ${server.process.port}\n`.replace('dbname: shop', 'dbname: postgres');
      if (file !== undefined) {
        writeFileSync(join(cwd, file), here.replace('localhost', '127.0.0.1'));
        return undefined;
      }
      if (language !== 'console') return undefined;
      const words = Array.from(text.matchAll(/'(.*?)'|\S+/g), ([word, quoted]) => quoted ?? word).slice(2);
      if (next?.language === 'text') return untilShown([process.execPath, program, ...words], next.text, { cwd, env });
      const child = spawn(process.execPath, [program, ...words], { cwd, env: { ...process.env, ...env } });
      running.push(child);
      endWithUs(child);
      const printed = gatherOutput(child);
      return until(
        `${text} has copied its table`,
        () => {
          if (child.exitCode !== null) throw new Error(printed());
          return printed().includes('table copied');
        },
        60_000,
      );
    };
    try {
      const blocks = pages.flatMap(([page, end]) => blocksOf(page, end));
      for (const [index, block] of blocks.entries()) await follow(block, blocks[index + 1]);
    } finally {
      for (const child of running) if (child.kill('SIGKILL')) await once(child, 'close');
      rmSync(cwd, { recursive: true });
      await server.run('drop table if exists orders, outbox');
    }
  },
};

/** A topic or a warning may take a moment to appear. */
async function untilShown(
  command: readonly string[],
  shown: string,
  options: Parameters<typeof runToEnd>[1],
): Promise<void> {
  const pattern = new RegExp(`^${shown.replace(/[$(-+.?[-^{-}]/g, '\\$&').replaceAll('…', '.*')}$`, 's');
  let printed = '';
  await until(
    'the output is that of the guide',
    async () => {
      const { stdout, stderr } = await runToEnd(command, { ...options, timeoutMs: 60_000 });
      printed = stdout + stderr;
      return pattern.test(stdout);
    },
    60_000,
  ).catch((cause: unknown) => {
    throw new Error(`${command.slice(2).join(' ')} has printed ${printed}`, { cause });
  });
}
