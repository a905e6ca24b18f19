/**
 * Generates the pages of `docs/performance`, their pictures, and the figures of the README. `bench/figures` has the latest figures
 * of each scenario, one file each. A run replaces the files of its scenarios, and the pages are generated from all of them. The
 * figures of tests and simulations are files in the same format, written by hand.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../test-e2e/lib/processes.ts';
import { type BenchOptions, readOptions } from '../lib/options.ts';
import { drawBars } from './bars.ts';
import { drawCurve } from './curve.ts';
import type { BenchRun, Figure } from './result.ts';
import type { Section } from './section.ts';
import { summaryPage, withHeadlines } from './summary.ts';
import { tablesPage } from './tables-page.ts';
import { measuresTable } from './text.ts';

const pageFolder = join(root, 'docs', 'performance');
const figuresFolder = join(root, 'bench', 'figures');

type Scenario = BenchRun['scenarios'][number];

/** Stores the figures of these runs and generates the pages. Returns their files. */
export function writeDocuments(runs: readonly BenchRun[]): readonly string[] {
  mkdirSync(pageFolder, { recursive: true });
  const pictures = runs.flatMap((run) =>
    run.scenarios.flatMap((scenario) => {
      const text = JSON.stringify(sectionOf(scenario, run), null, 2);
      writeFileSync(join(figuresFolder, `${scenario.name}.json`), `${text}\n`);
      return scenario.result.figures.map(writePicture);
    }),
  );
  const pages = generatePages();
  for (const [file, text] of pages) writeFileSync(file, text);
  return [...pages.keys(), ...pictures];
}

/** The pages that differ from what `writeDocuments` would write. */
export function changedPages(): readonly string[] {
  return [...generatePages()]
    .filter(([file, text]) => !existsSync(file) || readFileSync(file, 'utf8') !== text)
    .map(([file]) => file);
}

function generatePages(): ReadonlyMap<string, string> {
  const sections = readSections();
  const readme = join(root, 'README.md');
  return new Map([
    [readme, withHeadlines(readFileSync(readme, 'utf8'), sections)],
    [join(pageFolder, 'README.md'), summaryPage(sections)],
    [join(pageFolder, 'tables.md'), tablesPage(sections)],
  ]);
}

/** Reads the output of `--json`. */
export function readRun(file: string): BenchRun {
  const run = JSON.parse(readFileSync(file, 'utf8')) as Partial<BenchRun>;
  if (run.version !== 2)
    throw new Error(`${file} is no JSON of this bench: its version is ${String(run.version)}, 2 was expected`);
  return run as BenchRun;
}

function sectionOf(
  { name, part, peer, source, result }: Scenario,
  { machine, commit, options, quick }: BenchRun,
): Section {
  const figures = result.measures.length === 0 ? [] : [{ ...measuresTable(result.measures), title: '' }];
  return {
    name,
    command: commandOf(part ?? name, options as BenchOptions),
    machine: `${Object.values(machine).join(', ')}${quick ? '; sizes of --quick, so the figures mean nothing' : ''}`,
    ...(peer === undefined ? {} : { peer }),
    commit,
    source,
    tables: [...figures, ...result.tables],
    pictures: result.figures.map(({ id, title }) => ({ id, title })),
    skipped: result.skipped,
  };
}

/** The command that runs only this scenario, with all options that differ from the defaults. */
function commandOf(name: string, options: BenchOptions): string {
  const usual = readOptions(options.quick ? ['--quick'] : []);
  const sizes = (['pairs', 'seconds', 'minutes', 'partitions', 'gigabytes'] as const).filter(
    (size) => options[size] !== usual[size],
  );
  const parts = [
    ...(options.versus === undefined ? [] : [`--vs ${options.versus}`]),
    ...(options.nodes > 1 ? [`--nodes ${options.nodes}`] : []),
    ...(options.versusCommit === undefined ? [] : [`--vs-commit ${options.versusCommit}`]),
    ...(name === options.versus ? [] : [name]),
    ...(options.quick ? ['--quick'] : []),
    ...(options.full ? ['--full'] : []),
    ...(options.inFlight === usual.inFlight ? [] : [`--in-flight ${options.inFlight}`]),
    ...(options.only === '' ? [] : [`--only '${options.only}'`]),
    ...sizes.map((size) => `--${size} ${options[size]}`),
  ];
  return `npm run bench -- ${parts.join(' ')}`;
}

function writePicture(figure: Figure): string {
  const file = join(pageFolder, `${figure.id}.svg`);
  writeFileSync(file, figure.kind === 'bars' ? drawBars(figure) : drawCurve(figure));
  return file;
}

const readSections = (): readonly Section[] =>
  readdirSync(figuresFolder)
    .sort()
    .map((file) => JSON.parse(readFileSync(join(figuresFolder, file), 'utf8')) as Section);
