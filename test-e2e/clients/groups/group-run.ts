/**
 * One group while records are written: a member joins, one leaves, one is killed and one is frozen for longer than its session. After
 * each step all members must become stable.
 */
import type { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import type { ExpectStatic } from 'vitest';
import type { Deployment } from '../../support/cluster/deployment.ts';
import { withMargin } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';
import { GroupMember } from './group-member.ts';
import type { MemberProgram } from './member-programs.ts';
import { Processed } from './processed.ts';

interface GroupPlan {
  readonly name: string;
  readonly partitions: number;
  /** The last one joins later, and the first one leaves. One of the others is killed and replaced, another one is frozen. */
  readonly members: readonly MemberProgram[];
}

interface GroupAddresses {
  readonly kafka: string;
  readonly grpc: string;
}

/** The session timeout of all members: the shortest that Kafka allows. */
export const sessionMs = 6_000;
const frozenMs = 8_000;
/** The time for the processes of a group to start, on a machine that nobody else uses. */
const startMs = 15_000;
/** The time for a group to become stable after a change. It is shorter than the session timeout, so a member must leave properly. */
const stableMs = 5_000;
/** A group that needs longer than this is wrong on any machine. */
const endlessMs = 180_000;
const writePauseMs = 100;
const checkPauseMs = 500;

export class GroupRun {
  readonly #plan: GroupPlan;
  readonly #addresses: GroupAddresses;
  readonly #startMs: number;
  readonly #stableMs: number;
  readonly #admin: Admin;
  readonly #processed: Processed;
  readonly #members = new Set<GroupMember>();
  readonly #written: number[];
  /** Changes that were correct but took too long. */
  readonly #late: string[] = [];
  #isWriting = true;

  /** `slowness`: how much longer everything takes on this machine. */
  constructor(plan: GroupPlan, node: Deployment, slowness: number) {
    this.#plan = plan;
    this.#addresses = { kafka: node.kafkaBootstrap(), grpc: node.bootstrap() };
    this.#startMs = startMs * slowness;
    this.#stableMs = stableMs * slowness;
    this.#admin = node.admin;
    this.#processed = new Processed(plan.partitions, slowness);
    this.#written = Array.from({ length: plan.partitions }, () => 0);
  }

  /** `expect` is that of the case, because groups run side by side. */
  async run(expect: ExpectStatic): Promise<void> {
    const { name, partitions, members } = this.#plan;
    await this.#admin.createTopics([{ name, partitions }]);
    const writing = this.#write();
    const watching = this.#watch();
    try {
      await this.#change(members).finally(() => {
        this.#isWriting = false;
        return Promise.all([writing, watching]);
      });
      await this.#commitsAll();
    } finally {
      const codes = await Promise.all([...this.#members].map((member) => this.#end(member)));
      const records = this.#written.reduce((sum, count) => sum + count, 0);
      console.log(`  ${name}: ${records} records, ${this.#processed.repeated} processed again`);
      expect.soft(codes, 'each member ends when it is asked to').not.toContain(128);
    }
    expect.soft(this.#processed.problems(this.#written)).toEqual([]);
    expect.soft(this.#late).toEqual([]);
  }

  async #change(programs: readonly MemberProgram[]): Promise<void> {
    const [first, killed, frozen] = programs.slice(0, -1).map((program) => this.#start(program));
    await this.#becomesStable('the start', this.#stableMs + this.#startMs);
    for (const program of programs.slice(-1)) this.#start(program);
    await this.#becomesStable('a member joined', this.#stableMs + this.#startMs);

    if (first !== undefined) await this.#leave(first);
    // A member that leaves does not have to time out.
    await this.#becomesStable('a member left', this.#stableMs);
    // The Java client ends if it is frozen while it looks up its positions, because the coordinator refuses that afterwards, as Kafka does.
    await this.#commits([...this.#written]);

    const resting = frozen ?? [...this.#members].find((member) => member !== killed);
    resting?.freeze();
    if (killed !== undefined) {
      this.#members.delete(killed);
      await killed.kill();
    }
    for (const program of programs.slice(1, 2)) this.#start(program);
    await sleep(frozenMs);
    resting?.resume();
    await this.#becomesStable('a member was killed and another one frozen', this.#stableMs + this.#startMs);
  }

  #start(program: MemberProgram): GroupMember {
    const { name } = this.#plan;
    const joining = { ...this.#addresses, topic: name, group: name, sessionMs };
    const member = new GroupMember(program, joining, (who, event) => {
      if (event.kind === 'records') this.#processed.add(who.name, event, who.isStale);
    });
    this.#members.add(member);
    return member;
  }

  async #leave(member: GroupMember): Promise<void> {
    this.#members.delete(member);
    await this.#end(member);
  }

  /** All running members are in the group, and each partition belongs to one of them. */
  async #becomesStable(after: string, timeoutMs: number): Promise<void> {
    const { name, partitions } = this.#plan;
    let state = 'there is no group';
    const isStable = async (): Promise<boolean> => {
      const [group] = await this.#admin.describeGroups([name], { lag: false }).catch(() => []);
      if (group === undefined) return false;
      const owned = group.members.flatMap((member) => member.partitions.map(({ partition }) => partition));
      state = `${group.state}, ${group.members.length} members with ${owned.length} partitions`;
      const isShared = owned.length === partitions && new Set(owned).size === partitions;
      return group.state === 'Stable' && group.members.length === this.#members.size && isShared;
    };
    const tookMs = await this.#until(isStable, () => {
      const errors = [...this.#members].map((member) => member.errors.trim().split('\n').at(-1)).join(' | ');
      return `not stable after ${after}: ${state}, not ${this.#members.size} members; ${errors}`;
    });
    console.log(`  ${name}: stable ${(tookMs / 1000).toFixed(1)} s after ${after}`);
    if (tookMs > withMargin(timeoutMs))
      this.#late.push(`stable ${Math.round(tookMs)} ms after ${after}, not within ${timeoutMs} ms`);
  }

  /** Waits for something that must happen on any machine, and returns how long it took. */
  async #until(hasHappened: () => Promise<boolean>, problem: () => string): Promise<number> {
    const startedMs = performance.now();
    const ended = (): GroupMember | undefined => [...this.#members].find((one) => one.unexpectedEnd !== undefined);
    await until('', async () => ended() !== undefined || (await hasHappened()), endlessMs).catch(() => {
      throw new Error(`${problem()} (waited ${endlessMs / 1_000} s)`);
    });
    const failed = ended();
    if (failed !== undefined)
      throw new Error(`${failed.name} ended by itself with ${failed.unexpectedEnd}: ${failed.errors}`);
    return performance.now() - startedMs;
  }

  /** One record to each partition after the other, until the members change no more. */
  async #write(): Promise<void> {
    const { name: topic, partitions } = this.#plan;
    const producer = new Producer({ bootstrapServers: this.#addresses.grpc });
    while (this.#isWriting) {
      const records = Array.from({ length: partitions }, (_, partition) => ({ topic, partition, value: 'x' }));
      await producer.sendMany(records);
      for (let partition = 0; partition < partitions; partition += 1)
        this.#written[partition] = (this.#written[partition] ?? 0) + 1;
      await sleep(writePauseMs);
    }
    await producer.close();
  }

  async #watch(): Promise<void> {
    while (this.#isWriting) {
      this.#processed.committed(await this.#committed());
      await sleep(checkPauseMs);
    }
  }

  async #committed(): Promise<ReadonlyMap<number, number>> {
    const [group] = await this.#admin.describeGroups([this.#plan.name], { lag: false }).catch(() => []);
    return new Map(group?.offsets.map(({ partition, offset }) => [partition, offset]));
  }

  /** The group processes and commits all records. */
  async #commitsAll(): Promise<void> {
    const tookMs = await this.#commits(this.#written);
    if (tookMs > withMargin(this.#stableMs))
      this.#late.push(`the last records were committed after ${Math.round(tookMs)} ms`);
  }

  /** Waits until the group has committed at least these offsets. Returns the time. */
  #commits(offsets: readonly number[]): Promise<number> {
    const isCommitted = async (): Promise<boolean> => {
      const committed = await this.#committed();
      return offsets.every((end, partition) => (committed.get(partition) ?? 0) >= end);
    };
    return this.#until(isCommitted, () => 'the offsets of the last records were not committed');
  }

  async #end(member: GroupMember): Promise<number> {
    if (member.dropsOne) this.#processed.mayDropOne();
    return member.leave();
  }
}
