import { noTopicId, type TopicId } from '@ottla/base';
import type { JoinGroupRequest, JoinGroupResponseInput, SyncGroupResponseInput } from '@ottla/kafka-protocol';
import {
  type CoordinatorRecord,
  GroupCoordinator,
  type GroupInput,
  type GroupMemory,
  type GroupReplies,
  type GroupReply,
  type GroupSettings,
  groupSettingsDefault,
  type OffsetToCommit,
  type RequestId,
  type ViewedTopic,
} from '../src/index.ts';

type Asking = Extract<GroupInput, { to: RequestId }>;
type Wanted<Kind extends Asking['kind']> = Omit<Extract<Asking, { kind: Kind }>, 'to' | 'kind'>;

/** Drives a coordinator with its own clock. Appended records are committed immediately, or by `commit`. */
export class Rig {
  pausesExpiry = false;
  nowMs = 1_000_000;
  readonly log: CoordinatorRecord[] = [];
  readonly warnings: object[] = [];
  readonly replies = new Map<RequestId, GroupReply>();
  /** Replies whose records are not committed. */
  held: { readonly to: RequestId; readonly reply: GroupReply }[] = [];
  holdsCommits = false;
  /** Requests up to this one were lost, because another coordinator took over before the reply. */
  lastLost = 0;
  /** The topics of the cluster. */
  readonly topics = new Map<string, ViewedTopic>();
  coordinator: GroupCoordinator;
  readonly #settings: GroupSettings;
  readonly #memory: GroupMemory;
  readonly #timers = new Map<string, number>();
  #committedRecords = 0;
  #requests = 0;
  #ids = 0;

  constructor(settings: Partial<GroupSettings> = {}, memory: GroupMemory = { bytesMax: Infinity, usedBytes: 0 }) {
    this.#memory = memory;
    this.#settings = { ...groupSettingsDefault, ...settings };
    this.coordinator = this.#create();
    this.#run(this.coordinator.started(this.#now()));
  }

  #create(): GroupCoordinator {
    const newId = (): string => {
      this.#ids += 1;
      return String(this.#ids);
    };
    const topics = {
      find: (name: string) => this.topics.get(name),
      nameOf: (id: string) => [...this.topics].find(([, topic]) => topic.id === id)?.[0],
      names: () => this.topics.keys(),
    };
    return new GroupCoordinator(this.#settings, newId, topics, this.#memory);
  }

  /** Another coordinator takes over with the committed records of the log. Waiting requests are lost. */
  reload(): void {
    this.#timers.clear();
    this.lastLost = this.#requests;
    this.log.length = this.#committedRecords;
    this.held = [];
    this.coordinator.closed();
    this.coordinator = this.#create();
    for (const record of this.log) this.coordinator.replay(record);
    this.#run(this.coordinator.started(this.#now()));
  }

  send<Kind extends Asking['kind']>(kind: Kind, input: Wanted<Kind>): RequestId {
    this.#requests += 1;
    const to = this.#requests as RequestId;
    this.notify({ ...input, kind, to } as unknown as GroupInput);
    return to;
  }

  notify(input: GroupInput): void {
    this.#run(this.coordinator.handle(input, this.#now()));
  }

  /** Sends a request that gets its response immediately. */
  ask<Kind extends Asking['kind']>(kind: Kind, input: Wanted<Kind>): GroupReplies[Kind] {
    const to = this.send(kind, input);
    if (!this.replies.has(to)) throw new Error(`${kind} has no reply yet`);
    return this.replies.get(to) as GroupReplies[Kind];
  }

  /** The high watermark passes all records. */
  commit(): void {
    for (const { to, reply } of this.held) this.replies.set(to, reply);
    this.held = [];
    this.#committedRecords = this.log.length;
  }

  /** Advances the time, with all timers in order. */
  wait(ms: number): void {
    const endMs = this.nowMs + ms;
    for (;;) {
      const due = [...this.#timers].filter(([, atMs]) => atMs <= endMs).sort((one, other) => one[1] - other[1])[0];
      if (due === undefined) break;
      this.#timers.delete(due[0]);
      this.nowMs = Math.max(this.nowMs, due[1]);
      this.#run(this.coordinator.expired(due[0], this.#now()));
    }
    this.nowMs = endMs;
  }

  /** The process was suspended: no timer has fired in time. */
  suspend(ms: number): void {
    this.nowMs += ms;
    this.wait(0);
  }

  #now() {
    return { monotonicMs: this.nowMs, wallMs: this.nowMs, pausesExpiry: this.pausesExpiry };
  }

  #run(effects: ReturnType<GroupCoordinator['handle']>): void {
    for (const effect of effects) {
      if (effect.kind === 'append') this.log.push(...effect.records);
      else if (effect.kind === 'timer') this.#timers.set(effect.key, effect.atMs);
      else if (effect.kind === 'warn') this.warnings.push(effect.fields);
      else if (effect.kind === 'send') throw new Error('a group coordinator sends no messages');
      else if (effect.when === 'committed' && this.holdsCommits) this.held.push(effect);
      else this.replies.set(effect.to, effect.reply);
    }
    if (!this.holdsCommits) this.#committedRecords = this.log.length;
  }
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (value: Uint8Array): string => new TextDecoder().decode(value);

/** A subscription of the consumer protocol, version 0. */
export function subscription(...topics: string[]): Uint8Array {
  const parts = topics.flatMap((topic) => [0, topic.length, ...bytes(topic)]);
  return Uint8Array.from([0, 0, 0, 0, 0, topics.length, ...parts, 255, 255, 255, 255]);
}

/** A JoinGroup request of the newest version. */
export function joining(more: Partial<JoinGroupRequest> = {}): Wanted<'join'> {
  const request: JoinGroupRequest = {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 30_000,
    memberId: '',
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: subscription('t') }],
    reason: null,
    ...more,
  };
  return { request, clientId: 'client', clientHost: '/127.0.0.1', asksForMemberId: true, maySkipAssignment: true };
}

