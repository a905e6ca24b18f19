/**
 * `ottla lock list, release` and `ottla election list`: the holders of locks, the leaders of elections and their
 * queues.
 */

import { spellingAdvice } from '@ottla/base';
import type { CandidateInfo, Coordination, ElectionInfo } from '@ottla/coordination';
import type { Command } from 'commander';
import { comparedKeysMax } from '../limits.ts';
import { ageText, remainingText } from '../output/duration-text.ts';
import { jsonField } from '../output/format.ts';
import { shortValue } from '../output/value.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, printList, printOutcome, staleOption } from './client-options.ts';
import { withCoordination } from './with-coordination.ts';

/** Waiting candidates of each election in the output; a server returns no more. */
const waitingMax = 99;

export function addLockCommands(program: Command): void {
  const lock = program.command('lock').description("show who holds your applications' locks, or release a lock");
  listCommand(lock, 'show who holds each lock, for how long, and how many are waiting').action(
    (prefix: string | undefined, flags: ListFlags) => list(prefix, flags, true),
  );
  clientCommand(lock, 'release <name>')
    .description('release a lock that a client holds')
    .option('--force', 'confirm the release; the holder is not notified, and may keep acting as if it held the lock')
    .action(release);
}

export function addElectionCommands(program: Command): void {
  const election = program.command('election').description("show the leaders of your applications' elections");
  listCommand(election, 'show who leads each election, for how long, and how many are waiting').action(
    (prefix: string | undefined, flags: ListFlags) => list(prefix, flags, false),
  );
}

interface ListFlags extends ClientFlags {
  readonly waiting?: boolean;
  readonly stale?: boolean;
}

function listCommand(parent: Command, description: string): Command {
  const command = clientCommand(parent, 'list [prefix]').description(`${description}; [prefix] filters by name`);
  return staleOption(command).option('--waiting', 'also list the waiting candidates, in queue order');
}

async function list(prefix: string | undefined, flags: ListFlags, lock: boolean): Promise<void> {
  const waiting = flags.waiting === true ? waitingMax : 0;
  const wanted = { lock, waiting, stale: flags.stale === true, ...(prefix === undefined ? {} : { prefix }) };
  const found = await withCoordination(flags, (coordination) => Array.fromAsync(coordination.elections(wanted)));
  if (flags.json === true) {
    printOutcome(flags, '', found.map(electionJson));
    return;
  }
  const begins = prefix === undefined || prefix === '' ? '' : ` with the prefix ${prefix}`;
  const rows = found.flatMap((election) =>
    [election.leader, ...election.waiting].map((candidate) => ({ election, candidate })),
  );
  printList(flags, rows, `there are no ${lock ? 'locks' : 'elections'}${begins}`, {
    [lock ? 'lock' : 'election']: ({ election }) => election.name,
    [lock ? 'holder' : 'leader']: ({ candidate }) =>
      `${candidate.leads === undefined ? '(waiting) ' : ''}${candidate.session.owner}`,
    session: ({ candidate }) => candidate.session.id,
    for: ({ candidate }) => ageText(candidate.leads ?? candidate.age),
    'session ends in': ({ candidate }) => remainingText(candidate.session.remainingMs),
    waiting: ({ election, candidate }) => (candidate.leads === undefined ? '' : election.waitingCount),
    value: ({ candidate }) => shortValue(candidate.value),
  });
}

function electionJson({ leader, waiting, ...election }: ElectionInfo): object {
  return { ...election, leader: candidateJson(leader), waiting: waiting.map(candidateJson) };
}

function candidateJson({ value, ...candidate }: CandidateInfo): object {
  return { ...candidate, ...jsonField('value', value) };
}

async function release(name: string, flags: ClientFlags & { readonly force?: boolean }): Promise<void> {
  if (name === '') throw new UsageError('the name of the lock is empty; "ottla lock list" shows the names');
  await withCoordination(flags, async (coordination) => {
    const lock = await lockNamed(coordination, name);
    const { session, leads = lock.leader.age } = lock.leader;
    const holder = `session ${session.id} of ${session.owner}`;
    if (flags.force !== true)
      throw new Error(
        `lock ${name} belongs to ${holder}, for ${ageText(leads)}; nothing was released. ${adviceFor(session.id)}`,
      );
    await coordination.removeCandidate(lock, lock.leader);
    const next = await nextHolder(coordination, name);
    const after = next === undefined ? 'its queue was empty' : `the new holder is session ${next.id} of ${next.owner}`;
    printOutcome(flags, `released lock ${name} of ${holder}; ${after}`, {
      name,
      released: true,
      from: { sessionId: session.id, owner: session.owner },
      to: next === undefined ? null : { sessionId: next.id, owner: next.owner },
    });
  });
}

function adviceFor(sessionId: number): string {
  return `"ottla session close ${sessionId} --force" ends the whole session, and its client notices that. --force takes only the lock: its client is not notified and may continue as if it had the lock`;
}

async function lockNamed(coordination: Coordination, name: string): Promise<ElectionInfo> {
  for await (const lock of coordination.elections({ lock: true, prefix: name })) {
    if (lock.name === name) return lock;
    break;
  }
  const names: string[] = [];
  for await (const lock of coordination.elections({ lock: true })) {
    names.push(lock.name);
    if (names.length === comparedKeysMax) break;
  }
  throw new Error(
    `there is no lock ${name}. ${names.length === 0 ? 'There are no locks.' : spellingAdvice(name, names)}`,
  );
}

async function nextHolder(coordination: Coordination, name: string): Promise<CandidateInfo['session'] | undefined> {
  for await (const lock of coordination.elections({ lock: true, prefix: name }))
    return lock.name === name ? lock.leader.session : undefined;
  return undefined;
}
