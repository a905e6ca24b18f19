/** Machines on which an operator types `ottla` commands. Each has a loopback address, its own ports, and a data directory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { expect } from 'vitest';
import { endWithUs, gatherOutput, type Ports, program } from '../../support/node-process.ts';
import { portsOfHost } from '../../support/ports.ts';
import { type Finished, runToEnd } from '../../support/processes.ts';
import { test as base, expectExit } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

export const test = base.extend<{ site: Site }>({
  site: async ({ folder, task }, use) => {
    const site = new Site(folder);
    await use(site);
    for (const machine of site.machines) {
      if (task.result?.state === 'fail') console.log(`${machine.peer}:\n${machine.output().slice(-3_000)}`);
      await machine.kill();
    }
  },
});

export class Machine {
  readonly host: string;
  readonly ports: Ports;
  readonly directory: string;
  /** Those of its last start. */
  flags: readonly string[] = [];
  output = (): string => '';
  readonly #site: Site;
  #child: ChildProcess | undefined;

  constructor(site: Site, host: string, ports: Ports) {
    this.#site = site;
    this.host = host;
    this.ports = ports;
    this.directory = join(site.folder, `machine-${site.machines.length}`);
  }

  get peer(): string {
    return `${this.host}:${this.ports.peer}`;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  launch(...flags: string[]): this {
    const ports = Object.entries(this.ports).flatMap(([name, port]) => [`--${name}-port`, String(port)]);
    const child = spawn(process.execPath, [
      this.#site.program,
      'start',
      '--data-dir',
      this.directory,
      ...ports,
      ...flags,
    ]);
    endWithUs(child);
    child.on('close', () => (this.#child = undefined));
    this.#child = child;
    this.flags = flags;
    this.output = gatherOutput(child);
    return this;
  }

  start(...flags: string[]): Promise<void> {
    return this.launch(...flags).ready();
  }

  ready(): Promise<void> {
    return this.logs(/Ottla is ready/);
  }

  /** Fails as soon as the process has exited or has become ready without these words. */
  async logs(words: RegExp): Promise<void> {
    const isDecided = (): boolean => !this.isRunning || this.output().includes('Ottla is ready');
    await until(`${this.peer} says ${words}`, () => words.test(this.output()) || isDecided());
    expect(this.output()).toMatch(words);
  }

  async exitsWith(words: RegExp): Promise<void> {
    await until(`${this.peer} exits`, () => !this.isRunning);
    expect(this.output()).toMatch(words);
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (this.#child?.kill(signal)) await once(this.#child, 'close');
  }

  async destroy(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

export class Site {
  readonly folder: string;
  readonly machines: Machine[] = [];
  /** For the next starts and commands. */
  program: string = program;
  /** The acknowledged values of the topic `orders`. */
  readonly #written: string[] = [];

  constructor(folder: string) {
    this.folder = folder;
  }

  /** A node that joins through loopback chooses 127.0.0.1 by itself. */
  async machine(host = '127.0.0.1'): Promise<Machine> {
    const machine = new Machine(this, host, await portsOfHost());
    this.machines.push(machine);
    return machine;
  }

  servers(port: 'grpc' | 'kafka' = 'grpc', machines = this.machines.filter(({ isRunning }) => isRunning)): string {
    return machines.map(({ host, ports }) => `${host}:${ports[port]}`).join();
  }

  attempt(...words: string[]): Promise<Finished> {
    return runToEnd([process.execPath, this.program, ...words], { env: { OTTLA_BOOTSTRAP_SERVER: this.servers() } });
  }

  async ottla(...words: string[]): Promise<void> {
    expectExit(await this.attempt(...words));
  }

  async admin<Result>(ask: (admin: Admin) => Promise<Result>): Promise<Result> {
    await using admin = new Admin({ bootstrapServers: this.servers() });
    return await ask(admin);
  }

  async idOf({ peer }: Machine): Promise<string> {
    const { quorum } = await this.admin((admin) => admin.describeQuorum());
    return String(quorum?.members.find(({ address }) => address === peer)?.id);
  }

  /** Waits until exactly these machines vote. Three of them must each have all records, too. */
  async expectVoters(...machines: Machine[]): Promise<void> {
    await using admin = new Admin({ bootstrapServers: this.servers() });
    const voters = async () =>
      (await admin.describeQuorum()).quorum?.members.flatMap(({ role, address }) =>
        role === 'voter' ? [address] : [],
      );
    await expect.poll(async () => new Set(await voters())).toEqual(new Set(machines.map(({ peer }) => peer)));
    const incomplete = async () =>
      (await admin.describeTopics([], { sizes: false }))
        .filter(({ partitions }) => partitions.some(({ inSyncReplicaIds }) => inSyncReplicaIds.length < 3))
        .map(({ name }) => name);
    if (machines.length === 3) await expect.poll(incomplete).toEqual([]);
  }

  /** Writes some records, and expects to read all that were ever acknowledged. */
  async writeAndRead(): Promise<void> {
    const values = Array.from({ length: 12 }, (_, index) => `order-${this.#written.length + index}`);
    const input = values.map((value) => `${value}:${value}\n`).join('');
    expectExit(await runToEnd(['kcat', '-P', '-b', this.servers('kafka'), '-t', 'orders', '-K:'], { input }));
    this.#written.push(...values);
    expect(await this.read('orders')).toEqual(new Set(this.#written));
  }

  async read(topic: string): Promise<ReadonlySet<string>> {
    const read = await runToEnd(['kcat', '-C', '-b', this.servers('kafka'), '-t', topic, '-e', '-q']);
    expectExit(read);
    return new Set(read.stdout.split('\n').filter((line) => line !== ''));
  }
}
