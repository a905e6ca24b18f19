/** `docs/performance/README.md`, and the table of figures in the README. */

import { type Comparison, type ComparisonGroup, comparisonGroups, headlines } from './comparisons.ts';
import { generatedNote, markdownTable, page } from './markdown.ts';
import { findCell, type Section } from './section.ts';
import { publishedSets } from './sets.ts';

/** A comparison with its stored figures. */
interface Row {
  readonly label: string;
  readonly section: Section;
  readonly unit: string;
  readonly ottla: string;
  readonly peer: string;
  readonly ratio: string;
  /** In a table with several peers, each row names its own. */
  readonly peerName?: string;
}

const method = [
  '- Both servers run in turn on one machine, after a warm-up, and share its cores with the same clients. Records have 1 KiB, except JSON events, which have about 250 bytes.',
  "- A figure is the median of its runs. A ratio is Ottla's figure divided by the other. The range beside it has the lowest and the highest ratio of a single pair of runs. " +
    '[All tables](tables.md) also give the median of these pairs. If the range includes 1, the runs do not show which server is faster.',
  '- The machines are virtual, and the speed of their processors and disks varies. A ratio can leave its range in a later run, and a p99 or the highest ' +
    'sustained rate can differ by a factor of two or more. The sets ran at different times, so compare absolute figures only within one row.',
  '- kcat and the Java clients do work for each record, and can be the limit themselves. The *generator* repeats prepared requests, or reads only ' +
    'the headers of batches, so it shows the limit of the broker.',
  '- Most runs last seconds, and all use the loopback interface. A broker of Ottla has one event loop, while Kafka uses more cores if it gets them. ' +
    'For your own machines, see [Size a cluster](../operations/sizing.md).',
].join('\n');

export function summaryPage(sections: readonly Section[]): string {
  const used = [...new Set(allRows(sections).map(({ section }) => section))];
  return page([
    '# Performance',
    `This page compares Ottla with ${distinct(used.flatMap(({ peer }) => peer?.split(' and ')))}, on ${distinct(used.map(({ machine }) => machine.replace(/, v[\d.]+$/, '')))}. ` +
      'The first number of a machine counts its cores. The [list of all sets](#all-sets) has the processor and the Node version of each, and also leads to figures of the SDK, a standby, sizing and tiered storage.',
    '## Method',
    method,
    ...comparisonGroups.flatMap((group) => paragraphsOf(group, sections)),
    '## All sets',
    '`npm run bench -- --published` measures them all. [Benchmarks](../../bench/README.md) says what it needs, and has further scenarios.',
    markdownTable(
      ['question', 'figures', 'commit', 'processor', 'Node'],
      publishedSets.map(({ name, question }) => {
        const section = sections.find((stored) => stored.name === name);
        const origin =
          section === undefined
            ? ['not measured', '', '']
            : [section.commit, processorOf(section), nodeVersionOf(section)];
        return [question, `[${name}](tables.md#${name})`, ...origin];
      }),
    ),
    generatedNote,
  ]);
}