/** Gets a member id, and joins with it. */
export function joinWithId(rig: Rig, more: Partial<JoinGroupRequest> = {}): { id: string; to: RequestId } {
  const { memberId } = rig.ask('join', joining(more));
  return { id: memberId, to: rig.send('join', joining({ ...more, memberId })) };
}

/** The reply to an earlier request. */
export function joinReply(rig: Rig, to: RequestId): JoinGroupResponseInput | undefined {
  return rig.replies.get(to) as JoinGroupResponseInput | undefined;
}

export function syncReply(rig: Rig, to: RequestId): SyncGroupResponseInput | undefined {
  return rig.replies.get(to) as SyncGroupResponseInput | undefined;
}

/** SyncGroup with assignments by member id. */
export function syncing(memberId: string, generationId: number, assignments: Record<string, string> = {}) {
  return {
    request: {
      groupId: 'g',
      generationId,
      memberId,
      groupInstanceId: null,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: Object.entries(assignments).map(([id, value]) => ({ memberId: id, assignment: bytes(value) })),
    },
  };
}

export function beating(memberId: string, generationId: number, groupInstanceId: string | null = null) {
  return { request: { groupId: 'g', generationId, memberId, groupInstanceId } };
}

export function committing(offsets: Record<string, number>, more: Partial<Wanted<'commitOffsets'>> = {}) {
  const list: OffsetToCommit[] = Object.entries(offsets).map(([name, offset]) => {
    const [topic = '', partition = '0'] = name.split('-');
    return { topic, topicId: noTopicId, partition: Number(partition), offset, leaderEpoch: -1, metadata: '' };
  });
  return { groupId: 'g', memberId: '', instanceId: null, generation: -1, retentionMs: -1, offsets: list, ...more };
}

/** The committed offset of a partition; -1 if there is none. */
export function committed(rig: Rig, topic: string, partition = 0, topicId: TopicId = noTopicId): number | undefined {
  return rig.ask('fetchOffsets', { groupId: 'g', partitions: [{ topic, topicId, partition }] })[0]?.offset;
}

/** A stable group with these members. Returns the member ids; the first one leads. */
export function stableGroup(rig: Rig, members: number): { readonly ids: string[]; readonly generation: number } {
  const ids = Array.from({ length: members }, () => rig.ask('join', joining()).memberId);
  const joins = ids.map((memberId) => rig.send('join', joining({ memberId })));
  const first = joinReply(rig, joins[0] as RequestId);
  const generation = first?.generationId ?? -1;
  const assignments = Object.fromEntries(ids.map((id) => [id, id]));
  const syncs = [...ids].reverse().map((id) => rig.send('sync', syncing(id, generation, assignments)));
  if (syncs.some((to) => syncReply(rig, to)?.errorCode !== 0)) throw new Error('the group did not become stable');
  return { ids, generation };
}

/** Creates or extends a topic. */
export function createTopic(rig: Rig, name: string, partitions: number): TopicId {
  const id = (rig.topics.get(name)?.id ?? Buffer.from(name).toString('hex').padEnd(32, '0')) as TopicId;
  rig.topics.set(name, { id, partitions });
  rig.notify({ kind: 'topicsChanged' });
  return id;
}
