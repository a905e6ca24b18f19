/**
 * Generates the pages of `docs/performance`, their pictures, and the figures of the README. `bench/figures` has the latest figures
 * of each published set, one file each.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../test-e2e/support/processes.ts';
import { drawBars } from './bars.ts';
import { drawCurve } from './curve.ts';
import type { BenchRun, Figure } from './result.ts';
import type { Section } from './section.ts';
import { commandOf, type PublishedSet, publishedSets } from './sets.ts';
import { summaryPage, withHeadlines } from './summary.ts';
import { tablesPage } from './tables-page.ts';
import { measuresTable } from './text.ts';

const pageFolder = join(root, 'docs', 'performance');
const figuresFolder = join(root, 'bench', 'figures');

/** Replaces the stored figures and the pictures of a set. */
export function storeSection(section: Section, figures: readonly Figure[]): void {
  for (const figure of figures)
    writeFileSync(join(pageFolder, `${figure.id}.svg`), figure.kind === 'bars' ? drawBars(figure) : drawCurve(figure));
  writeFileSync(join(figuresFolder, `${section.name}.json`), `${JSON.stringify(section, null, 2)}\n`);
}

/** Undefined for a set without stored figures. */
export function readSection(name: string): Section | undefined {
  const file = join(figuresFolder, `${name}.json`);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Section) : undefined;
}

/** Generates the pages. Returns their files. */
export function writeDocuments(): readonly string[] {
  const pages = generatePages();
  for (const [file, text] of pages) writeFileSync(file, text);
  return [...pages.keys()];
}

/** The pages that differ from what `writeDocuments` would write. */
export function changedPages(): readonly string[] {
  return [...generatePages()]
    .filter(([file, text]) => !existsSync(file) || readFileSync(file, 'utf8') !== text)
    .map(([file]) => file);
}

function generatePages(): ReadonlyMap<string, string> {
  const sections = publishedSets.flatMap(({ name }) => readSection(name) ?? []);
  const readme = join(root, 'README.md');
  return new Map([
    [readme, withHeadlines(readFileSync(readme, 'utf8'), sections)],
    [join(pageFolder, 'README.md'), summaryPage(sections)],
    [join(pageFolder, 'tables.md'), tablesPage(sections)],
  ]);
}

/** `run` is the output of `--json` for the command of this set. */
export function sectionOf(set: PublishedSet, { machine, commit, scenarios: [scenario] }: BenchRun): Section {
  if (scenario?.name !== set.name) throw new Error(`${commandOf(set)} does not run the scenario ${set.name}`);
  const { name, peer, seconds, result } = scenario;
  const figures = result.measures.length === 0 ? [] : [{ ...measuresTable(result.measures), title: '' }];
  return {
    name,
    command: commandOf(set),
    machine: Object.values(machine).join(', '),
    ...(peer === undefined ? {} : { peer }),
    commit,
    seconds: Math.round(seconds),
    tables: [...figures, ...result.tables],
    pictures: result.figures.map(({ id, title }) => ({ id, title })),
    skipped: result.skipped,
  };
}
