/**
 * Runs the services of a Compose file as plain processes: each on a loopback address of its own, with the folders and the host name of its
 * container. User, memory limit and file system are those of this process.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { endWithUs, gatherOutput, program } from '../../support/node-process.ts';
import { type Finished, root, runToEnd } from '../../support/processes.ts';

/** A container that is about to run. */
export interface ContainerPlan {
  /** Also its host name. */
  readonly name: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Folders of this machine, and their paths in the container. */
  readonly mounts: readonly { readonly folder: string; readonly path: string }[];
}

export interface RunningContainer {
  readonly address: string;
  /** Runs `ottla …` with its variables. */
  ottla(...parameters: readonly string[]): Promise<Finished>;
  stop(): Promise<void>;
  output(): string;
}

const preload = `${root}test-e2e/deploy/compose/resolve-names.mjs`;
/** The variables of the image that name folders. */
const imageFolders = { OTTLA_DATA_DIR: '/var/lib/ottla' };

export class ProcessRuntime {
  readonly #folder: string;
  readonly #network: number;
  readonly #hostsFile: string;
  /** The address of each host name. */
  readonly #addresses = new Map<string, string>();
  readonly #children = new Set<ChildProcess>();
  #count = 0;

  /** `network` is the second number of the loopback addresses. */
  constructor(folder: string, network: number) {
    this.#folder = join(folder, 'containers');
    this.#network = network;
    this.#hostsFile = join(folder, 'hosts.json');
    this.#writeHosts();
  }

  async start(plan: ContainerPlan): Promise<RunningContainer> {
    this.#count += 1;
    const address = `127.${this.#network}.1.${this.#count}`;
    const { home, env } = this.#prepare(plan, address);
    this.#addresses.set(plan.name, address);
    this.#writeHosts();
    const child = spawn(process.execPath, [program, 'start'], { env, cwd: home, stdio: ['ignore', 'pipe', 'pipe'] });
    endWithUs(child);
    this.#children.add(child);
    const ended = once(child, 'exit').then(() => this.#children.delete(child));
    const output = gatherOutput(child);
    await once(child, 'spawn');
    const local = { ...env, OTTLA_BOOTSTRAP_SERVER: `${address}:9093` };
    return {
      address,
      ottla: (...parameters) => runToEnd([process.execPath, program, ...parameters], { env: local, cwd: home }),
      stop: async () => {
        child.kill('SIGTERM');
        await ended;
        this.#addresses.delete(plan.name);
        this.#writeHosts();
      },
      output,
    };
  }

  async close(): Promise<void> {
    const ends = [...this.#children].map((child) => once(child, 'exit'));
    for (const child of this.#children) child.kill('SIGKILL');
    await Promise.all(ends);
  }

  /** Processes may read the file at any time, so it is replaced as a whole. */
  #writeHosts(): void {
    writeFileSync(`${this.#hostsFile}.new`, JSON.stringify(Object.fromEntries(this.#addresses)));
    renameSync(`${this.#hostsFile}.new`, this.#hostsFile);
  }

  /** Makes the root folder of a container, with its mounts. Variables that name mounts then name this folder. */
  #prepare(plan: ContainerPlan, address: string): { readonly home: string; readonly env: Record<string, string> } {
    mkdirSync(this.#folder, { recursive: true });
    const home = mkdtempSync(join(this.#folder, `${plan.name}-`));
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
      // The brokers of a supervisor inherit it.
      NODE_OPTIONS: `--import=${JSON.stringify(preload)}`,
      E2E_HOSTS_FILE: this.#hostsFile,
    };
    return { home, env: { ...own, ...(Object.fromEntries(variables) as Record<string, string>) } };
  }
}
