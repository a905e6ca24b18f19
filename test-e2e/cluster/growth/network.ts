/**
 * Machines with their own network, host name and /etc/hosts, on which an operator types commands with the default ports. They are Linux
 * namespaces, connected only to each other. As on Debian and Ubuntu, each machine's own name is 127.0.1.1 in its /etc/hosts.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { endWithUs, gatherOutput, program } from '../../support/node-process.ts';
import { type Finished, hasProgram, runToEnd } from '../../support/processes.ts';
import type { Found } from '../../support/requirements.ts';
import { test as base, expectExit } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

/** The machines in the order of their addresses. */
const names = ['a', 'b', 'c', 'd', 'client'] as const;
type Name = (typeof names)[number];

export const addressOf = (name: Name): string => `10.77.0.${names.indexOf(name) + 1}`;

export const test = base.extend<{ network: Network }>({
  network: async ({ folder, need, task }, use) => {
    need(await findNamespaces());
    const network = new Network(folder, await Namespace.created());
    await use(network);
    await network.close(task.result?.state === 'fail');
  },
});

async function findNamespaces(): Promise<Found<true>> {
  const isPossible = hasProgram('ip') && (await runToEnd(['unshare', '--net', '--mount', 'true'])).code === 0;
  return isPossible ? { found: true } : { missing: 'network namespaces need Linux, root and iproute2' };
}

class Namespace {
  readonly #holder: ChildProcess;

  private constructor(holder: ChildProcess) {
    this.#holder = holder;
  }

  /** The namespace lasts as long as its holder, which ends with its input. */
  static async created(): Promise<Namespace> {
    const holder = spawn('unshare', ['--net', '--mount', '--uts', 'sh', '-c', 'echo; exec cat']);
    endWithUs(holder);
    await once(holder.stdout, 'data');
    return new Namespace(holder);
  }

  get pid(): string {
    return String(this.#holder.pid);
  }

  command(script: string): [string, ...string[]] {
    return ['nsenter', '--target', this.pid, '--net', '--mount', '--uts', 'bash', '-ec', script];
  }

  run(script: string): void {
    const [file, ...parameters] = this.command(script);
    execFileSync(file, parameters);
  }

  close(): void {
    this.#holder.kill();
  }
}

export class Network {
  readonly #folder: string;
  readonly #switch: Namespace;
  readonly #hosts: Host[] = [];

  constructor(folder: string, namespace: Namespace) {
    this.#folder = folder;
    this.#switch = namespace;
    namespace.run('ip link add switch type bridge; ip link set switch up');
    mkdirSync(join(folder, 'bin'));
    const script = (name: string, line: string): void =>
      writeFileSync(join(folder, 'bin', name), `#!/bin/sh\nexec ${line} "$@"\n`, { mode: 0o755 });
    script('ottla', `'${process.execPath}' '${program}'`);
    // Stands in for npm's `npx`, which would ask a registry.
    script('npx', 'env');
  }

  async host(name: Name): Promise<Host> {
    const namespace = await Namespace.created();
    const home = join(this.#folder, name);
    mkdirSync(home);
    const lines = names.map((each) => `${each === name ? '127.0.1.1' : addressOf(each)} ${each}.example ${each}\n`);
    writeFileSync(join(home, 'hosts'), `127.0.0.1 localhost\n${lines.join('')}`);
    writeFileSync(join(home, 'resolv.conf'), 'nameserver 127.0.0.1\n');
    this.#switch.run(`ip link add ${name}-port type veth peer name eth0 netns ${namespace.pid}
      ip link set ${name}-port master switch up`);
    namespace.run(`hostname ${name}
      for file in hosts resolv.conf; do mount --bind '${home}'/$file /etc/$file; done
      ip link set lo up; ip link set eth0 up; ip address add ${addressOf(name)}/24 dev eth0`);
    const host = new Host(name, home, namespace);
    this.#hosts.push(host);
    return host;
  }

  /** From now on, packets for this machine vanish, as after a power loss. */
  unplug({ name }: Host): void {
    this.#switch.run(`ip link set ${name}-port nomaster`);
  }

  async close(printsOutput: boolean): Promise<void> {
    for (const host of this.#hosts) {
      if (printsOutput) console.log(`${host.name}:\n${host.output().slice(-4_000)}`);
      await host.close();
    }
    this.#switch.close();
  }
}

export class Host {
  readonly name: Name;
  /** The working directory of its commands. */
  readonly home: string;
  /** The output of the last `launch`. */
  output = (): string => '';
  readonly #namespace: Namespace;
  #child: ChildProcess | undefined;

  constructor(name: Name, home: string, namespace: Namespace) {
    this.name = name;
    this.home = home;
    this.#namespace = namespace;
  }

  attempt(script: string): Promise<Finished> {
    return runToEnd(this.#command(script));
  }

  /** Returns the standard output. */
  async run(script: string): Promise<string> {
    const finished = await this.attempt(script);
    expectExit(finished);
    return finished.stdout;
  }

  /** Starts a command that keeps running. */
  launch(line: string): this {
    const [file, ...parameters] = this.#command(`exec ${line}`);
    const child = spawn(file, parameters);
    endWithUs(child);
    child.on('close', () => (this.#child = undefined));
    this.#child = child;
    this.output = gatherOutput(child);
    return this;
  }

  start(line: string): Promise<void> {
    return this.launch(line).logs(/Ottla is ready/);
  }

  async logs(words: RegExp): Promise<void> {
    await until(`${this.name} says ${words}`, () => words.test(this.output()) || this.#child === undefined);
    expect(this.output()).toMatch(words);
  }

  /** Returns the exit code. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null | undefined> {
    const child = this.#child;
    child?.kill(signal);
    await until(`${this.name} exits`, () => this.#child === undefined);
    return child?.exitCode;
  }

  async close(): Promise<void> {
    await this.stop('SIGKILL');
    this.#namespace.close();
  }

  #command(script: string): [string, ...string[]] {
    return this.#namespace.command(`cd '${this.home}'; PATH='${this.home}/../bin':$PATH\n${script}`);
  }
}