/** Replaces the first table below the heading "Figures". */
export function withHeadlines(readme: string, sections: readonly Section[]): string {
  const table = /(?<=^## Figures\n[^|#]*)^(\|.*\n)+/m;
  if (!table.test(readme)) throw new Error('README.md needs a table below the heading "Figures"');
  const shown = headlineRows(sections).map(cellsOf);
  return readme.replace(table, `${markdownTable(['', 'Ottla', 'peer', 'ratio'], shown)}\n`);
}

/** The rows of the README, in their order. The worst rates are chosen here, so a new measurement cannot hide them. */
export function headlineRows(sections: readonly Section[]): Row[] {
  const rows = comparisonGroups.flatMap(({ peerName, rows: all }) =>
    all.flatMap((row) => rowOf(row, sections) ?? []).map((row) => ({ ...row, peerName })),
  );
  const worst = ['Kafka', 'BullMQ'].flatMap((peer) =>
    rows
      .filter(({ unit, peerName }) => unit.endsWith('/s') && peerName === peer)
      .sort((one, other) => Number.parseFloat(one.ratio) - Number.parseFloat(other.ratio))
      .slice(0, 1),
  );
  const titled = (titles: Readonly<Record<string, string>>): Row[] =>
    Object.entries(titles).flatMap(([label, title]) =>
      rows.filter((row) => row.label === label && !worst.includes(row)).map((row) => ({ ...row, label: title })),
    );
  return [
    ...titled(headlines.asShipped),
    ...worst.map((row) => ({ ...row, label: `worst rate against ${row.peerName}: ${row.label}` })),
    ...titled(headlines.withEqualGuarantees),
  ];
}

/** The labels of the rows that the summary expects of this section, and does not find. */
export function missingRows(section: Section): string[] {
  return comparisonGroups
    .flatMap(({ rows }) => rows)
    .filter((row) => row.scenario === section.name && rowOf(row, [section]) === undefined)
    .map(({ label }) => label);
}

function processorOf({ machine }: Section): string {
  return / × ([^,]+),/.exec(machine)?.[1] ?? 'unknown';
}

/** The description of a machine ends with the version of Node. */
function nodeVersionOf({ machine }: Section): string {
  return /v([\d.]+)$/.exec(machine)?.[1] ?? 'unknown';
}

function allRows(sections: readonly Section[]): Row[] {
  return comparisonGroups.flatMap(({ rows }) => rows.flatMap((row) => rowOf(row, sections) ?? []));
}

function paragraphsOf({ heading, text, peerName, rows }: ComparisonGroup, sections: readonly Section[]): string[] {
  const found = rows.flatMap((row) => rowOf(row, sections) ?? []);
  const missing = rows.filter((row) => rowOf(row, sections) === undefined).map(({ label }) => label);
  return [
    `## ${heading}`,
    text,
    ...(found.length === 0 ? [] : [markdownTable(['', 'Ottla', peerName, 'ratio'], found.map(cellsOf))]),
    ...(missing.length === 0 ? [] : [`No stored result: ${missing.join('; ')}.`]),
  ];
}

function rowOf(comparison: Comparison, sections: readonly Section[]): Row | undefined {
  const section = sections.find(({ name }) => name === comparison.scenario);
  if (section === undefined) return undefined;
  const ottla = findCell(section, comparison.ottla);
  const peer = findCell(section, comparison.peer);
  const ratio = findCell(section, comparison.ratio);
  if (ottla === undefined || peer === undefined || ratio === undefined) return undefined;
  return { label: comparison.label, unit: comparison.unit, section, ottla, peer, ratio };
}

function cellsOf(row: Row): string[] {
  const { label, ottla, peer, unit, peerName } = row;
  const ofPeer = `${median(peer)} ${unit}`;
  return [label, `${median(ottla)} ${unit}`, peerName === undefined ? ofPeer : `${peerName}: ${ofPeer}`, ratioOf(row)];
}

/** The quotient of the two figures beside it, so that a reader can check it. The median of the pairs can be a tenth away. */
function ratioOf({ ottla, peer, ratio }: Row): string {
  const valueOf = (text: string): number => Number(median(text).replaceAll(',', ''));
  const range = / \(.*/.exec(ratio)?.[0] ?? '';
  const rounded = range.replace(/\d\.\d{3}/g, (digits) => Number(digits).toFixed(2));
  const quotient = valueOf(ottla) / valueOf(peer);
  return `${quotient.toFixed(quotient < 10 ? 2 : 1)}${rounded}`;
}

function median(text: string): string {
  return text.replace(/ \(.*/, '').replaceAll(' ', ',');
}

function distinct(texts: ReadonlyArray<string | undefined>): string {
  return new Intl.ListFormat('en-GB').format([...new Set(texts)].filter((text) => text !== undefined));
}
