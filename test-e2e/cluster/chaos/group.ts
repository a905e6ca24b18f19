/**
 * A consumer group with a member in each site. It must process all records, and a member that gets a partition must not begin before the
 * offset that the group has committed.
 */
import { Admin } from '@ottla/admin';
import { expect } from 'vitest';
import { GroupMember } from '../../clients/groups/group-member.ts';
import type { MemberEvent, MemberProgram } from '../../clients/groups/member-programs.ts';
import { Processed } from '../../clients/groups/processed.ts';
import { sleep, until } from '../../support/wait.ts';
import type { Site } from './cluster.ts';

const sessionMs = 10_000;
const processedMsMax = 300_000;
const checkPauseMs = 1_000;
/** Lines of a member may arrive later than the response to a later request. */
const lateMs = 10_000;

export interface Topic {
  readonly name: string;
  readonly partitions: number;
}

interface Commits {
  readonly atMs: number;
  readonly offsets: ReadonlyMap<number, number>;
}

export class Group {
  readonly name: string;
  readonly #processed: Processed;
  readonly #members: readonly GroupMember[];
  readonly #admin: Admin;
  readonly #watching: Promise<void>;
  readonly #wrong: string[] = [];
  #commits: readonly Commits[] = [];
  /** By member and partition: the lowest first offset after an assignment. */
  readonly #floors = new Map<string, number>();
  #isOver = false;

  constructor(program: MemberProgram, topic: Topic, sites: readonly Site[]) {
    this.name = program.name;
    this.#processed = new Processed(topic.partitions, 1);
    this.#admin = new Admin({ bootstrapServers: sites[0]?.grpc ?? '' });
    this.#members = sites.map((site) => {
      const { kafka, grpc } = site;
      const command: MemberProgram['command'] = (joining) => site.command(program.command(joining));
      const atSite = { ...program, name: `${program.name} ${site.name}`, command };
      const joining = { kafka, grpc, topic: topic.name, group: program.name, sessionMs };
      return new GroupMember(atSite, joining, (member, event) => this.#happened(member, event));
    });
    this.#watching = this.#watchCommits();
  }

  /** Records that were processed more than once. */
  get repeated(): number {
    return this.#processed.repeated;
  }

  /** Waits until all records before these offsets are processed, and ends the members. */
  async finish(ends: readonly number[]): Promise<void> {
    // After a timeout, the assertion names what is missing.
    await until('all is processed', () => this.#processed.isComplete(ends), processedMsMax).catch(() => undefined);
    expect.soft(this.#processed.problems(ends), `the records of group ${this.name}`).toEqual([]);
    expect.soft(this.#wrong.slice(0, 5), `the starts of group ${this.name} before its commits`).toEqual([]);
    const codes = await Promise.all(this.#members.map((member) => member.leave()));
    // Any other code is that of a member that was ended here.
    for (const [index, { name, errors }] of this.#members.entries())
      expect.soft(codes[index], `the exit code of ${name} after: ${errors.slice(-500)}`).not.toBe(1);
    await this.close();
  }

  async close(): Promise<void> {
    if (this.#isOver) return;
    this.#isOver = true;
    await Promise.all(this.#members.map((member) => member.kill()));
    await this.#watching;
    await this.#admin.close();
  }

  #happened(member: GroupMember, event: MemberEvent): void {
    if (event.kind === 'assigned') {
      const beforeMs = performance.now() - lateMs;
      const committed = this.#commits.findLast(({ atMs }) => atMs < beforeMs)?.offsets;
      for (const partition of event.partitions)
        this.#floors.set(`${member.name} ${partition}`, committed?.get(partition) ?? 0);
      return;
    }
    const { partition, first } = event;
    const key = `${member.name} ${partition}`;
    const floor = this.#floors.get(key) ?? 0;
    if (first < floor)
      this.#wrong.push(`${member.name} began partition ${partition} at ${first}, and ${floor} was committed`);
    this.#floors.delete(key);
    // Without a coordinator, a member does not learn that its partitions belong to another one, and processes on.
    this.#processed.add(member.name, event, true);
  }

  async #watchCommits(): Promise<void> {
    while (!this.#isOver) {
      const [group] = await this.#admin.describeGroups([this.name], { lag: false }).catch(() => []);
      const offsets = new Map(group?.offsets.map(({ partition, offset }) => [partition, offset]));
      if (offsets.size > 0) this.#commits = [...this.#commits.slice(-30), { atMs: performance.now(), offsets }];
      await sleep(checkPauseMs);
    }
  }
}
