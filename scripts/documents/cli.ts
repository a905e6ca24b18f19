/** The reference of the command `ottla`: the help of each command. */
import type { Command } from 'commander';
import { createProgram } from '../../packages/programs/cli/src/program.ts';
import { page } from './markdown.ts';

const helpColumns = 120;

export async function cliDocument(): Promise<string> {
  const { commands } = await createProgram();
  return page(
    'Commands',
    'In a clone or an npm project, write `npx ottla`. The output is a table, or JSON with `--json`. An error is one sentence on standard error, or `{"error":{"code","message"}}`. The exit code is 0 after success, 1 after a failure, and 2 after wrong usage. Durations and sizes [may have units](../operations/configure.md); without one they are milliseconds and bytes, unless the option says otherwise.',
    commands.map((command) => `- [${command.name()}](#ottla-${command.name()}): ${command.description()}`).join('\n'),
    ...commands.flatMap((command) => sectionsOf(command, ['ottla'])),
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
