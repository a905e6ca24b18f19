/** The connection to the coordination service, for the commands for keys, locks, elections and sessions. */
import { Coordination } from '@ottla/coordination';
import { type ClientFlags, clientOptionsOf } from './client-options.ts';

/** Runs `task` with a coordination client and closes it. */
export async function withCoordination<Result>(
  flags: ClientFlags,
  task: (coordination: Coordination) => Promise<Result>,
): Promise<Result> {
  const coordination = new Coordination(clientOptionsOf(flags));
  try {
    // The client would wait for a cluster that is not running. This request fails immediately.
    await coordination.nodes();
    return await task(coordination);
  } finally {
    await coordination.close();
  }
}
