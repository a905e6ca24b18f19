/**
 * One application on one cluster, while an operator works on it. After each operation:
 *
 *   write inputs ──▶ check ──exact──▶ restart the application, and do it once more
 *        ▲             │ stopped, or wrong for too long
 *        └── remedy ◀──┴── a known message? ──no──▶ the suite fails
 */
import { AssertionError, fail } from 'node:assert/strict';
import { Admin } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import type { ClientOptions } from '@ottla/client-core';
import { Consumer, serdes } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { diagnose } from '../../../packages/sdk/admin/src/doctor/diagnose.ts';
import type { Postgres } from '../../support/programs/postgres.ts';
import { type Advice, advice } from './advice.ts';
import { type Application, type Installation, type Instance, restart, type Surroundings } from './application.ts';
import { keys, Ledger } from './ledger.ts';
import type { Site } from './world/site.ts';
import { lineLogger, type World } from './world/world.ts';

/** How long a result may be wrong. It covers the session of a dead member, and a request that times out. */
const catchUpMsMax = 150_000;
/** How long a result must stay exact. Offsets are committed within it. */
const stableMs = 6_000;

export class Trial implements Surroundings {
  readonly world: World;
  readonly application: Application;
  readonly database: Postgres | undefined;
  readonly ledger: Ledger = new Ledger();
  /** The cluster that commands and new processes use. */
  site: Site;
  /** Remedies that the present operation adds to those of the application. */
  remedies: Installation['remedies'] = {};
  #installation: Installation | undefined;
  #process: { readonly instance: Instance; readonly errors: unknown[]; close(): Promise<void> } | undefined;
  /** What the user has seen during the present operation, and the advice that was followed, by its message. */
  #messages: string[] = [];
  readonly #followed = new Map<string, string>();

  constructor(site: Site, application: Application, database: Postgres | undefined) {
    this.world = site.world;
    this.site = site;
    this.application = application;
    this.database = database;
  }

  async install(): Promise<void> {
    for (const line of this.application.setUp) await this.ottla(line);
    this.#installation = await this.application.install(this);
    await this.work();
  }

  async uninstall(): Promise<void> {
    await this.stop();
    await this.#installation?.uninstall?.();
  }

