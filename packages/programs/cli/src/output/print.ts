/** Writes the text of all commands. Control characters are escaped here, so that no id can control the terminal or forge a line. */
import { printable, printableJson, stringifyWithBigints } from '@ottla/base';
import { table } from './table.ts';

/** Writes lines to standard output. */
export function printLines(...lines: readonly string[]): void {
  process.stdout.write(linesText(lines));
}

/** Writes a table to standard output. */
export function printTable(...parts: Parameters<typeof table>): void {
  process.stdout.write(table(...parts));
}

/** Writes a value to standard output as one line of JSON. */
export function printJson(value: unknown): void {
  process.stdout.write(`${jsonText(value)}\n`);
}

/** JSON in one line. A map becomes an object. */
export function jsonText(value: unknown): string {
  return printableJson(
    stringifyWithBigints(value, (_key, part: unknown): unknown =>
      part instanceof Map ? Object.fromEntries(part) : part,
    ),
  );
}

/** Writes a message to standard error, behind the name of the program. */
export function notice(sentence: string, ...moreLines: readonly string[]): void {
  process.stderr.write(linesText([`ottla: ${sentence}`, ...moreLines]));
}

/** The same after Ctrl-C, which the terminal has echoed in the current line. */
export function noticeInterruption(sentence: string): void {
  process.stderr.write('\n');
  notice(`interrupted; ${sentence}`);
}

/** Writes a value to standard error as one line of JSON. */
export function noticeJson(value: unknown): void {
  process.stderr.write(`${jsonText(value)}\n`);
}

/** Standard error for a progress line, which escapes its own label. */
export function progressOutput(): { readonly isTerminal: boolean; write(text: string): void } {
  return { isTerminal: process.stderr.isTTY, write: (text) => void process.stderr.write(text) };
}

function linesText(lines: readonly string[]): string {
  return lines.map((line) => `${printable(line)}\n`).join('');
}

/** Makes Ctrl-C end the process with a sentence about its consequence. Returns the function that ends this. */
export function exitAtInterrupt(consequence: () => string): () => void {
  const interrupt = (): void => {
    noticeInterruption(consequence());
    process.exit(130);
  };
  // A wrapper such as `timeout` sends the signal twice. Without a listener, the second one would end the process before its message.
  process.on('SIGINT', interrupt);
  return () => process.off('SIGINT', interrupt);
}
