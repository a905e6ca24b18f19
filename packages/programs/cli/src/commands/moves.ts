/** The output of moves of replicas: the plan, the progress, and the cancellation. */

import {
  type Admin,
  type CordonOutcome,
  type MoveAim,
  type MoveEvent,
  type MoveOptions,
  MovesStalledError,
  type OngoingReassignment,
  type ProposedMove,
} from '@ottla/admin';
import { counted, messageOf, nodesText } from '@ottla/base';
import type { Command } from 'commander';
import { size } from '../input/typed-values.ts';
import { interruptedMsMax } from '../limits.ts';
import { notice, noticeInterruption } from '../output/print.ts';
import { advise, type ClientFlags, print, printOutcome, withAdmin } from './client-options.ts';

export interface MoveFlags extends ClientFlags {
  readonly execute?: boolean;
  /** Bytes per second. */
  readonly throttle?: number;
}

export interface HostFlags extends MoveFlags {
  /** Whether the command concerns all brokers on the host of its node. */
  readonly host?: boolean;
}

const throttleRemains =
  'the throttle remains until the command is repeated, or until "ottla cluster moves --cancel" cancels all moves';

export function addThrottle(command: Command): Command {
  return command.option(
    '--throttle <bytes>',
    'maximum bytes per second that each node may send and receive to copy replicas',
    size(1),
  );
}

/**
 * Prints the moves for an aim. With `--execute` makes them, and waits until all replicas are copied. `done` describes the
 * state in which no move is left.
 */
export async function planOrMove(
  flags: MoveFlags,
  aim: MoveAim,
  done: (admin: Admin) => Promise<string>,
): Promise<void> {
  await withAdmin(flags, async (admin) => {
    if (flags.execute === true) {
      const result = await withProgress(flags, (options) => admin.moves.run(aim, options));
      printOutcome(flags, flags.json === true ? '' : await done(admin), result);
      return;
    }
    const moves = await admin.moves.plan(aim);
    if (moves.length > 0 || flags.json === true) {
      printPlan(flags, moves);
      return;
    }
    const ongoing = await admin.listReassignments();
    const begun = `moves of ${counted(ongoing.length, 'partition')} have begun; see "ottla cluster moves"`;
    printOutcome(flags, `nothing to move: ${ongoing.length > 0 ? begun : await done(admin)}`, {});
  });
}

function printPlan(flags: ClientFlags, moves: readonly ProposedMove[]): void {
  print(flags, moves, {
    topic: ({ topic }) => topic,
    partition: ({ partition }) => partition,
    'replicas now': ({ presentReplicaIds }) => presentReplicaIds.join(','),
    'replicas then': ({ replicaIds }) => replicaIds.join(','),
  });
  advise(flags, `${counted(moves.length, 'partition')} to move; --execute moves them`);
}

/** Runs moves with the throttle of the flags, and prints their events on standard error. Ctrl-C ends the process. */
export async function withProgress<Result>(
  flags: MoveFlags,
  move: (options: MoveOptions) => Promise<Result>,
): Promise<Result> {
  const interruption = new AbortController();
  const interrupt = (): void => {
    noticeInterruption(
      'moves that have begun continue. Repeat the command for the others, or cancel with "ottla cluster moves --cancel"',
    );
    if (flags.throttle !== undefined) notice(throttleRemains);
    // The abort ends the session of the throttle, so that the next command can take over at once.
    interruption.abort();
    setTimeout(() => process.exit(130), interruptedMsMax);
  };
  const seen = { line: '', hasBegun: false };
  const onEvent = (event: MoveEvent): void => {
    const line = eventText(event);
    if (line !== seen.line && (flags.json !== true || event.kind === 'brokersMissing')) notice(line);
    seen.line = line;
    seen.hasBegun ||= event.kind === 'progress';
  };
  process.once('SIGINT', interrupt);
  try {
    return await move({ throttleBytesPerSecond: flags.throttle, signal: interruption.signal, onEvent });
  } catch (error) {
    if (interruption.signal.aborted) process.exit(130);
    if (flags.throttle !== undefined && seen.hasBegun) notice(throttleRemains);
    // With `--json`, its code is `failed`.
    throw error instanceof MovesStalledError ? new Error(error.message, { cause: error }) : error;
  } finally {
    process.off('SIGINT', interrupt);
  }
}

function eventText(event: MoveEvent): string {
  switch (event.kind) {
    case 'progress':
      return `${event.moved} of ${counted(event.total, 'partition')} moved, ${event.copying} being copied`;
    case 'retrying':
      return `${messageOf(event.error)}; trying again`;
    case 'cordon':
      return cordonTexts[event.outcome](event.nodeId);
    case 'brokersMissing':
      return `no broker runs on ${nodesText(event.nodeIds)}, so other nodes get the replicas`;
  }
}

const cordonTexts: Readonly<Record<CordonOutcome, (nodeId: number) => string>> = {
  cordoned: (id) => `node ${id} gets no new replicas until "${uncordonCommand(id)}", or until it is removed`,
  notRegistered: (id) => `no broker ${id} is registered`,
};

/** The command that lets a decommissioned node get replicas again. */
export function uncordonCommand(nodeId: number): string {
  return `ottla config unset broker ${nodeId} cordoned.log.dirs`;
}

/** Prints the current moves, or cancels them and ends their throttle. */
export async function showMoves(flags: ClientFlags & { readonly cancel?: boolean }): Promise<void> {
  if (flags.cancel === true) {
    const [{ cancelled, throttleEnded }, balancer] = await withAdmin(
      flags,
      async (admin) =>
        [
          await admin.moves.cancel(),
          // The moves are cancelled, so a failure of this read must not fail the command.
          await admin.balancer.status().catch(() => undefined),
        ] as const,
    );
    const rest = throttleEnded ? ', and ended their throttle' : '';
    printOutcome(flags, `cancelled the moves of ${counted(cancelled, 'partition')}${rest}`, { cancelled });
    for (const { id, state } of balancer?.brokers ?? [])
      if (state === 'cordoned' && flags.json !== true) notice(cordonTexts.cordoned(id));
    return;
  }
  await withAdmin(flags, async (admin) => {
    const { ongoing, throttled } =
      flags.json === true ? { ongoing: await admin.listReassignments(), throttled: false } : await admin.moves.status();
    print<OngoingReassignment>(flags, ongoing, {
      topic: ({ topic }) => topic,
      partition: ({ partition }) => partition,
      replicas: ({ replicaIds }) => replicaIds.join(','),
      adding: ({ addingReplicaIds }) => addingReplicaIds.join(',') || '-',
      removing: ({ removingReplicaIds }) => removingReplicaIds.join(',') || '-',
      'in sync': ({ inSyncReplicaIds }) => inSyncReplicaIds.join(','),
    });
    if (throttled) notice(`moves are throttled; if no command moves replicas, ${throttleRemains}`);
  });
}
