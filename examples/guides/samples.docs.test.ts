/**
 * Runs the samples of the README, the home page and the guides as a reader would: page by page, from the top, with the built package. A
 * block `text` below a sample is its output, in which `…` stands for any part of a line. A block `ts` without a file is a
 * snippet, which `scripts/snippets.docs.test.mjs` compiles. With `OTTLA_TEST_RELEASED_MANUAL=1`, the pages are those of the last release.
 */
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'esbuild';
import { type Node, startNode } from 'ottla';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { unpackReleasedManual } from '../../test-e2e/support/programs/released-manual.ts';

interface Sample {
  readonly language: string;
  /** The file of a program; empty for commands. */
  readonly file: string;
  readonly code: string;
  readonly output: string | undefined;
}

const root = fileURLToPath(new URL('../..', import.meta.url));
/** Inside this package, so that `ottla` is its build. Git ignores the folder. */
const copies = join(root, 'examples/dist', `samples-${process.pid}`);
const isReleased = process.env['OTTLA_TEST_RELEASED_MANUAL'] === '1';
const releasedManual = join(root, '.cache', `released-samples-${process.pid}`);
/** The folder with the pages and their examples. */
const manual = isReleased ? releasedManual : root;
if (isReleased) await unpackReleasedManual(manual);
/** These guides come last, because their schemas and queues would change the ids and lists that the others print. */
const lastGuides = ['http.md', 'apply.md', 'client.md'];
const guides = [
  ...readdirSync(join(manual, 'docs/guides')).filter((name) => !lastGuides.includes(name)),
  ...lastGuides,
];
/** Most commands in the reference need a cluster in a certain state. So only these two pages run, and those that have a program. */
const references = readdirSync(join(manual, 'docs/reference'))
  .map((name) => `docs/reference/${name}`)
  .filter((page) => /\/(keyed-topics|rest-api)\.md$/.test(page) || samplesOf(page).some(({ file }) => file !== ''));
const pages = ['README.md', 'docs/index.md', ...guides.map((name) => `docs/guides/${name}`), ...references];
const runMsMax = 60_000;
/** A reader takes a warning for a mistake, except in the samples about a failed job and a late record. */
const unexplainedWarning = /^ottla: (?!queue\.job\.failed|streams\.record\.late)[a-z]+\.[a-z_.]+ /m;

let node: Node;

beforeAll(async () => {
  const settings = { 'http.trace.propagation.enable': true, 'http.token.secrets': 'a1'.repeat(32) };
  node = await startNode({ memory: true, settings });
  mkdirSync(copies, { recursive: true });
});

afterAll(async () => {
  await node.stop();
  rmSync(copies, { recursive: true });
  if (isReleased) rmSync(releasedManual, { recursive: true });
});

