/** `ottla connect run`, `check` and `worker`. Connect is loaded only when one of them runs. */

import { readFile } from 'node:fs/promises';
import { counted } from '@ottla/base';
import type { ConnectOptions } from '@ottla/connect-worker';
import { type Command, Option } from 'commander';
import { explainNamedFile } from '../files/input-file.ts';
import { boundHeapGrowth } from '../heap-growth.ts';
import { pathOption } from '../input/home-path.ts';
import { duration, wholeNumber } from '../input/typed-values.ts';
import { notice, printJson, printLines, progressOutput } from '../output/print.ts';
import { startProgress } from '../output/progress.ts';
import { UsageError } from '../usage-error.ts';
import { printOutcome, repeated } from './client-options.ts';
import {
  type ConnectFlags,
  connectCommand,
  connectOptionsOf,
  memoryBudgetOption,
  readConnectors,
} from './connect-flags.ts';
import { addConnectRepairCommands } from './connect-repair.ts';
import { addConnectRestCommands } from './connect-rest.ts';

interface WorkerFlags extends ConnectFlags {
  readonly host: string;
  readonly port: number;
  readonly allowHost: readonly string[];
  readonly allowAnonymous?: boolean;
  readonly httpsCertFile?: string;
  readonly httpsKeyFile?: string;
  readonly secretKeyFile?: string;
  readonly sessionTimeout?: number;
}

/** Milliseconds between two lines of progress, if the output is no terminal. */
const progressLineMs = 10_000;

export function addConnectCommands(program: Command): void {
  const connect = program
    .command('connect')
    .description('move data between topics and databases, files or object stores');
  connectCommand(connect, 'run <file...>')
    .description('run the connectors defined in YAML, JSON or .properties files; stop with Ctrl-C')
    .option('--reset-offsets', "discard the connectors' saved offsets, and start over")
    .addOption(memoryBudgetOption())
    .action(run);
  connectCommand(connect, 'check <file...>')
    .description("check the connectors' settings and the servers that they use, and report unsupported data")
    .action(check);
  addConnectRepairCommands(connect, untilSignal);
  const option = (flags: string, description: string): Option => {
    const made = new Option(flags, description);
    return made.required ? made.env(`OTTLA_CONNECT_${made.name().toUpperCase().replaceAll('-', '_')}`) : made;
  };
  connectCommand(connect, 'worker')
    .description(
      'run a worker that shares connectors with the other workers in its group, and serves the Kafka Connect REST API',
    )
    .addOption(option('--host <address>', 'the address that the REST API listens on').default('127.0.0.1'))
    .addOption(option('--port <number>', 'the port of the REST API').default(8083).argParser(wholeNumber(0)))
    .addOption(
      option('--https-cert-file <file>', 'the HTTPS certificate of the REST API, in PEM format').argParser(
        pathOption('--https-cert-file'),
      ),
    )
    .addOption(
      option('--https-key-file <file>', "the certificate's private key, if it is in a separate file").argParser(
        pathOption('--https-key-file'),
      ),
    )
    .addOption(
      option(
        '--secret-key-file <file>',
        'a file of random text, the same on all workers, used to encrypt the secrets in stored configurations; without it, a configuration can only refer to secrets',
      ).argParser(pathOption('--secret-key-file')),
    )
    .option(
      '--allow-host <name>',
      'an additional host name by which clients may reach the worker if the cluster has no logins; may be repeated',
      repeated,
      [],
    )
    .option('--allow-anonymous', 'serve the API on a non-loopback address even though the cluster has no logins')
    .addOption(
      option(
        '--session-timeout <duration>',
        'how long a worker may be unresponsive before its tasks move to other workers (default: 10s)',
      ).argParser(duration(1_000, 1)),
    )
    .addOption(memoryBudgetOption())
    .action(work);
  addConnectRestCommands(connect);
}

