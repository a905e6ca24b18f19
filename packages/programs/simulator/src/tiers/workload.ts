/**
 * Runs the transactional clients on tiered topics while the bucket fails. It compares each partition with its *twin*, an untiered log
 * with the same batches, and restores backup points.
 */
import { messageOf, type Platform, type TopicId, wait } from '@ottla/base';
import { archiveOf, type MetadataCommand, type MetadataImage } from '@ottla/metadata-core';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createMemoryRpc } from '@ottla/rpc';
import {
  createVirtualPlatform,
  type ObjectFate,
  type SeededRandomness,
  VirtualObjectStore,
  type VirtualTime,
} from '@ottla/testing';
import { Backup, NodeStorage, type TierRules } from '@ottla/tiers';
import type { Violation } from '../checkers/violation.ts';
import { foundersCount, type Member } from '../cluster/cluster.ts';
import { logOn, stateOn } from '../cluster/replicas.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import type { PartitionKey } from '../history/operations.ts';
import { inexactCopies, tornTransactions } from '../transactions/checkers.ts';
import { TransactionHistory } from '../transactions/history.ts';
import { copiesTopic, ledgerTopic } from '../transactions/topics.ts';
import { TransactionWorkload } from '../transactions/workload.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import type { BucketOfProcess } from '../world/machine.ts';
import { livingStore, withLateHolds } from './bucket.ts';
import { restoredState } from './restored-state.ts';
import { agingTopic, Twins, tieredKeys } from './twins.ts';

/** The limits in bytes make sure that local files are deleted even after the wall clock has jumped back. */
const tieredConfigs = {
  'remote.storage.enable': 'true',
  'local.retention.ms': '100',
  'local.retention.bytes': '1',
  'segment.index.bytes': '64',
};
const faults = ['fails', 'losesResponse', 'arrivesLate', 'hangs', 'corrupts'] as const;
/** The points that are restored in one run. */
const restoresMax = 3;
/** The pause between two turns of `#watch`. Until the faults end, each turn compares one query. */
const turnMs = 60;

export class TiersWorkload extends TransactionWorkload {
  readonly #rules: TierRules | undefined;
  readonly #damaged = new Set<PartitionKey>();
  readonly #violations = new Map<string, string>();
  readonly #restoredPoints = new Set<number>();
  #world: { readonly store: VirtualObjectStore; readonly platform: Platform } | undefined;
  #members: () => readonly Member[] = () => [];
  #twins: Twins | undefined;
  #hasFaults = false;

  constructor(rules: TierRules | undefined) {
    super();
    this.#rules = rules;
  }

  /** Overrides the drawn configuration further: small, frequent uploads and backups, and a client that moves replicas. */
  override swarm(drawn: ClusterSwarm): Partial<ClusterSwarm> {
    const swarm = super.swarm(drawn);
    const storage = {
      'log.retention.check.interval.ms': '1000',
      // Most segments have several chunks, and most chunks one or a few batches.
      'remote.segment.bytes': drawn.batchRecordsMax === 1 ? '1024' : '4096',
      'remote.upload.interval.ms': '700',
      'remote.sweep.interval.ms': '4000',
    };
    const backup = { 'backup.enable': 'true', 'backup.interval.ms': '4000', 'backup.retention.ms': '4000' };
    this.#hasFaults = drawn.faults.length > 0;
    return {
      ...swarm,
      safetyMs: drawn.safetyMs + 1000,
      replicaAdministrators: 1,
      compacts: false,
      settings: { ...swarm.settings, ...storage, ...backup },
    };
  }

