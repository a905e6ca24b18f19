/** Follows the numbered steps of the guides as a reader would. In the output that they show, `…` stands for any text. */
import { ok } from 'node:assert';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '@ottla/node';
import { endWithUs, gatherOutput, program } from '../../support/node-process.ts';
import { root, runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';
import type { Server } from './servers.ts';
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
  'the steps of the guides give the output that they show': ({ server }) =>
    followSteps(
      server,
      pages.flatMap(([page, end]) => blocksOf(page, end)),
      'orders, outbox',
    ),
  'the steps of the guide through Streams give the report that it shows': ({ server }) =>
    followSteps(server, blocksOf('streams-databases.md', '## Next steps'), 'countries, customers, purchases, revenue'),
  'the guide through Streams gives the same report with ids of 64 bits': ({ server }) =>
    followSteps(
      server,
      blocksOf('streams-databases.md', '## Next steps').map(withLargeIds),
      'countries, customers, purchases, revenue',
    ),
};

/** The ids 1, 2 and 3 become integers that are all rounded to the same number. */
function withLargeIds(block: Block): Block {
  if (block.file === 'sales.yaml')
    return { ...block, text: `${block.text}slot.name: large_ids\npublication.name: large_ids\n` };
  if (block.file === 'report.yaml') return { ...block, text: `${block.text}offsets.table: large_id_offsets\n` };
  if (block.language !== 'sql') return block;
  const text = block.text
    .replaceAll('id int', 'id bigint')
    .replace(/\b[123]\b/g, (id) => String(2n ** 60n + BigInt(id)));
  return { ...block, text };
}

/** `tables`: those that the steps create. */
async function followSteps(server: Server, blocks: readonly Block[], tables: string): Promise<void> {
  await using cluster = await startCluster();
  // Inside this package, so that a program gets its build as `ottla`. Git ignores the folder.
  mkdirSync(join(root, 'examples/dist'), { recursive: true });
  const cwd = mkdtempSync(join(root, 'examples/dist/guides-'));
  const env = { PGPASSWORD: 'not-asked-for', OTTLA_BOOTSTRAP_SERVER: cluster.grpcBootstrap };
  const running: ChildProcess[] = [];
  const follow = async ({ language, text, file }: Block, next: Block | undefined): Promise<unknown> => {
    if (language === 'sql') return next?.language === 'text' ? untilRows(server, text, next.text) : server.run(text);
    if (file !== undefined) writeFileSync(join(cwd, file), language === 'ts' ? text : configFor(server, text));
    if (language !== 'console') return undefined;
    const [, command, ...words] = Array.from(text.matchAll(/'(.*?)'|\S+/g), ([word, quoted]) => quoted ?? word);
    if (next?.language === 'text') return untilShown([process.execPath, program, ...words], next.text, { cwd, env });
    const start = command === 'tsx' ? ['--import', 'tsx'] : [program];
    const child = spawn(process.execPath, [...start, ...words], { cwd, env: { ...process.env, ...env } });
    running.push(child);
    endWithUs(child);
    const printed = gatherOutput(child);
    const config = readFileSync(join(cwd, words.find((word) => /\.(yaml|mts)$/.test(word)) ?? ''), 'utf8');
    const copies = config.match(/^table\.include\.list: .*/m)?.[0].split(',').length ?? 0;
    return until(
      `${text} has copied its tables`,
      () => {
        if (child.exitCode !== null) throw new Error(printed());
        return printed().split('table copied').length > copies;
      },
      60_000,
    );
  };
  try {
    for (const [index, block] of blocks.entries()) await follow(block, blocks[index + 1]);
  } finally {
    for (const child of running) if (child.kill('SIGKILL')) await once(child, 'close');
    rmSync(cwd, { recursive: true });
    await server.run(`drop table if exists ${tables}`);
  }
}

/** The file of a connector, for the server of this test. */
function configFor({ process: { port } }: Server, text: string): string {
  if (text.includes('connection.url')) return text.replace('localhost/shop', `127.0.0.1:${port}/postgres`);
  return `${text}database.port: ${port}\n`
    .replace('dbname: shop', 'dbname: postgres')
    .replace('localhost', '127.0.0.1');
}

/** `shown` is a table as `psql` prints it. */
async function untilRows(server: Server, query: string, shown: string): Promise<void> {
  const wanted = shown.replaceAll(' ', '').trim().split('\n').slice(2).join('\n');
  let found = '';
  await until(
    'the rows are those of the guide',
    async () => (found = (await server.run(query)).map((row) => Object.values(row).join('|')).join('\n')) === wanted,
    60_000,
  ).catch((cause: unknown) => {
    throw new Error(`${query} has returned ${found}`, { cause });
  });
}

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
