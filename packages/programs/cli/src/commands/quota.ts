/** `ottla quota list, set, delete`: limits for the use per second by users and client ids. */

import type { QuotaChange, QuotaEntity } from '@ottla/admin';
import { parseTypedSetting, spellingAdvice } from '@ottla/base';
import type { Command } from 'commander';
import { nameAndRest } from '../input/pattern.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, printList, printOutcome, withAdmin } from './client-options.ts';

interface EntityFlags extends ClientFlags {
  readonly user?: string;
  readonly userDefault?: boolean;
  readonly client?: string;
  readonly clientDefault?: boolean;
}

const limitNames = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'request_rate'] as const;

export function addQuotaCommands(program: Command): void {
  const quota = program.command('quota').description('manage rate limits for users and client ids');
  const names = `The available limits are ${limitNames.join(', ')}`;
  clientCommand(quota, 'list').description('show all limits').action(list);
  entityCommand(quota, 'set <limit=value...>').description(`set limits. ${names}`).action(set);
  entityCommand(quota, 'delete <limit...>').description(`delete limits. ${names}`).action(remove);
}

function entityCommand(quota: Command, usage: string): Command {
  return clientCommand(quota, usage)
    .option('--user <name>', "apply to this user's clients")
    .option('--user-default', 'apply to every user that has no limit of its own')
    .option('--client <id>', 'apply to clients with this client id')
    .option('--client-default', 'apply to every client id that has no limit of its own');
}

async function list(flags: ClientFlags): Promise<void> {
  const quotas = await withAdmin(flags, (admin) => admin.listQuotas());
  printList(flags, quotas, 'there are no limits', {
    user: ({ user }) => shown(user),
    client: ({ clientId }) => shown(clientId),
    limits: ({ limits }) => [...limits].map(([name, value]) => `${name}=${value}`).join(' '),
  });
}

async function set(texts: readonly string[], flags: EntityFlags): Promise<void> {
  const changes = texts.map((text): QuotaChange => {
    const [name, value] = nameAndRest('quota set', text);
    const limit = limitOf(name);
    return { name: limit, value: limitValue(limit, value) };
  });
  await alter(flags, changes);
}

/** Rates in bytes may have a unit, as `10MiB`. */
function limitValue(limit: QuotaChange['name'], text: string): number {
  const value = text.trim() === '' ? Number.NaN : Number(text);
  if (!Number.isNaN(value)) return value;
  if (!limit.endsWith('_byte_rate')) throw new UsageError(`"${text}" is no number; write ${limit}=1000`);
  const parsed = parseTypedSetting(
    { name: limit, documentation: '', kind: 'size', default: 0, applies: 'dynamic' },
    text,
  );
  if (parsed.ok) return parsed.value;
  throw new UsageError(parsed.problem.sentence);
}

async function remove(names: readonly string[], flags: EntityFlags): Promise<void> {
  await alter(
    flags,
    names.map((name) => ({ name: limitOf(name), value: undefined })),
  );
}

async function alter(flags: EntityFlags, changes: readonly QuotaChange[]): Promise<void> {
  const entity = entityOf(flags);
  await withAdmin(flags, (admin) => admin.alterQuota(entity, changes));
  const changed = changes.map(({ name }) => name);
  printOutcome(flags, `changed ${changed.join(', ')} of ${whoseOf(entity)}`, { ...entity, changed });
}

/** `user alice, every client id` and the like. */
function whoseOf({ user, clientId }: QuotaEntity): string {
  const parts: string[] = [];
  if (user !== undefined) parts.push(user === null ? 'every user without a limit of its own' : `user ${user}`);
  if (clientId !== undefined)
    parts.push(clientId === null ? 'every client id without a limit of its own' : `client id ${clientId}`);
  return parts.join(', ');
}

function entityOf(flags: EntityFlags): QuotaEntity {
  const { user, userDefault, client, clientDefault } = flags;
  if ((user !== undefined && userDefault === true) || (client !== undefined && clientDefault === true))
    throw new UsageError('a limit is for one name or for the default, not for both; leave one of the flags out');
  const entity = {
    ...(userDefault === true ? { user: null } : user === undefined ? {} : { user }),
    ...(clientDefault === true ? { clientId: null } : client === undefined ? {} : { clientId: client }),
  };
  if (Object.keys(entity).length === 0)
    throw new UsageError('choose the clients: --user, --user-default, --client or --client-default');
  if (user === '' || client === '')
    throw new UsageError('a name is empty; --user-default and --client-default name all others');
  return entity;
}

function limitOf(name: string): QuotaChange['name'] {
  const found = limitNames.find((known) => known === name);
  if (found === undefined)
    throw new UsageError(
      `there is no limit "${name}"; there are ${limitNames.join(', ')}. ${spellingAdvice(name, limitNames)}`,
    );
  return found;
}

function shown(name: string | null | undefined): string {
  if (name === undefined) return 'any';
  return name ?? '(default)';
}
