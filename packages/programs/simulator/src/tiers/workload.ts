/** The transactional clients on tiered topics, the faults of the bucket, the twins, and restores of backup points. */
import { messageOf, type PartitionIndex, type Platform, type TopicId } from '@ottla/base';
import { openLogManager } from '@ottla/log';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createMemoryRpc } from '@ottla/rpc';
import { createVirtualPlatform, type ObjectFate, VirtualObjectStore, type VirtualTime } from '@ottla/testing';
import { Backup, NodeStorage, restoredLogSettings, type TierRules } from '@ottla/tiers';
import type { Violation } from '../checkers/violation.ts';
import type { Member } from '../cluster/cluster.ts';
import { logOn, stateOn } from '../cluster/replicas.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { inexactCopies } from '../transactions/checkers/inexact-copy.ts';
import { tornTransactions } from '../transactions/checkers/torn-transaction.ts';
import { TransactionHistory } from '../transactions/history.ts';
import { copiesTopic, keysOf, ledgerTopic } from '../transactions/topics.ts';
import { TransactionWorkload } from '../transactions/workload.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import type { BucketOfProcess } from '../world/machine.ts';
import { livingStore } from './bucket.ts';
import { restoredState } from './restored-state.ts';
import { Twin } from './twin.ts';

const tieredKeys = [...keysOf(ledgerTopic), ...keysOf(copiesTopic)];
const tieredConfigs = { 'remote.storage.enable': 'true', 'local.retention.ms': '100', 'segment.ms': '400' };
const faults = ['fails', 'losesResponse', 'arrivesLate', 'hangs', 'corrupts'] as const;
/** The points that are restored in one run. */
const restoresMax = 3;

export class TiersWorkload extends TransactionWorkload {
  readonly #rules: TierRules | undefined;
  readonly #twins = new Map<PartitionKey, Twin>();
  readonly #violations = new Map<string, string>();
  readonly #restored = new Set<number>();
  #world: { readonly store: VirtualObjectStore; readonly platform: Platform } | undefined;
  #members: () => readonly Member[] = () => [];
  #hasFaults = false;

  constructor(rules: TierRules | undefined) {
    super();
    this.#rules = rules;
  }

  override swarm(drawn: ClusterSwarm): Partial<ClusterSwarm> {
    const swarm = super.swarm(drawn);
    const storage = {
      'remote.segment.bytes': '1024',
      'remote.upload.interval.ms': '700',
      'remote.sweep.interval.ms': '4000',
    };
    const backup = { 'backup.enable': 'true', 'backup.interval.ms': '4000', 'backup.retention.ms': '4000' };
    this.#hasFaults = drawn.faults.length > 0;
    return {
      ...swarm,
      safetyMs: drawn.safetyMs + 1000,
      replicaAdministrators: 1,
      settings: { ...swarm.settings, ...storage, ...backup },
    };
  }

