/** The parts that the generated pages share. */
export const generatedNote = 'Generated from `bench/figures` by `npm run fix`; do not edit.';

export const page = (paragraphs: readonly string[]): string => `${paragraphs.join('\n\n')}\n`;

/** The first column is aligned to the left, the others to the right. */
export function markdownTable(columns: readonly string[], rows: ReadonlyArray<readonly string[]>): string {
  const ruler = columns.map((_, index) => (index === 0 ? '---' : '---:'));
  return [columns, ruler, ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}
