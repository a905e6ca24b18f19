/** The lines that differ between two texts. */
import { diffPairsMax } from '../limits.ts';

export interface DiffLine {
  readonly change: ' ' | '-' | '+';
  readonly text: string;
}

export function diffLines(before: string, after: string): DiffLine[] {
  const [old, next] = [before.split('\n'), after.split('\n')];
  let [start, end] = [0, 0];
  const shared = Math.min(old.length, next.length);
  while (start < shared && old[start] === next[start]) start += 1;
  while (start + end < shared && old.at(-1 - end) === next.at(-1 - end)) end += 1;
  const middle = changes(old.slice(start, old.length - end), next.slice(start, next.length - end));
  return [...marked(' ', old.slice(0, start)), ...middle, ...marked(' ', old.slice(old.length - end))];
}

const marked = (change: DiffLine['change'], lines: readonly string[]): DiffLine[] =>
  lines.map((text) => ({ change, text }));

/** By the longest common subsequence. */
function changes(old: readonly string[], next: readonly string[]): DiffLine[] {
  if (old.length * next.length > diffPairsMax) return [...marked('-', old), ...marked('+', next)];
  const width = next.length + 1;
  const common = new Uint32Array((old.length + 1) * width);
  const at = (row: number, column: number): number => common[row * width + column] ?? 0;
  for (let row = old.length - 1; row >= 0; row -= 1)
    for (let column = next.length - 1; column >= 0; column -= 1)
      common[row * width + column] =
        old[row] === next[column] ? at(row + 1, column + 1) + 1 : Math.max(at(row + 1, column), at(row, column + 1));
  const lines: DiffLine[] = [];
  for (let row = 0, column = 0; row < old.length || column < next.length;) {
    const isSame = old[row] === next[column];
    const isRemoved = row < old.length && (column === next.length || at(row + 1, column) >= at(row, column + 1));
    const change = isSame ? ' ' : isRemoved ? '-' : '+';
    lines.push({ change, text: (change === '+' ? next[column] : old[row]) ?? '' });
    row += Number(change !== '+');
    column += Number(change !== '-');
  }
  return lines;
}
