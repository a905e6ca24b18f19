/** Wiring: what the module reads from its process. */

/** Nest's shutdown hooks listen for the signal, and so does an application that closes itself. */
export function handlesSigterm(): boolean {
  return process.listenerCount('SIGTERM') > 0;
}
