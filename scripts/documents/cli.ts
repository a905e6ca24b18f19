/** The reference of the command `ottla`: the help of each command. */
import type { Command } from 'commander';
import { createProgram } from '../../packages/programs/cli/src/program.ts';
import { page } from './markdown.ts';

const helpColumns = 120;

export async function cliDocument(): Promise<string> {
  const { commands } = await createProgram();
  return page(
    'Commands',
    'In a clone of the repository or in an npm project, run these commands with `npx ottla`. Results are printed as a table, or as JSON if you pass `--json`. Errors are printed to standard error as one sentence, or as `{"error":{"code","message"}}` with `--json`. The exit code is 0 on success, 1 on failure, and 2 for incorrect usage. Durations and sizes [may have units](../operations/configure.md). A number without a unit means milliseconds or bytes, unless the option says otherwise.',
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
