/** The headings of `--help`. */
import { expect, test } from 'vitest';
import { createProgram } from '../src/program.ts';
import { ottla } from './typed.ts';

test('all commands are in one block, below headings, and the daily ones come first', async () => {
  const { commands } = await createProgram();

  const { out } = await ottla('--help');

  const block = out.split('\nCommands:\n')[1]?.split('\n\n')[0] ?? '';
  const names = block.match(/(?<=^ {2})[a-z]+/gm) ?? [];
  expect(names.filter((name) => name !== 'help')).toEqual(commands.map((command) => command.name()));
  expect(names.slice(0, 6)).toEqual(['start', 'demo', 'status', 'doctor', 'manual', 'help']);
  expect(block).toMatch(/^ Get started\n {2}start .*\n Backup and recovery\n {2}backup /s);
});

test('the help of a command has none of these headings', async () => {
  const { out } = await ottla('help', 'topic');

  expect(out.match(/^ ?\w.*:$|^ \w.*/gm)).toEqual(['Options:', 'Commands:']);
});

test('the flags of start are grouped by their subject', async () => {
  const sections = (await ottla('start', '--help')).out.split('\n\n');
  const headingOf = (flag: string): string | undefined =>
    sections.find((section) => section.includes(`\n  ${flag} `))?.split('\n')[0];

  expect(['--join', '--http-port', '--rack', '--http-api', '--native-calls-enable'].map(headingOf)).toEqual([
    'Options:',
    'Ports:',
    'Cluster:',
    'Web console and REST API:',
    'Other options:',
  ]);
});