  /** Creates the shared object store, and gives each node a small cache and a short timeout for it. */
  bucket(time: VirtualTime): BucketOfProcess {
    const store = new VirtualObjectStore(time.timers);
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
    this.#world = { store, platform: createVirtualPlatform(1, { rpc: createMemoryRpc, time, ...tools }) };
    const limits = { cacheBytes: 8192, requestTimeoutMs: 800, rules: this.#rules };
    return (platform, life) => (parts) =>
      new NodeStorage(
        { store: livingStore(store, life), platform, ...limits },
        { ...parts, peers: withLateHolds(parts.peers, platform) },
      );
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

  /** Also compares all partitions with their twins. The first call restores a backup; the second checks that the bucket was read. */
  override async readAll(context: Context): Promise<void> {
    await super.readAll(context);
    await this.#twins?.compareAll();
    if (context.history.finalReads === 1) await this.#restoreNewest(context);
    else if (this.#twins?.hasReadBucket !== true) this.#violate('twin', 'no question was answered from the bucket');
  }

  override check(): readonly Violation[] {
    return [...super.check(), ...[...this.#violations].map(([invariant, message]) => ({ invariant, message }))];
  }

  /** Keeps the twins current and queries them. At intervals it turns tiering on, deletes records, restores, or damages a replica. */
  async #watch(context: Context): Promise<void> {
    if (this.#world === undefined) return;
    const chance = context.randomness.stream('bucket');
    const retentionBytes = chance.pick([4000, 16_000, 1e9]);
    const violate = (invariant: string, message: string): void => this.#violate(invariant, message);
    const twins = new Twins({ context, members: this.#members, retentionBytes, violate });
    this.#twins = twins;
    this.#world.store.fate = this.#drawRequestFaults(context, chance);
    await twins.open(this.#world.platform);
    for (let turn = 0; context.history.finalReads < 2; turn += 1) {
      await wait(context.timers, turnMs);
      twins.follow();
      if (context.phase() === 'over') continue;
      const { node } = chance.pick(this.#members()).machine;
      const isTiered = node !== undefined && isAgingTiered(node.metadata.image());
      if (turn % 10 === 0 && !isTiered) void node?.metadata.submit(tieringCommand(retentionBytes));
      if (turn % 40 === 39 && isTiered) void twins.deleteSome();
      if (turn % 60 === 59 && this.#restoredPoints.size < restoresMax - 1) void this.#restoreNewest(context);
      if (this.#hasFaults && chance.chance(0.02))
        this.#damage(chance.pick(tieredKeys), chance.pick(this.#members()), context);
      // A random read may hold the whole small cache for 5 s, so 16 in each second overload it. Liveness is promised only for a load that
      // the node can carry.
      if (this.history.healedMs === Number.POSITIVE_INFINITY) void twins.compare(chance.pick(tieredKeys));
    }
  }

  /** Single requests fail in all ways, and sometimes all of them fail for a while. */
  #drawRequestFaults({ history, clock }: Context, chance: SeededRandomness): () => ObjectFate {
    const [share, delayMsMax] = [chance.pick([0.02, 0.1, 0.25]), chance.pick([5, 60, 250])];
    const outageMs = clock.monotonicMs() + chance.between(1000, 15_000);
    return () => {
      const isOutage = Math.abs(clock.monotonicMs() - outageMs) < 1000;
      const fault = this.#hasFaults && (isOutage || chance.chance(share)) ? chance.pick(faults) : undefined;
      if (fault !== undefined) history.tally.add(`bucket ${fault}`);
      return { fault, delayMs: chance.between(1, fault === 'arrivesLate' ? 3000 : this.#hasFaults ? delayMsMax : 5) };
    };
  }

  /**
   * Marks a replica as damaged, as the scrubber would. It is then copied again. Each partition gets this once, and only with a full ISR.
   */
  #damage(key: PartitionKey, member: Member, { history, timeline }: Context): void {
    const [state, log] = [stateOn(member, key), logOn(member, key)];
    if (log === undefined || (state?.isr.length ?? 0) < foundersCount || this.#damaged.has(key)) return;
    this.#damaged.add(key);
    history.disturbed = true;
    history.leadersChange = true;
    history.tally.add('damaged replica');
    timeline.note('nemesis', `damage in ${key} on ${member.host}`);
    log.noteDamage({ file: 'a segment', reason: 'a wrong checksum', endOffset: Number.MAX_SAFE_INTEGER });
  }

  /** Restores the newest backup point from a copy of the bucket, as if everything else were destroyed now, and checks its transactions. */
  async #restoreNewest(context: Context): Promise<void> {
    if (this.#world === undefined) return;
    const { store, platform } = this.#world;
    const copy = new VirtualObjectStore(context.timers);
    for (const [key, bytes] of store.objects) copy.objects.set(key, bytes);
    const backup = new Backup(copy, platform, 60_000);
    const point = (await backup.points()).at(-1);
    if (point === undefined || this.#restoredPoints.has(point.id)) return;
    this.#restoredPoints.add(point.id);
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

function tieringCommand(retentionBytes: number): MetadataCommand {
  const resources = [ledgerTopic, copiesTopic, agingTopic].map((name) => {
    const configs = { ...tieredConfigs, 'retention.bytes': String(name === agingTopic ? retentionBytes : -1) };
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, value, operation: 'set' as const }));
    return { type: 2, name, changes };
  });
  return { kind: 'incrementalAlterConfigs', resources, validateOnly: false };
}

function isAgingTiered(image: MetadataImage): boolean {
  return archiveOf(image, image.topicIds.get(agingTopic) as TopicId, 0).isTiered;
}