async function run(files: readonly string[], flags: ConnectFlags & { readonly resetOffsets?: boolean }): Promise<void> {
  const configs = await readConnectors(files);
  boundHeapGrowth();
  const { runConnectors } = await import('@ottla/connect-worker');
  const options = await connectOptionsOf(flags, files);
  const label = configs.map((config) => config['name']).join(', ');
  const progress = startProgress(label);
  const total = { records: 0, bytes: 0, skipped: 0 };
  let shown = 0;
  const timer = setInterval(() => {
    if (!progressOutput().isTerminal && total.records > shown) progress.finish();
    shown = total.records;
  }, progressLineMs).unref();
  const moved = (records: number, bytes: number, skipped: number): void => {
    total.records += records;
    total.bytes += bytes;
    total.skipped += skipped;
    progress.add(records, bytes);
  };
  try {
    await untilSignal((signal) =>
      runConnectors(configs, { ...options, signal, moved, resetOffsets: flags.resetOffsets }),
    );
    if (total.records === 0) progress.finish();
  } finally {
    clearInterval(timer);
    if (total.records > 0) progress.finish();
    if (total.skipped > 0) notice(`skipped ${counted(total.skipped, 'bad record')}`);
  }
  if (flags.json === true) printJson(total);
}

async function check(files: readonly string[], flags: ConnectFlags): Promise<void> {
  const configs = await readConnectors(files);
  const { checkConnector } = await import('@ottla/connect-worker');
  const options: ConnectOptions = await connectOptionsOf(flags, files);
  const results = [];
  for (const config of configs)
    results.push({ name: config['name'] ?? '', findings: await checkConnector(config, options) });
  if (flags.json === true) printJson(results);
  else
    for (const { name, findings } of results)
      printLines(name, ...findings.flatMap(({ level, message }) => `  ${level.padEnd(8)}${message}`.split('\n')));
  if (results.some(({ findings }) => findings.some(({ level }) => level === 'error'))) process.exitCode = 1;
  exitSoon();
}

async function work(flags: WorkerFlags): Promise<void> {
  const { host, port, allowHost: allowedHosts, allowAnonymous, httpsCertFile, httpsKeyFile = httpsCertFile } = flags;
  if (port > 65_535) throw new UsageError(`--port is ${port}; it must be at most 65535`);
  if (httpsCertFile === undefined && httpsKeyFile !== undefined)
    throw new UsageError('--https-key-file needs --https-cert-file');
  const read = (path = ''): Promise<Buffer> => readFile(path).catch(explainNamedFile('read', path));
  const https =
    httpsCertFile === undefined ? undefined : { cert: await read(httpsCertFile), key: await read(httpsKeyFile) };
  const secretKey = flags.secretKeyFile === undefined ? undefined : (await read(flags.secretKeyFile)).toString();
  boundHeapGrowth();
  const { startWorker } = await import('@ottla/connect-worker');
  const options = { ...(await connectOptionsOf(flags)), host, port, https, allowedHosts, allowAnonymous, secretKey };
  await untilSignal(async (signal) => {
    const worker = await startWorker({ ...options, signal, sessionTimeoutMs: flags.sessionTimeout }).catch(
      (error: unknown) => {
        if (!signal.aborted) throw error;
      },
    );
    if (worker === undefined) return;
    printOutcome(flags, `the worker has joined the group ${flags.group}; its REST API is at ${worker.url}`, {
      url: worker.url,
    });
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await worker.close();
  });
}

/** The first signal stops in good order, and the second at once. */
async function untilSignal(task: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const stopping = new AbortController();
  const stop = (): void => {
    if (stopping.signal.aborted) process.exit(130);
    stopping.abort();
  };
  const signals = ['SIGINT', 'SIGTERM'] as const;
  for (const signal of signals) process.on(signal, stop);
  try {
    await task(stopping.signal);
  } finally {
    for (const signal of signals) process.off(signal, stop);
    exitSoon();
  }
}

/** A connection that a driver has left open would keep the process running. */
function exitSoon(): void {
  setTimeout(() => process.exit(), 1_000).unref();
}
