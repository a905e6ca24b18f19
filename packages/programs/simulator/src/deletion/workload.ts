/**
 * Checks that records are deleted only when they are due. It writes to topics with each kind of deletion and tiny segments, while nodes
 * have wrong clocks, hung disks and crash loops, and replicas move. Each topic has a `Ledger`, the list of its written records.
 */
import { createSeededRandomness, type SeededRandomness, VirtualObjectStore, type VirtualTime } from '@ottla/testing';
import { NodeStorage } from '@ottla/tiers';
import type { ClusterExtension } from '../cluster/extension.ts';
import type { ClusterView } from '../cluster/invariants/cluster-invariant.ts';
import { changeMembership, type MembershipOptions } from '../cluster/membership.ts';
import { logOn } from '../cluster/replicas.ts';
import { type ClusterSwarm, fewClients } from '../cluster/swarm.ts';
import type { PartitionKey } from '../history/operations.ts';
import { clusterRecoverWithinMs, recoveryCheckMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import { livingStore } from '../tiers/bucket.ts';
import { Catalog } from '../workload/catalog.ts';
import type { Clients } from '../workload/clients.ts';
import { ReplicaAdministrator } from '../workload/replica-administrator.ts';
import type { Context } from '../workload/surroundings.ts';
import type { BucketOfProcess } from '../world/machine.ts';
import { LedgerReader, LedgerWriter } from './clients.ts';
import { GoneRecords } from './gone-records.ts';
import { Ledger } from './ledger.ts';
import type { DeletionPlant } from './plants.ts';
import { crashInLoop, delayCompletions, delaySideFiles, skewClocks } from './sick-nodes.ts';

const shortMs = '2000';
/** Longer than any run, and shorter than the error of a wrong clock. */
const longMs = '900000';

export class DeletionWorkload implements ClusterExtension {
  readonly keys: readonly PartitionKey[];
  readonly #chance: SeededRandomness;
  readonly #settings: ClusterSwarm['settings'];
  readonly #ledgers: readonly Ledger[];
  #context: Context | undefined;
  #deletionCheck: GoneRecords | undefined;
  #isHealed = false;
  #hasSkewedClocks = false;
  #firstUploadMs = 0;

  constructor(seed: number, plant: DeletionPlant | undefined) {
    this.#chance = createSeededRandomness(seed).stream('deletion');
    this.#settings = plant?.settings;
    this.#ledgers = drawLedgers(this.#chance, plant?.topicConfigs);
    this.keys = this.#ledgers.map(({ key }) => key);
  }

  /** Overrides the drawn configuration: hung disks, frequent retention checks, and only one default producer and consumer. */
  swarm({ faults }: ClusterSwarm): Partial<ClusterSwarm> {
    return {
      // Leave out `wall-jump`, which would move the true time by which the checks judge a record's age.
      faults: [...faults.filter((fault) => fault !== 'wall-jump' && fault !== 'hung-disk'), 'hung-disk'],
      faultEveryMs: this.#chance.pick([1000, 2500, 5000]),
      safetyMs: this.#chance.between(7000, 11_000),
      thinkMs: 200,
      flushPolicy: 'group',
      ...fewClients,
      replicaAdministrators: 0,
      settings: {
        'default.replication.factor': '3',
        'min.insync.replicas': '2',
        'log.retention.check.interval.ms': this.#chance.pick(['500', '1500']),
        'remote.segment.bytes': '2048',
        'remote.upload.interval.ms': '1500',
        'remote.sweep.interval.ms': '6000',
        'backup.enable': String(this.#chance.chance(0.3)),
        'backup.interval.ms': '6000',
        'clock.skew.max.ms': '2000',
        'clock.jump.wait.ms': longMs,
        ...this.#settings,
      },
    };
  }

  /** Creates the shared object store. Until the faults end, it delays requests and loses some responses. */
  bucket(time: VirtualTime): BucketOfProcess {
    const store = new VirtualObjectStore(time.timers);
    const chance = this.#chance.stream('bucket');
    const delayMsMax = chance.pick([5, 100, 400]);
    store.fate = ({ key }) => {
      if (this.#isHealed || this.#context === undefined) return { delayMs: 1 };
      if (time.elapsedMs < this.#firstUploadMs && key.includes('/segments/'))
        return { delayMs: this.#firstUploadMs - time.elapsedMs };
      return { fault: chance.chance(0.03) ? 'losesResponse' : undefined, delayMs: chance.between(1, delayMsMax) };
    };
    return (platform, life) => (parts) =>
      new NodeStorage({ store: livingStore(store, life), platform, cacheBytes: 65_536, requestTimeoutMs: 6000 }, parts);
  }

  /** Starts a writer for each topic, and a client that moves the replicas of these topics. */
  start(clients: Clients, context: Context): void {
    const moved = new Catalog();
    this.#context = context;
    context.history.disturbed = true;
    context.history.leadersChange = true;
    for (const ledger of this.#ledgers) {
      context.catalog.hide(ledger.topic);
      context.catalog.hide(`dlq.${ledger.topic}`);
      moved.add(ledger.topic, 1);
      clients.add(1, ledger.topic, (name) => new LedgerWriter(name, context, ledger));
    }
    clients.add(1, 'mover', (name) => new ReplicaAdministrator(name, { ...context, catalog: moved }));
  }

  /** Injects this workload's own faults (clock skew, crash loops, delayed disk work) while the membership changes. */
  async operate(options: MembershipOptions, nowMs: () => number): Promise<void> {
    const endMs = nowMs() + options.swarm.safetyMs;
    if (this.#chance.chance(0.4)) {
      // The first uploads of the topics are committed while the work of their logs waits.
      this.#firstUploadMs = nowMs() + 5000;
      void options.pause(this.#chance.between(2000, 3500)).then(() => {
        for (const member of options.cluster.members) delaySideFiles(member, 4000, this.#ledgers.length);
      });
    }
    const drawn = [
      [skewClocks, 0.85],
      [crashInLoop, 0.3],
      [delayCompletions, 0.6],
    ] as const;
    const faults = drawn.filter(([, share]) => this.#chance.chance(share));
    this.#hasSkewedClocks = faults.some(([fault]) => fault === skewClocks);
    await Promise.all([changeMembership(options), ...faults.map(([fault]) => fault(options, () => nowMs() >= endMs))]);
  }

  step(view: ClusterView): void {
    if (this.#context === undefined) return;
    this.#deletionCheck ??= new GoneRecords(this.#ledgers, this.#context, view);
    this.#deletionCheck.step();
  }

  healed(): void {
    this.#isHealed = true;
  }

  /** Checks that expired records are deleted in the end. A node that deleted nothing would pass all other checks. */
  async settle(control: RunControl, view: ClusterView): Promise<void> {
    const aging = this.#ledgers.filter((ledger) => !ledger.isQueue && ledger.configs.get('retention.ms') === shortMs);
    const hasFiles = ({ key }: Ledger): boolean =>
      view.members.some((member) => (logOn(member, key)?.sizeBytes ?? 0) > 0);
    const findUnexpired = (): Ledger | undefined => aging.find((ledger) => ledger.present.size > 0 || hasFiles(ledger));
    const expiresWithin = (limitMs: number): Promise<boolean> =>
      control.until(limitMs, recoveryCheckMs, () => findUnexpired() === undefined);
    if (await expiresWithin(clusterRecoverWithinMs)) return;
    // If all clocks have jumped, none confirms another, and expiry waits for `clock.jump.wait.ms` (docs/reference/clocks.md).
    const haveAllJumped = view.members.every(({ machine }) => machine.node?.broker.isClockJumpUnconfirmed === true);
    if (this.#hasSkewedClocks && haveAllJumped && (await expiresWithin(Number(longMs)))) return;
    control.violate('expired-records-stay', `${findUnexpired()?.key} has records long after their retention`);
  }

  /** Reads each topic from its start, and checks that every acknowledged record that is missing was due for deletion. */
  async readAll(context: Context): Promise<void> {
    await Promise.all(
      this.#ledgers.map(async (ledger) => {
        const reader = new LedgerReader(`final-${ledger.topic}-${context.history.finalReads}`, context, ledger);
        await reader.run();
        this.#deletionCheck?.compare(ledger, reader.batches, Infinity, 'the final read');
      }),
    );
  }
}

function drawLedgers(chance: SeededRandomness, fixedConfigs: DeletionPlant['topicConfigs']): Ledger[] {
  const tiered = { 'remote.storage.enable': 'true', 'local.retention.bytes': '1' };
  const maybeTiered = (): Record<string, string> => (chance.chance(0.5) ? tiered : {});
  const topics: Record<string, Record<string, string>> = {
    endless: tiered,
    fresh: { ...maybeTiered(), 'retention.ms': longMs },
    bounded: {
      ...maybeTiered(),
      ...chance.pick<Record<string, string>>([{ 'retention.ms': shortMs }, { 'retention.bytes': '4000' }]),
    },
    jobs: { ...maybeTiered(), 'retention.ms': shortMs, 'retention.keep.unfinished': 'true' },
    table: {
      'cleanup.policy': 'compact',
      'min.cleanable.dirty.ratio': '0',
      'min.compaction.lag.ms': chance.pick(['0', '0', longMs]),
      'delete.retention.ms': chance.pick([shortMs, longMs]),
    },
  };
  return Object.entries(topics).map(
    ([topic, configs]) =>
      new Ledger(topic, {
        'retention.ms': '-1',
        // A full index ends a segment after a few batches.
        'segment.index.bytes': '64',
        'segment.ms': chance.pick(['700', '3000']),
        'message.timestamp.type': chance.pick(['CreateTime', 'LogAppendTime']),
        ...configs,
        ...fixedConfigs,
      }),
  );
}
