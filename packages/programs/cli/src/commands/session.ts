/** `ottla session list, close`: the sessions of running clients and what belongs to them. */

import { counted, spellingAdvice } from '@ottla/base';
import type { Coordination, SessionInfo } from '@ottla/coordination';
import type { Command } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { ageText, durationText, remainingText } from '../output/duration-text.ts';
import { type ClientFlags, clientCommand, printList, printOutcome, staleOption } from './client-options.ts';
import { withCoordination } from './with-coordination.ts';

export function addSessionCommands(program: Command): void {
  const session = program
    .command('session')
    .description('list and close client sessions, which own locks, election leaderships and some keys');
  staleOption(clientCommand(session, 'list'))
    .description('list all sessions with their owners and the time left until they expire')
    .option('--owner <name>', "list only this owner's sessions")
    .action(list);
  clientCommand(session, 'close')
    .description("close a client's session")
    .argument('<id>', 'the id from "ottla session list"', wholeNumber(1))
    .option('--force', "confirm closing the session; the client loses the session's locks, leaderships and keys")
    .action(close);
}

interface ListFlags extends ClientFlags {
  readonly owner?: string;
  readonly stale?: boolean;
}

async function list(flags: ListFlags): Promise<void> {
  const stale = flags.stale === true;
  const all = await withCoordination(flags, (coordination) => Array.fromAsync(coordination.sessions({ stale })));
  const { owner } = flags;
  const found = all.filter((session) => owner === undefined || [session.owner, ownerText(session)].includes(owner));
  const whenEmpty =
    owner === undefined
      ? 'there are no sessions'
      : `${owner} has no session. ${spellingAdvice(owner, all.map(ownerText))}`;
  printList(flags, found, whenEmpty, {
    session: ({ id }) => id,
    owner: ownerText,
    age: ({ age }) => ageText(age),
    timeout: ({ timeoutMs }) => durationText(timeoutMs),
    'ends in': ({ remainingMs }) => remainingText(remainingMs),
    keys: ({ keys }) => keys,
    'locks and elections': ({ candidacies }) => candidacies,
  });
}

async function close(id: number, flags: ClientFlags & { readonly force?: boolean }): Promise<void> {
  await withCoordination(flags, async (coordination) => {
    const session = await coordination.findSession(id);
    if (session === undefined)
      throw new Error(
        `there is no session ${id}: it has ended or never existed. "ottla session list" shows all sessions`,
      );
    const { owner, keys, candidacies } = session;
    if (brokerOwner.test(owner))
      throw new Error(
        `session ${id} is the registration of ${ownerText(session)} and was not closed. To remove a lost broker, use "ottla cluster unregister"`,
      );
    const loss = lossOf(session);
    if (flags.force !== true)
      throw new Error(
        `session ${id} belongs to ${owner}, which would lose ${loss}${await heldBy(coordination, session)}; nothing was closed. Add --force to close the session`,
      );
    await coordination.endSession(id);
    printOutcome(flags, `closed session ${id}: ${owner} lost ${loss}`, { id, owner, closed: true, keys, candidacies });
  });
}

/** The owner of the session of a broker, which only that broker may close. */
const brokerOwner = /^(broker \d+) directory /;

/** Without the ids of a broker's directory and process. */
function ownerText({ owner }: SessionInfo): string {
  return brokerOwner.exec(owner)?.[1] ?? owner;
}

/** `1 key and 2 places in locks and elections`. */
function lossOf({ keys, candidacies }: SessionInfo): string {
  const parts = [
    ...(keys === 0 ? [] : [counted(keys, 'key')]),
    ...(candidacies === 0 ? [] : [`${counted(candidacies, 'place')} in locks and elections`]),
  ];
  return parts.length === 0 ? 'nothing else' : parts.join(' and ');
}

/** The maximum number of locks and elections that an error names. */
const namedMax = 5;

/** `, among them lock a, election b`; empty if the session has many. */
async function heldBy(coordination: Coordination, { id, candidacies }: SessionInfo): Promise<string> {
  if (candidacies === 0 || candidacies > namedMax) return '';
  const names: string[] = [];
  for (const lock of [true, false])
    for await (const { name, leader } of coordination.elections({ lock, stale: true })) {
      if (leader.session.id === id) names.push(`${lock ? 'lock' : 'election'} ${name}`);
      if (names.length === candidacies) break;
    }
  return names.length === 0 ? '' : `, among them ${names.join(', ')}`;
}
