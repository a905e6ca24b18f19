/** The code blocks of a guide, for suites that run them as a reader would. */
import { readFileSync } from 'node:fs';
import { root } from './processes.ts';

export const guideText = (page: string): string => readFileSync(`${root}docs/guides/${page}`, 'utf8');

/** The blocks in this language, in the order of the page. */
export function guideBlocks(page: string, language: string): string[] {
  const blocks = [...guideText(page).matchAll(/^```(\w+)[^\n]*\n(.*?)^```$/gms)].filter(
    ([, name]) => name === language,
  );
  return blocks.map(([, , code = '']) => code);
}

/** The parameters of each line of the page's shell blocks that begins with `npx ottla`. They must need no quotes. */
export function guideCommands(page: string): string[][] {
  const lines = guideBlocks(page, 'sh').flatMap((block) => block.split('\n'));
  return lines.filter((line) => line.startsWith('npx ottla ')).map((line) => line.split(' ').slice(2));
}
