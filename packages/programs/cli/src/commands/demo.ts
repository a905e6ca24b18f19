/** `ottla demo`: a temporary cluster with a running shop, which the web console shows. */
import { type Command, InvalidArgumentError } from 'commander';
import { printJson, printLines } from '../output/print.ts';

export function addDemoCommand(program: Command): void {
  program
    .command('demo')
    .description(
      'run a temporary cluster with a sample shop, and print the address of its web console; stop with Ctrl-C',
    )
    .option('--port <number>', 'the port of the web console (default: any free port)', portNumber)
    .option('--json', 'print the addresses as JSON')
    .action(demo);
}

function portNumber(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('it must be a whole number from 0 to 65535');
}

async function demo(flags: { readonly json?: boolean; readonly port?: number }): Promise<void> {
  const stop = new AbortController();
  // npm passes a signal on that its child has got already, so a repeated one must not cut the cleaning short.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort());
  const { runDemo } = await import('../demo/run-demo.ts');
  await runDemo(stop.signal, flags.port ?? 0, (addresses) => {
    if (flags.json === true) printJson(addresses);
    else
      printLines(
        'A shop runs on a temporary cluster of three nodes. Open its console:',
        '',
        `  ${addresses.console}`,
        '',
        `  Kafka clients  ${addresses.kafka}`,
        `  gRPC, SDKs     ${addresses.grpc}`,
        '',
        'To use other ottla commands with it, run this in their terminal:',
        '',
        `  ${variableLine('OTTLA_BOOTSTRAP_SERVER', addresses.grpc)}`,
        '',
        `Ctrl-C stops it, and deletes ${addresses.directory}.`,
      );
  });
}

/** For PowerShell on Windows, and for a POSIX shell elsewhere. */
function variableLine(name: string, value: string): string {
  return process.platform === 'win32' ? `$env:${name} = '${value}'` : `export ${name}=${value}`;
}
