/** The process of the `ottla` command: its command line, its output and its exit code. */

import { reportError } from './output/report-error.ts';
import { surviveClosedTerminal, watchOutput } from './output/standard-streams.ts';
import { runProgram } from './program.ts';

surviveClosedTerminal();
acceptStopsOfWindows();
watchOutput(process, process.argv[2] === 'start', (error) => reportError(error, process.argv.includes('--json')));

process.exitCode = await runProgram(process.argv);
// The node has stopped. A look-up of a name that gets no response would keep the process running.
if (process.argv[2] === 'start') setTimeout(() => process.exit(), 1000).unref();

/**
 * Windows has Ctrl-C, but no SIGTERM: `kill` ends a process at once. There a program stops its child with Ctrl-Break, or with the message
 * `shutdown` on Node's IPC channel. This function lets both act like Ctrl-C.
 */
function acceptStopsOfWindows(): void {
  if (process.platform !== 'win32') return;
  process.on('SIGBREAK', interrupt);
  process.on('message', (message) => {
    if (message === 'shutdown') interrupt();
  });
  // The listener must not keep a finished command running.
  process.channel?.unref();
}

function interrupt(): void {
  if (!process.emit('SIGINT', 'SIGINT')) process.exit(130);
}
