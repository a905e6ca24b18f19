/** `ottla user create, list, password, delete`. */
import { randomBytes } from 'node:crypto';
import { printable } from '@ottla/base';
import { type Command, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { readNewPassword } from '../input/new-password.ts';
import { notice, printLines } from '../output/print.ts';
import { type ClientFlags, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';

interface PasswordFlags extends ClientFlags {
  readonly newPasswordFile?: string;
  readonly generate?: boolean;
}

export function addUserCommands(program: Command): void {
  const user = program.command('user').description('manage users who log in with a password');
  const source = 'The command prompts for the password, or reads it from standard input';
  passwordCommand(user, 'create <name>', 'create').description(`create a user. ${source}`);
  clientCommand(user, 'list').description('list all users').action(list);
  passwordCommand(user, 'password <name>', 'change').description(`change a user's password. ${source}`);
  clientCommand(user, 'delete <name>').description("delete a user, and close the user's connections").action(remove);
}

function passwordCommand(user: Command, usage: string, kind: 'create' | 'change'): Command {
  return clientCommand(user, usage)
    .option('--new-password-file <file>', 'read the password from this file', pathOption('--new-password-file'))
    .addOption(new Option('--generate', 'generate a random password, and print it').conflicts('newPasswordFile'))
    .action((name: string, flags: PasswordFlags) => setPassword(name, flags, kind));
}

async function setPassword(name: string, flags: PasswordFlags, kind: 'create' | 'change'): Promise<void> {
  const generated = flags.generate === true ? randomBytes(18).toString('hex') : undefined;
  const password = generated ?? (await readNewPassword(printable(name), flags.newPasswordFile));
  await withAdmin(flags, ({ users }) =>
    kind === 'create' ? users.create(name, password) : users.changePassword(name, password),
  );
  const done = kind === 'create' ? `created user ${name}` : `changed the password of user ${name}`;
  if (generated === undefined) printOutcome(flags, done, { user: name });
  else printOutcome(flags, [done, `password: ${generated}`], { user: name, password: generated });
  if (kind === 'change' && flags.json !== true)
    notice(
      'open connections of this user continue; if the old password has leaked, delete the user and create it again',
    );
}

async function list(flags: ClientFlags): Promise<void> {
  const users = await withAdmin(flags, (admin) => admin.users.list());
  if (users.length === 0 && flags.json !== true) printLines('there are no users');
  else print(flags, users, { user: ({ name }) => name, mechanisms: ({ mechanisms }) => mechanisms.join(' ') });
}

async function remove(name: string, flags: ClientFlags): Promise<void> {
  await withAdmin(flags, (admin) => admin.users.delete(name));
  printOutcome(flags, `deleted user ${name}; its ACLs and quotas stay`, { user: name });
}
