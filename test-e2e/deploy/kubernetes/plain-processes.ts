/**
 * Runs pods as plain processes, for machines without a Docker engine: each on a loopback address of its own, with the
 * folders and host names of the pod. User, memory limit and file system are those of this process.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { endWithUs, gatherOutput, program } from '../../support/node-process.ts';
import { type Finished, root, runToEnd } from '../../support/processes.ts';
import { HostNames } from './host-names.ts';
import type { ContainerPlan, ContainerRuntime, RunningContainer } from './runtime.ts';

const preload = `${root}test-e2e/deploy/kubernetes/resolve-names.mjs`;
/** The variables of the image that name folders. */
const imageFolders = { OTTLA_DATA_DIR: '/var/lib/ottla' };

export class ProcessRuntime implements ContainerRuntime {
  readonly title = 'plain processes';
  readonly #apiServer: string;
  readonly #folder: string;
  readonly #network: number;
  readonly #hostsFile: string;
  readonly #names = new HostNames();
  readonly #children = new Set<ChildProcess>();
  #count = 0;

  /** `network` is the second number of the loopback addresses. */
  constructor(folder: string, apiPort: number, network: number) {
    this.#folder = join(folder, 'pods');
    this.#network = network;
    this.#hostsFile = join(folder, 'hosts.json');
    this.#apiServer = `https://127.0.0.1:${apiPort}`;
    this.#writeHosts();
  }

  runToEnd(plan: ContainerPlan): Promise<Finished> {
    const { home, env } = this.#prepare(plan, '127.0.0.1');
    return runToEnd(commandOf(plan.command ?? [], home), { env, cwd: home });
  }

  async start(plan: ContainerPlan, kept?: string): Promise<RunningContainer> {
    this.#count += 1;
    const address = kept ?? `127.${this.#network}.${1 + Math.floor(this.#count / 250)}.${1 + (this.#count % 250)}`;
    const { home, env } = this.#prepare(plan, address);
    this.#names.add(address, plan.hostNames);
    this.#writeHosts();
    const [file = '', ...parameters] = commandOf(
      [...(plan.command ?? ['ottla']), ...(plan.args.length > 0 ? plan.args : ['start'])],
      home,
    );
    const child = spawn(file, parameters, { env, cwd: home, stdio: ['ignore', 'pipe', 'pipe'] });
    endWithUs(child);
    this.#children.add(child);
    const printed = gatherOutput(child);
    const ended = once(child, 'exit').then((result) => {
      const [code, signal] = result as [number | null, NodeJS.Signals | null];
      this.#children.delete(child);
      return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
    });
    await once(child, 'spawn');
    const local = { ...env, OTTLA_BOOTSTRAP_SERVER: `${address}:9093` };
    return {
      address,
      ended,
      exec: (command) => runToEnd(commandOf(command, home), { env: local, cwd: home }),
      terminate: () => Promise.resolve(child.kill('SIGTERM')),
      remove: async () => {
        this.#names.delete(address);
        this.#writeHosts();
        child.kill('SIGKILL');
        await ended;
      },
      output: () => Promise.resolve(printed()),
    };
  }

  addressOf(hostName: string): string | undefined {
    return this.#names.addressOf(hostName);
  }

  async close(): Promise<void> {
    const ends = [...this.#children].map((child) => once(child, 'exit'));
    for (const child of this.#children) child.kill('SIGKILL');
    await Promise.all(ends);
  }

  /** Processes may read the file at any time, so it is replaced as a whole. */
  #writeHosts(): void {
    writeFileSync(`${this.#hostsFile}.new`, JSON.stringify(this.#names.table()));
    renameSync(`${this.#hostsFile}.new`, this.#hostsFile);
  }

  /** Makes the root folder of a container, with its mounts. Variables that name mounts then name this folder. */
  #prepare(plan: ContainerPlan, address: string): { readonly home: string; readonly env: Record<string, string> } {
    mkdirSync(this.#folder, { recursive: true });
    const home = mkdtempSync(join(this.#folder, `${plan.pod}-`));
    for (const { folder, path } of plan.mounts) {
      mkdirSync(dirname(join(home, path)), { recursive: true });
      symlinkSync(folder, join(home, path));
    }
    const isMounted = (value: string): boolean =>
      plan.mounts.some(({ path }) => value === path || value.startsWith(`${path}/`));
    const variables = Object.entries({ ...imageFolders, ...plan.environment }).map(([name, value]) => [
      name,
      isMounted(value) ? home + value : value,
    ]);
    const own = {
      PATH: process.env['PATH'] ?? '',
      OTTLA_HOST: address,
      API_SERVER: this.#apiServer,
      FOLDER: home,
      // The brokers of a supervisor inherit it.
      NODE_OPTIONS: `--import=${JSON.stringify(preload)}`,
      E2E_HOSTS_FILE: this.#hostsFile,
    };
    return { home, env: { ...own, ...(Object.fromEntries(variables) as Record<string, string>) } };
  }
}

/** The command line on this machine. `ottla` and `node` are the programs of the image. */
function commandOf([name = '', ...parameters]: readonly string[], home: string): readonly string[] {
  const node = process.execPath;
  if (name === 'ottla') return [node, program, ...parameters];
  if (name === 'sh')
    return [name, ...parameters.map((text) => text.replace('exec ottla', `exec '${node}' '${program}'`))];
  return name === 'node' ? [node, ...parameters.map((path) => home + path)] : [name, ...parameters];
}
