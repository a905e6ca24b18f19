/** `docs/performance/tables.md`: the stored tables of all published sets. */

import { generatedNote, markdownTable, page } from './markdown.ts';
import type { Table } from './result.ts';
import type { Section } from './section.ts';
import { commandOf, publishedSets } from './sets.ts';

export function tablesPage(sections: readonly Section[]): string {
  return page([
    '# All measured figures',
    `${generatedNote} Begin with the [summary](../performance/README.md); [Benchmarks](../../bench/README.md) describes the scenarios. ` +
      'A figure with a range is a median with the minimum and the maximum. A ratio on this page is the median of the ratios of paired runs, so it can ' +
      'differ from the quotient of two medians. Absolute figures depend on the machine, so compare them only within one table.',
    ...publishedSets.flatMap((set) => {
      const section = sections.find(({ name }) => name === set.name);
      const body =
        section === undefined ? [`No figures are stored. \`${commandOf(set)}\` measures them.`] : bodyOf(section);
      return [`## ${set.name}`, set.question, ...body];
    }),
  ]);
}

function bodyOf(section: Section): string[] {
  return [
    originOf(section),
    ...section.tables.flatMap((table) => (table.columns.includes('target') ? measuresOf(table) : paragraphsOf(table))),
    ...section.pictures.map(({ id, title }) => `![${title}](${id}.svg)`),
    ...section.skipped.map((reason) => `Left out: ${reason}.`),
  ];
}

function originOf(section: Section): string {
  const peer = section.peer === undefined ? '' : ` beside ${section.peer}`;
  return `\`${section.command}\` at commit ${section.commit}${peer} on ${section.machine}.`;
}

/** Targets are for contributors, who see them in the output of the benchmark. */
function measuresOf({ columns, rows }: Table): string {
  const withoutTarget = (cells: readonly string[]): string[] => cells.slice(0, columns.indexOf('target'));
  return markdownTable(withoutTarget(columns), rows.map(withoutTarget));
}

function paragraphsOf({ title, note, columns, rows }: Table): string[] {
  return [
    ...(title === '' ? [] : [`**${title}**`]),
    ...(note === undefined ? [] : [`${note}.`]),
    markdownTable(columns, rows),
  ];
}