  /** Ends an operation. Returns the names of the advice that it has needed. */
  takeFollowed(): string[] {
    this.#messages = [];
    this.site.events.length = 0;
    this.remedies = {};
    const names = new Set(this.#followed.values());
    this.#followed.clear();
    return [...names];
  }

  /** Gives the running application an input for each key, and follows advice until its result is exact. */
  async work(): Promise<void> {
    for (;;) {
      try {
        if (this.#process === undefined) await this.#open().start();
        await this.#write();
        await this.#untilExact(this.#process!.instance);
        return;
      } catch (error) {
        await this.#mend(error);
      }
    }
  }

  /** Stops the application, and writes two inputs for each key, which wait for its next start. */
  async writeBacklog(): Promise<void> {
    await this.stop();
    const { publisher } = this.#open();
    try {
      // Compaction then finds unread records to remove, and a restored topic grows beyond the positions of its former life.
      await this.#write();
      await this.#write();
      await publisher?.start();
      if (publisher !== undefined) await this.#untilExact(publisher);
    } catch (error) {
      await this.#mend(error);
      await this.writeBacklog();
    }
    await this.stop();
  }

  /** Does what the output of the operation has asked for at once. */
  async followUrgentAdvice(): Promise<void> {
    while (await this.#follow('named', this.#seen(), true));
  }

  async stop(): Promise<void> {
    await this.#process?.close();
    this.#process = undefined;
  }

  readonly pass = (durationMs: number): Promise<void> => this.world.pass(durationMs);

  readonly standStill: Surroundings['standStill'] = (work) => work.finally(this.world.holdTime());

  readonly ottla = async (line: string): Promise<string> => {
    const { code, text } = await this.#command(line);
    if (code !== 0) throw new Error(`"ottla ${line}" has failed: ${text}`);
    return text;
  };

  /** Runs a command that may be refused, and then follows the advice. Returns its output if it was accepted. */
  async attempt(line: string): Promise<string | undefined> {
    const { code, text } = await this.#command(line);
    if (code !== 0 && !(await this.#follow('refused', text)))
      throw new Error(`refused without a known remedy: ${text}`);
    return code === 0 ? text : undefined;
  }

  /** Like `attempt`, but repeats a command that was refused because of a backlog. Returns its output, or undefined after another refusal. */
  async attemptCaughtUp(line: string): Promise<string | undefined> {
    let output: string | undefined;
    this.remedies = {
      backlog: async () => {
        await this.work();
        await this.stop();
        output = await this.ottla(line);
      },
    };
    return (await this.attempt(line)) ?? output;
  }

  giveUpHelperTopic(refusal = ''): void {
    this.#installation?.giveUpHelperTopic?.(refusal);
  }

  async withAdmin<Result>(use: (admin: Admin) => Promise<Result>): Promise<Result> {
    const admin = new Admin(this.client());
    return use(admin).finally(() => admin.close());
  }

  readonly read: Surroundings['read'] = async (topic) => {
    const texts = { keyDeserializer: serdes.string, valueDeserializer: serdes.string };
    const consumer = new Consumer({
      ...this.client(),
      ...texts,
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
    });
    try {
      consumer.assign(await consumer.partitionsFor(topic));
      const all = [];
      for (let records; (records = await consumer.poll(600)).length > 0;) all.push(...records);
      return all.map(({ key, value }) => ({ key: key ?? '', value: value ?? '' }));
    } catch (error) {
      // The application has not seen this error, so it must not count as its stop.
      return fail(`${topic} cannot be read: ${messageOf(error)}`);
    } finally {
      await consumer.close();
    }
  };

  show(message: string): void {
    if (!this.#messages.includes(message)) this.world.note(message);
    this.#messages.push(message);
  }

  async #command(line: string): Promise<{ code: number; text: string }> {
    this.world.note(`$ ottla ${line}`);
    const { code, out, err } = await this.world.command([
      ...line.split(' '),
      '--bootstrap-server',
      this.site.addresses(),
    ]);
    const text = (err + out).trim();
    this.show(text);
    return { code, text };
  }

  /** The command would also open real connections to the Kafka addresses, which exist only in the virtual network. */
  async #askDoctor(): Promise<void> {
    const coordination = new Coordination(this.client());
    const findings = await this.withAdmin((admin) =>
      diagnose(admin, [], () => Promise.resolve(undefined), coordination),
    );
    await coordination.close();
    for (const { level, check, found, remedy = '' } of findings)
      if (level !== 'ok' && check !== 'logins' && check !== 'access to the cluster')
        this.show(`doctor: ${check}: ${found}; ${remedy}`);
  }

  #seen(): string {
    return [...this.#messages, ...this.site.events].join('\n');
  }

  readonly client = (host = 'operator'): ClientOptions => ({
    bootstrapServers: this.site.addresses(),
    platform: this.world.ports(host),
  });

  #open(): Instance {
    this.world.note('a process of the application begins');
    const ending = new AbortController();
    const clients: { close(): Promise<unknown> }[] = [];
    const running: Promise<unknown>[] = [];
    const errors: unknown[] = [];
    const instance = this.#installation!.open({
      client: { ...this.client('application'), logger: lineLogger((line) => this.show(line)) },
      signal: ending.signal,
      own: (client) => {
        clients.push(client);
        return client;
      },
      background: (work) => void running.push(work.catch((error: unknown) => errors.push(error))),
    });
    const close = async (): Promise<void> => {
      ending.abort();
      await Promise.allSettled([...clients.map((client) => client.close()), ...running]);
    };
    this.#process = { instance, errors, close };
    return instance;
  }

  async #write(): Promise<void> {
    this.world.note(`inputs from ${this.ledger.inputs.length} on`);
    for (const key of keys) {
      const input = this.ledger.add(key);
      await this.#process!.instance.write(input);
      input.fate = 'kept';
    }
  }

  async #untilExact(instance: Pick<Instance, 'check'>): Promise<void> {
    const { errors } = this.#process!;
    const { time } = this.world;
    const startMs = time.elapsedMs;
    for (let exactChecks = 0; exactChecks < 2;) {
      await this.pass(exactChecks > 0 ? stableMs : 1_000 + (time.elapsedMs - startMs) / 4);
      if (errors.length > 0) throw errors[0];
      try {
        await instance.check();
        exactChecks += 1;
      } catch (error) {
        if (!(error instanceof AssertionError) || time.elapsedMs > startMs + catchUpMsMax) throw error;
        exactChecks = 0;
      }
    }
  }

  async #mend(error: unknown): Promise<void> {
    const message = messageOf(error).replace(/\s+/g, ' ');
    if (error instanceof AssertionError) {
      this.world.note(`not exact: ${message}`);
      await this.#askDoctor();
      if (!(await this.#follow('named', this.#seen()))) throw new Error(`wrong in silence: ${message}`);
      return;
    }
    this.world.note(`stopped: ${message}`);
    await this.stop();
    if (!(await this.#follow('stopped', message))) throw new Error(`stopped without a remedy that works: ${message}`);
  }

  /** Each advice must work the first time. */
  async #follow(verdict: Advice['verdict'], text: string, isUrgent = false): Promise<boolean> {
    const remedies: Installation['remedies'] = {
      'missing topic': restart,
      ...this.#installation?.remedies,
      ...this.remedies,
    };
    for (const [name, remedy] of Object.entries(remedies)) {
      const { message } = advice[name]!;
      // An advice may be given for each of several topics.
      const match = [...text.matchAll(new RegExp(message, `${message.flags}g`))].find(
        ([found]) => !this.#followed.has(found),
      );
      if (match === undefined || advice[name]!.verdict !== verdict) continue;
      if ((advice[name]!.isUrgent ?? false) !== isUrgent) continue;
      this.world.note(`following the advice "${name}"`);
      this.#followed.set(match[0], name);
      await remedy(match);
      return true;
    }
    return false;
  }
}
