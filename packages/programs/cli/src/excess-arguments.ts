/** Refuses excess arguments of a command by name. The library's own message only counts them. */
import type { Command } from 'commander';

/** Call it before the commands are added to the program. */
export function namesExcessArguments(program: Command): Command {
  return program.allowExcessArguments().hook('preAction', (_program, command) => {
    const { registeredArguments, args } = command;
    if (registeredArguments.at(-1)?.variadic === true) return;
    const [first, ...others] = args.slice(registeredArguments.length);
    if (first === undefined) return;
    // The argument is probably a password, which must not be repeated.
    if (command.options.some(({ long }) => long === '--new-password-file'))
      command.error(
        'error: give only the name; others can see arguments, so type the password when asked, pipe it in, or use --new-password-file',
        { code: 'commander.excessArguments', exitCode: 2 },
      );
    const takes = registeredArguments.map((argument) => `<${argument.name()}>`).join(' ');
    const isConfig = first.includes('=') && command.options.some(({ long }) => long === '--config');
    // The default command gets each word that is no command.
    const isDefault = command.parent?.name() === 'balancer' && command.name() === 'status';
    const advice = isConfig
      ? `; write --config ${first}`
      : isDefault
        ? '. The commands are status, pause, resume, mode off|repair|balance, and adopt'
        : '';
    const more = others.length === 0 ? '' : `, nor ${others.map((text) => `'${text}'`).join(', ')}`;
    command.error(
      `error: '${command.name()}' does not accept '${first}'${more}; ${takes === '' ? 'it accepts only options' : `it accepts ${takes} and options`}${advice}`,
      { code: 'commander.excessArguments', exitCode: 2 },
    );
  });
}
