/** The reference of the command `ottla`: the help of each command, with the options that most commands share printed once. */
import assert from 'node:assert/strict';
import type { Command } from 'commander';
import { createProgram } from '../../packages/programs/cli/src/program.ts';
import { page } from './markdown.ts';

const helpColumns = 120;

export async function cliDocument(): Promise<string> {
  const { commands } = await createProgram();
  const sections = commands.flatMap((command) => sectionsOf(command, ['ottla']));
  const [login = ''] =
    /^TLS and login:\n(.+\n)+\n/m.exec(sections.find((one) => one.includes('Usage: ottla status')) ?? '') ?? [];
  assert.notEqual(login, '', 'the help of `ottla status` has the options for TLS and login');
  return page(
    'Commands',
    'In a clone of the repository or in an npm project, run these commands with `npx ottla`. Results are printed as a table, or as JSON if you pass `--json`. Errors are printed to standard error as one sentence, or as `{"error":{"code","message"}}` with `--json`. The exit code is 0 on success, 1 on failure, and 2 for incorrect usage. Durations and sizes [may have units](../operations/configure.md). A number without a unit means milliseconds or bytes, unless the option says otherwise.',
    commands.map((command) => `- [${command.name()}](#ottla-${command.name()}): ${command.description()}`).join('\n'),
    '## TLS and login',
    'Most commands take these options. Their own help, `ottla COMMAND --help`, lists them too.',
    `\`\`\`text\n${login.trim()}\n\`\`\``,
    ...sections.map((section) => section.replace(login, 'TLS and login: see "ottla manual cli#tls-and-login"\n\n')),
  );
}

function sectionsOf(command: Command, parents: readonly string[]): string[] {
  const words = [...parents, command.name()];
  const heading = `${'#'.repeat(words.length)} ${words.join(' ')}`;
  if (command.commands.length > 0) return [heading, ...command.commands.flatMap((one) => sectionsOf(one, words))];
  let help = '';
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
    getOutHelpWidth: () => helpColumns,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return [heading, `\`\`\`text\n${help.trim()}\n\`\`\``];
}
