/** The text of the two pages of `docs/performance`: the main figures, and all tables. */
import type { Figure, Table } from './result.ts';
import { sourceDigest } from './sources.ts';

/** The stored figures of one scenario. */
export interface Section {
  readonly name: string;
  /** The command that repeats the measurement. */
  readonly command: string;
  readonly machine: string;
  /** The compared server with its version. */
  readonly peer?: string;
  readonly commit: string;
  /** The digest of the measured source, if it is known. */
  readonly source?: string;
  readonly tables: readonly Table[];
  readonly pictures: ReadonlyArray<Pick<Figure, 'id' | 'title'>>;
  readonly skipped: readonly string[];
}

/** The scenarios whose figures stand on the first page, with their headings there. */
const mainSections: Readonly<Record<string, string>> = {
  kafka: 'One node: throughput and memory',
  'kafka-reads': 'One node: readers that cost almost nothing',
  'kafka-writes': 'One node: writers that cost almost nothing',
  'kafka-many-partitions': 'One node: 100 partitions, runs of 5 s',
  'kafka-durability': 'One node: ordinary producers, with and without syncs',
  'kafka-loads': 'One node: clients with their default settings',
  'kafka-tls': 'One node: throughput with TLS',
  'kafka-latency': 'One node: latency',
  'kafka-transactions': 'One node: transactions',
  'kafka-start': 'One node: start',
  'kafka-cluster': 'Three nodes: throughput',
  'kafka-cluster-writes': 'Three nodes: writers that cost almost nothing',
  'kafka-cluster-loads': 'Three nodes: clients with their default settings',
  'kafka-cluster-latency': 'Three nodes: latency',
  'kafka-cluster-stall': 'Three nodes: the leader of a partition is killed',
};

const generated = 'Generated from `bench/figures` by `npm run fix`; do not edit.';

/** Whether the source that a section measures has changed after the measurement. */
const isOutdated = ({ name, source }: Section): boolean => source !== sourceDigest(name);

/** `README.md`: the ratios to Apache Kafka. */
export function mainPage(sections: readonly Section[]): string {
  const shown = Object.entries(mainSections).flatMap(([name, heading]) =>
    sections.filter((section) => section.name === name).map((section) => ({ heading, section })),
  );
  return page([
    '# Performance',
    `${generated} [tables.md](tables.md) has the absolute figures and all other scenarios, and [bench/README.md](../../bench/README.md) the method.`,
    'Ottla and Apache Kafka run in turn on one machine, both warm, with the same clients (kcat, librdkafka, Java, and readers and writers of our own). Ottla syncs every ' +
      'acknowledged record, and Kafka keeps its default and does not sync, unless a row says otherwise: "both synced" is Kafka with `flush.messages=1`, and "neither synced" is Ottla with `flush.policy=os`. A figure is the median of ' +
      'the pairs, with the minimum and the maximum. Latency is compared only at rates that both sustain. A target is an aim of the project, not a test. A machine is named with its number of cores.',
    'Clients that "cost almost nothing" repeat prepared requests or skip the records, so the broker is their limit; a size in their rows is that of a batch. ' +
      'The "bare server" only writes what it receives to one file and syncs it. For processor time, memory and latency, lower is better. ' +
      'A wide range means that the shared processors or the disk were unsteady. A median of ratios can differ from the ratio of two medians in tables.md.',
    'Three Kafka brokers on two cores are overloaded by small batches of such writers, so do not expect those ratios on separate machines.',
    ...shown.flatMap(({ heading, section }) => [
      `## ${heading}`,
      originOf(section),
      ...section.tables.slice(0, 1).map(markdownTable),
    ]),
  ]);
}

/** `tables.md`: everything that the first page does not have. */
export function tablesPage(sections: readonly Section[]): string {
  return page([
    '# All measured figures',
    `${generated} [README.md](README.md) has the ratios to Apache Kafka. A figure with a spread is a median with the minimum and the maximum. ` +
      'Absolute figures depend on the machine, so compare them only within one table.',
    ...sections.flatMap((section) => [
      `## ${section.name}`,
      originOf(section),
      ...section.tables.slice(section.name in mainSections ? 1 : 0).map(markdownTable),
      ...section.pictures.map(({ id, title }) => `![${title}](${id}.svg)`),
      ...section.skipped.map((reason) => `Left out: ${reason}.`),
    ]),
  ]);
}

const page = (paragraphs: readonly string[]): string => `${paragraphs.join('\n\n')}\n`;

function originOf(section: Section): string {
  const mark = isOutdated(section) ? ' **Older than the source that it measures.**' : '';
  const peer = section.peer === undefined ? '' : ` beside ${section.peer}`;
  return `\`${section.command}\` at commit ${section.commit}${peer} on ${section.machine}.${mark}`;
}

function markdownTable({ title, note, columns, rows }: Table): string {
  const row = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replace(/\|/g, '\\|')).join(' | ')} |`;
  const ruler = columns.map((_, index) => (index === 0 ? '---' : '---:'));
  const body = [row(columns), row(ruler), ...rows.map(row)].join('\n');
  return [...(title === '' ? [] : [`**${title}**`]), ...(note === undefined ? [] : [`${note}.`]), body].join('\n\n');
}