it('each program in a guide is a file of the examples, and each file here is in a guide', () => {
  const programs = pages.flatMap(samplesOf).filter(({ language }) => language === 'ts');
  const here = readdirSync(join(manual, 'examples/guides')).filter((name) => name !== 'samples.docs.test.ts');

  for (const { file, code } of programs) {
    expect(file, code).toMatch(/^examples\//);
    expect(code).toBe(readFileSync(join(manual, file), 'utf8'));
  }
  expect(programs.map(({ file }) => basename(file))).toEqual(expect.arrayContaining(here));
});

const pagesToRun = pages.filter((page) => samplesOf(page).some(isRunHere));

it.each(pagesToRun)('the samples of %s run', async (page) => {
  for (const sample of samplesOf(page).filter(isRunHere)) {
    const { printed, complaints, succeeded } = await run(sample);

    expect(succeeded, `${sample.code}\n${complaints}${printed}`).toBe(true);
    if (!isReleased) expect(complaints, sample.code).not.toMatch(unexplainedWarning);
    if (sample.output?.includes('…') === true) expect(printed, sample.code).toMatch(patternOf(sample.output));
    else if (sample.output !== undefined) expect(printed, sample.code).toBe(sample.output);
  }
});

// Offsets, ids and counts continue after the first run, so the output is not compared.
it.each(pagesToRun)('the samples of %s run a second time', async (page) => {
  for (const sample of samplesOf(page).filter(isRunHere)) {
    const { printed, complaints, succeeded } = await run(sample);

    expect(succeeded, `${sample.code}\n${complaints}${printed}`).toBe(true);
  }
});

function patternOf(output: string): RegExp {
  return RegExp(`^${output.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('…', '.+')}$`);
}

function samplesOf(page: string): Sample[] {
  const blocks = /^```(ts|sh) ?(\S*)\n(.*?)^```\n(?:\n```text\n(.*?)^```)?/gms;
  return [...readFileSync(join(manual, page), 'utf8').matchAll(blocks)]
    .map(([, language = '', file = '', code = '', output]) => ({ language, file, code, output }))
    .filter(({ language, file }) => language === 'sh' || file !== '');
}

/**
 * Vitest runs samples that are tests, and end-to-end suites those that need PostgreSQL or a framework. Commands run if all of them are
 * clients of one node, and a POSIX shell exists.
 */
function isRunHere({ language, file, code }: Sample): boolean {
  if (/^examples\/(nextjs|frameworks)\//.test(file)) return false;
  if (language === 'ts') return !file.endsWith('.test.ts') && !code.includes("from 'pg'");
  // An indented line continues a command, unless it follows a pipe and so starts another one.
  const lines = code
    .trim()
    .replace(/(?<!\|)\n +/g, ' ')
    .split('\n');
  return (
    process.platform !== 'win32' &&
    lines.every((line) => /npx ottla (?!start|cluster|demo)|^curl .*127\.0\.0\.1:9095/.test(line))
  );
}

/** A program that calls `run` or `listen` has no end, so it gets SIGTERM after its output. */
function run(sample: Sample): Promise<{ printed: string; complaints: string; succeeded: boolean }> {
  const [command = '', ...args] = commandOf(sample);
  const env = {
    ...process.env,
    DATA_DIR: join(copies, 'data'),
    EVENTS: join(copies, 'events'),
    NO_COLOR: '1',
    FORCE_COLOR: '0',
    OTTLA_BOOTSTRAP_SERVER: node.grpcBootstrap,
    OTTLA_HTTP_URL: `127.0.0.1:${node.ports.http}`,
    OTTLA_REGISTRY_URL: `127.0.0.1:${node.ports.http}`,
  };
  const child = spawn(command, args, { cwd: manual, env, timeout: runMsMax, stdio: ['ignore', 'pipe', 'pipe'] });
  let printed = '';
  let complaints = '';
  const hasAllLines = (): boolean => printed.split('\n').length === sample.output?.split('\n').length;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    printed += text;
    if (/\.(run|listen)\(/.test(sample.code) && hasAllLines()) child.kill();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    complaints += text;
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      const isEnded = code === null && hasAllLines() && !sample.code.includes('SIGTERM');
      resolve({ printed, complaints, succeeded: code === 0 || isEnded });
    });
  });
}

function commandOf({ language, file, code, output }: Sample): string[] {
  const lines = output?.match(/\n/g)?.length ?? 1;
  if (language === 'sh')
    return [
      'sh',
      '-ec',
      code
        .replaceAll('npx ottla', `"${process.execPath}" "${root}packages/programs/cli/bin/ottla.js"`)
        .replaceAll('127.0.0.1:9095', `127.0.0.1:${node.ports.http}`)
        // A sample that shows its output may show a failure.
        .replace(
          /(^|\| )curl /gm,
          `$1curl ${output === undefined ? '--fail ' : ''}--silent --show-error --noproxy '*' `,
        )
        // A stream of events has no end.
        .replace(
          /^(curl .* -N .*)$/gm,
          `: > "$EVENTS"; $1 >> "$EVENTS" & until [ $(wc -l < "$EVENTS") -ge ${lines} ]; do kill -0 $!; sleep 0.05; done; kill $!; head -n ${lines} "$EVENTS"`,
        ),
    ];
  const onThisNode = code
    .replace('.listen(3000', '.listen(0')
    .replace("'app-data'", JSON.stringify(join(copies, 'app-data')))
    .replaceAll('127.0.0.1:9095', `127.0.0.1:${node.ports.http}`)
    .replaceAll('127.0.0.1:9093', node.grpcBootstrap)
    .replaceAll('127.0.0.1:9092', node.kafkaBootstrap);
  const copy = join(copies, `${basename(file)}.mjs`);
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  writeFileSync(copy, transformSync(onThisNode, { loader: 'ts', target: 'node26', tsconfigRaw }).code);
  return [process.execPath, copy];
}
