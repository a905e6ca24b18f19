/** `docs/performance/tables.md`: the stored tables of all scenarios. */
import { generatedNote, markdownTable, page } from './markdown.ts';
import type { Table } from './result.ts';
import { isOutdated, type Section } from './section.ts';

/** Three Kafka brokers at full speed on one machine compete for its cores. Ratios of up to 67 then flatter Ottla. */
const overloaded: readonly string[] = ['kafka-cluster', 'kafka-cluster-loads', 'kafka-cluster-writes'];
/** So do 100 producers in a JVM beside one broker. */
const overloadedRow = '100 Java producers';

export function tablesPage(sections: readonly Section[]): string {
  return page([
    '# All measured figures',
    `${generatedNote} Begin with the [summary](README.md); [Benchmarks](../../bench/README.md) describes the scenarios. ` +
      'A figure with a range is a median with the minimum and the maximum. Absolute figures depend on the machine, so compare them only within one table.',
    ...sections.flatMap((section) => [
      `## ${section.name}`,
      originOf(section),
      ...section.tables.flatMap((table) =>
        table.columns.includes('target') ? measuresOf(section, table) : paragraphsOf(table),
      ),
      ...section.pictures.map(({ id, title }) => `![${title}](${id}.svg)`),
      ...section.skipped.map((reason) => `Left out: ${reason}.`),
    ]),
  ]);
}

function originOf(section: Section): string {
  const mark = isOutdated(section) ? ' **Older than the source that it measures.**' : '';
  const peer = section.peer === undefined ? '' : ` beside ${section.peer}`;
  return `\`${section.command}\` at commit ${section.commit}${peer} on ${section.machine}.${mark}`;
}

/** Targets are for contributors, who see them in the output of the benchmark. */
function measuresOf({ name }: Section, { columns, rows }: Table): string {
  if (overloaded.includes(name))
    return 'Three brokers at full speed overload this machine, so these figures do not say which server is faster in a real cluster.';
  const withoutTarget = (cells: readonly string[]): string[] => cells.slice(0, columns.indexOf('target'));
  const shown = rows.filter(([label = '']) => !label.startsWith(overloadedRow));
  return markdownTable(withoutTarget(columns), shown.map(withoutTarget));
}

function paragraphsOf({ title, note, columns, rows }: Table): string[] {
  return [
    ...(title === '' ? [] : [`**${title}**`]),
    ...(note === undefined ? [] : [`${note}.`]),
    markdownTable(columns, rows),
  ];
}
