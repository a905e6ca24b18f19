/** Tables as text. Programs use `--json` instead. */
import { printable } from '@ottla/base';

/** The number of columns between two cells. */
const gap = 2;

/** Rows below a header, without lines between them. */
export function table(head: readonly string[], rows: readonly (readonly (string | number | boolean)[])[]): string {
  const lines = [head, ...rows.map((row) => row.map((cell) => printable(String(cell))))];
  const widths = head.map((_, column) => lines.reduce((most, line) => Math.max(most, widthOf(line[column] ?? '')), 0));
  const drawn = lines.map((line) =>
    line
      .map((cell, column) => cell + ' '.repeat((widths[column] ?? 0) - widthOf(cell) + gap))
      .join('')
      .trimEnd(),
  );
  return `${drawn.join('\n')}\n`;
}

/** East Asian characters, full-width forms and emoji, which are two columns wide. */
const wide =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|\p{Emoji_Presentation}|[\u{20000}-\u{3fffd}]/gu;
/** Combining marks, which have no width. */
const combining = /[\p{Mn}\p{Me}\p{Cf}]/gu;
const plain = /^[ -~]*$/;

function widthOf(text: string): number {
  if (plain.test(text)) return text.length;
  const letters = text.replace(combining, '');
  return Array.from(letters).length + (letters.match(wide)?.length ?? 0);
}

/** A negative number stands for an unknown one. */
export function knownOrDash(value: number): number | string {
  return value < 0 ? '-' : value;
}
