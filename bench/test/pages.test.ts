import { expect, test } from 'vitest';
import { readOptions } from '../lib/options.ts';
import { comparisonGroups, headlines } from '../report/comparisons.ts';
import { readSection } from '../report/documents.ts';
import type { Section } from '../report/section.ts';
import { publishedSets } from '../report/sets.ts';
import { headlineRows, missingRows, summaryPage, withHeadlines } from '../report/summary.ts';
import { tablesPage } from '../report/tables-page.ts';

const readme = '## Figures\n\n| old |\n';

function smallBatches(ratios: Readonly<Record<string, string>>): Section {
  const columns = ['load', 'median (min–max)', 'Kafka MB/s', 'Ottla MB/s'];
  const rows = Object.entries(ratios).map((row) => [...row, '100', '50']);
  const tables = [{ title: '', columns, rows }];
  return { name: 'kafka-many-partitions', command: '', machine: '', commit: '', tables, pictures: [], skipped: [] };
}

test('the estimates of all sets fit into 80 minutes', () => {
  expect(publishedSets.reduce((sum, { seconds }) => sum + seconds, 0)).toBeLessThan(80 * 60);
});

test('each row of the summary has a label of its own and a published set', () => {
  const rows = comparisonGroups.flatMap((group) => group.rows);
  const labels = rows.map(({ label }) => label);

  expect(labels).toEqual([...new Set(labels)]);
  expect(labels).toEqual(expect.arrayContaining(Object.values(headlines).flatMap(Object.keys)));
  expect(publishedSets.map(({ name }) => name)).toEqual(expect.arrayContaining(rows.map(({ scenario }) => scenario)));
});

test('a set without figures keeps its heading, which other pages link to', () => {
  expect(tablesPage([])).toMatch(/## sizing\n\n.*\n\nNo figures are stored/);
  expect(summaryPage([])).toContain('[sizing](tables.md#sizing) | not measured');
});

test('the list of sets has the processor and the Node version of each', () => {
  const section = { ...smallBatches({}), commit: 'abc', machine: '2 × EPYC, 24 GiB, Linux 6.1, v24.1.0' };

  expect(summaryPage([section])).toContain('(tables.md#kafka-many-partitions) | abc | EPYC | 24.1.0 |');
});

test('the README has the titles of its rows, and a rate of records can be the worst load', () => {
  const table = (title: string, rows: string[][]) => ({ title, columns: ['figure', 'Kafka', 'Ottla'], rows });
  const ratios = [
    ['CPU for a record at the same rate', '0.900'],
    ['highest sustained rate', '0.400'],
  ];
  const tables = [
    { title: '', columns: ['figure', 'median (min–max)'], rows: ratios },
    table('At the same rate', [['CPU for a record, µs', '10', '9']]),
    table('At the highest rate', [['records/s', '100', '40']]),
  ];
  const other = smallBatches({ 'Java producer, both synced': '0.500' });

  const written = withHeadlines(readme, [other, { ...other, name: 'kafka-production', tables }]);

  expect(written.match(/(?<=^\| )\w.*?(?= \|)/gm)).toEqual([
    'CPU per record, three secured nodes',
    'worst rate against Kafka: production cluster: highest sustained rate',
    'Java producer, 100 partitions, both sync',
  ]);
});

test.each([
  [
    '0.400',
    [
      'worst rate against Kafka: generator writes 16 KiB batches, 100 partitions',
      'Java producer, 100 partitions, both sync',
    ],
  ],
  ['0.900', ['worst rate against Kafka: Java producer, 100 partitions, both sync']],
])('the README shows the worst load once if the generator reaches %s', (ratio, labels) => {
  const section = smallBatches({ 'cheap writers, defaults': ratio, 'Java producer, both synced': '0.500' });

  expect(withHeadlines(readme, [section]).match(/(?<=^\| )\w.*?(?= \|)/gm)).toEqual(labels);
});

test('the README has the worst rate against BullMQ too', () => {
  const stored = [readSection('queues')!];

  const written = withHeadlines(readme, stored);

  const ratiosIn = (text: string, row: RegExp) => [...text.matchAll(row)].map(([, ratio]) => Number(ratio));
  const jobs = ratiosIn(summaryPage(stored), /jobs\/s \| ([\d.]+) /g);
  expect(ratiosIn(written, /worst rate against BullMQ.*jobs\/s \| ([\d.]+) /g)).toEqual([Math.min(...jobs)]);
});

test('the README has at most eight rows, all from one machine and one version of Node', () => {
  const rows = headlineRows(publishedSets.flatMap(({ name }) => readSection(name) ?? []));

  const origins = rows.map(({ section }) => `${section.name}: ${section.machine}`).join('\n');
  expect(rows.length).toBeLessThanOrEqual(8);
  expect(new Set(rows.map(({ section }) => section.machine)).size, `measure these together:\n${origins}`).toBe(1);
});

test('a ratio is the quotient of the figures beside it, with the range of the pairs', () => {
  const section = smallBatches({ 'Java producer, defaults': '0.612 (0.404–0.751)' });

  expect(withHeadlines(readme, [section])).toContain('| 50 MB/s | Kafka: 100 MB/s | 0.50 (0.40–0.75) |');
});

test('a result without the worst load is incomplete', () => {
  const missing = missingRows(smallBatches({ 'Java producer, defaults': '0.500' }));

  expect(missing).toContain('generator writes 16 KiB batches, 100 partitions');
  expect(missing).not.toContain('Java producer, 100 partitions');
});

test.each([
  ['queues --write-docs', 'only published sets'],
  ['--published --write-docs --quick', 'meaningless'],
  ['--published --pairs 1', 'takes no --pairs'],
  ['--published --resume', 'add --published --write-docs'],
])('%s is refused', (line, reason) => {
  expect(() => readOptions(line.split(' '))).toThrow(reason);
});