  bucket(time: VirtualTime): BucketOfProcess {
    const store = new VirtualObjectStore(time.timers);
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
    this.#world = { store, platform: createVirtualPlatform(1, { rpc: createMemoryRpc, time, ...tools }) };
    const limits = { cacheBytes: 8192, requestTimeoutMs: 800, rules: this.#rules };
    return (platform, life) => (parts) =>
      new NodeStorage({ store: livingStore(store, life), platform, ...limits }, parts);
  }

  override start(clients: Clients, context: Context, members: () => readonly Member[] = () => []): void {
    super.start(clients, context);
    this.#members = members;
    this.#watch(context).catch((error: unknown) => this.#violate('run', messageOf(error)));
  }

  override healed(context: Context): void {
    super.healed(context);
    this.#hasFaults = false;
  }

  override async readAll(context: Context): Promise<void> {
    await super.readAll(context);
    for (const [key, twin] of this.#twins)
      for (const member of this.#members()) {
        const log =
          stateOn(member, key)?.replicas.some((id) => id === member.id) === true ? logOn(member, key) : undefined;
        if (log?.endOffset !== twin.log.endOffset) continue;
        context.history.tally.add(log.startOffset > 0 ? 'replica with tiers' : 'whole replica');
        const [own, expected] = [twin.historyOf(log), twin.historyOf(twin.log)];
        if (own !== expected)
          this.#violate('replica-history', `${key} on ${member.host} has ${own}, and its twin has ${expected}`);
      }
    if (context.history.finalReads === 1) await this.#restoreNewest(context);
  }

  override check(): readonly Violation[] {
    return [...super.check(), ...[...this.#violations].map(([invariant, message]) => ({ invariant, message }))];
  }

  async #watch(context: Context): Promise<void> {
    if (this.#world === undefined) return;
    const { store, platform } = this.#world;
    const chance = context.randomness.stream('bucket');
    const pause = (ms: number): Promise<void> => new Promise((resolve) => void context.timers.after(ms, resolve));
    const [share, delayMsMax] = [chance.pick([0.02, 0.1, 0.25]), chance.pick([5, 60, 250])];
    store.fate = (): ObjectFate => {
      const fault = this.#hasFaults && chance.chance(share) ? chance.pick(faults) : undefined;
      if (fault !== undefined) context.history.tally.add(`bucket ${fault}`);
      return { fault, delayMs: chance.between(1, fault === 'arrivesLate' ? 3000 : this.#hasFaults ? delayMsMax : 5) };
    };
    const logs = await openLogManager({ ports: platform, directory: '/twins', settingsOf: () => restoredLogSettings });
    for (const key of tieredKeys) {
      const topicId = (topicOf(key) === ledgerTopic ? '1' : '2').repeat(32) as TopicId;
      this.#twins.set(
        key,
        new Twin(await logs.create(topicId, indexOf(key) as PartitionIndex, restoredLogSettings), topicOf(key)),
      );
    }
    const changes = Object.entries(tieredConfigs).map(([name, value]) => ({ name, value, operation: 'set' as const }));
    const resources = [ledgerTopic, copiesTopic].map((name) => ({ type: 2, name, changes }));
    for (let turn = 0; context.history.finalReads < 2; turn += 1) {
      await pause(60);
      for (const [key, twin] of this.#twins)
        for (const log of this.#members().map((member) => logOn(member, key)))
          if (log !== undefined) void twin.follow(log, context.clock.wallMs());
      if (context.phase() === 'over') continue;
      const node = chance.pick(this.#members()).machine.node;
      const isSet = [...(node?.metadata.image().archives.values() ?? [])].some(({ isTiered }) => isTiered);
      if (turn % 10 === 0 && !isSet)
        void node?.metadata.submit({ kind: 'incrementalAlterConfigs', resources, validateOnly: false });
      if (turn % 60 === 59 && this.#restored.size < restoresMax - 1) void this.#restoreNewest(context);
      void this.#compare(chance.pick(tieredKeys), context);
    }
  }

  async #compare(key: PartitionKey, context: Context): Promise<void> {
    const leader = this.#members().find((member) => stateOn(member, key)?.leader === member.id);
    const services = leader?.machine.node?.broker.services;
    const chance = context.randomness.stream(`twin-${context.history.moment()}`);
    const [own, expected] = (services && (await this.#twins.get(key)?.ask(services, chance))) ?? [];
    if (own !== undefined) context.history.tally.add('twin answer');
    if (own !== expected) this.#violate('twin', `${key} answers ${own}, and its twin ${expected}`);
  }

  /** From a copy of the bucket, as if everything else were destroyed now. */
  async #restoreNewest(context: Context): Promise<void> {
    if (this.#world === undefined) return;
    const { store, platform } = this.#world;
    const copy = new VirtualObjectStore(context.timers);
    for (const [key, bytes] of store.objects) copy.objects.set(key, bytes);
    const backup = new Backup(copy, platform, 60_000);
    const point = (await backup.points()).at(-1);
    if (point === undefined || this.#restored.has(point.id)) return;
    this.#restored.add(point.id);
    try {
      const history = new TransactionHistory();
      history.finalStates.push(await restoredState(backup, point.id, platform));
      history.transactions.push(...this.history.transactions);
      context.history.tally.add('restored point');
      const [message] = [...tornTransactions(history), ...inexactCopies(history)];
      if (message !== undefined) throw new Error(message);
    } catch (error) {
      this.#violate('backup-point', `point ${point.id}: ${messageOf(error)}`);
    }
  }

  #violate(invariant: string, message: string): void {
    if (!this.#violations.has(invariant)) this.#violations.set(invariant, message);
  }
}
