/**
 * The requirements of the suites in addition to Node and npm, which are installed if necessary: kcat (apt) and Python
 * clients (pip, in a virtual environment under `.cache/`). If one is not available, its suites are skipped with a
 * sentence.
 */
import { existsSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { hasProgram, root, runToEnd } from './processes.ts';
import { pythonWith } from './python-environment.ts';

/** An available requirement, or the reason why it is missing. */
export type Found<T> = { readonly found: T } | { readonly missing: string };

const pythonPackages = [
  'confluent-kafka',
  'kafka-python',
  'python-snappy',
  'lz4',
  'zstandard',
  'crc32c',
  'grpcio',
  'grpcio-tools',
];
const installTimeoutMs = 240_000;

/** What the system tells about its processes. */
export function findProcessFiles(): Found<string> {
  return existsSync('/proc/self/fd') ? { found: '/proc' } : { missing: 'this system has no /proc' };
}

/** The folder for temporary files, if it has this much space. */
export function findSpace(gibibytes: number): Found<string> {
  const folder = tmpdir();
  const { bavail, bsize } = statfsSync(folder);
  const free = (bavail * bsize) / 1024 ** 3;
  const missing = `${folder} has ${free.toFixed(0)} GiB of free space, not ${gibibytes.toFixed(0)}`;
  return free >= gibibytes ? { found: folder } : { missing };
}

/** kcat in the path, installed with apt if possible. */
export function findKcat(): Promise<Found<string>> {
  return findProgram('kcat', 'kcat');
}

/** A program in the path, installed from its Debian package if possible. */
export async function findProgram(name: string, debianPackage: string): Promise<Found<string>> {
  if (hasProgram(name)) return { found: name };
  if (!hasProgram('apt-get') || process.getuid?.() !== 0)
    return { missing: `${name} is not installed (Debian package ${debianPackage}), and only root may install it` };
  await runToEnd(['apt-get', 'update', '-qq'], { timeoutMs: installTimeoutMs });
  const installed = await runToEnd(['apt-get', 'install', '-y', '-qq', debianPackage], {
    timeoutMs: installTimeoutMs,
    env: { DEBIAN_FRONTEND: 'noninteractive' },
  });
  return hasProgram(name)
    ? { found: name }
    : { missing: `${name} could not be installed: ${lastLine(installed.stderr)}` };
}

/** The Go program of a folder; that of `clients/matrix` has kafka-go and sarama. Go downloads the modules and compiles what has changed. */
export async function findGoClients(folder = 'clients/matrix'): Promise<Found<string>> {
  if (!hasProgram('go')) return { missing: 'Go is not installed' };
  const program = `${root}.cache/e2e-go/${basename(folder)}`;
  const built = await runToEnd([
    'go',
    'build',
    '-C',
    `${root}test-e2e/${folder}/go`,
    '-buildvcs=false',
    '-o',
    program,
    '.',
  ]);
  return built.code === 0 ? { found: program } : { missing: `go build failed: ${lastLine(built.stderr)}` };
}

let python: Promise<Found<string>> | undefined;

/** A Python with the client libraries. `OTTLA_E2E_PYTHON` can name one that has them. */
export function findPython(): Promise<Found<string>> {
  const given = process.env['OTTLA_E2E_PYTHON'];
  python ??= given === undefined ? pythonWith('e2e-python', pythonPackages) : Promise.resolve({ found: given });
  return python;
}

const lastLine = (text: string): string => text.trim().split('\n').at(-1) ?? '';
