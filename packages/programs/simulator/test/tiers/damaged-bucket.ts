/** Damages objects, and restores copies of a bucket. */
import { type BrokerServices, nodeCaller } from '@ottla/broker';
import { openLogManager } from '@ottla/log';
import type { KeptPoint } from '@ottla/metadata-core';
import { createMemoryRpc, type DescribeStorageResponse } from '@ottla/rpc';
import { createVirtualPlatform, VirtualObjectStore, VirtualTime } from '@ottla/testing';
import { Backup, restoredLogSettings } from '@ottla/tiers';
import { committedRecords } from '../../src/tiers/restored-state.ts';
import { type TieredCluster, tools } from './tiered-cluster.ts';

type Objects = Map<string, Uint8Array>;
export type Harm = 'remove' | 'cut' | 'change';

/** `at` is the new length, or the position of the changed byte. Default: the middle. */
export function harm(objects: Objects, key: string | undefined, how: Harm, at?: number): void {
  const bytes = objects.get(key ?? '');
  if (key === undefined || bytes === undefined) throw new Error(`there is no object ${key}`);
  const position = at ?? bytes.length >> 1;
  if (how === 'remove') objects.delete(key);
  else objects.set(key, how === 'cut' ? bytes.slice(0, position) : bytes.with(position, (bytes[position] ?? 0) ^ 2));
}

export function storageOf(world: TieredCluster): BrokerServices['storage'] {
  return world.node.broker.services.storage;
}

export async function statusOf(world: TieredCluster): Promise<DescribeStorageResponse> {
  const result = await world.settle(storageOf(world).describe(nodeCaller));
  if (!result.ok) throw new Error(result.outcome.message);
  return result.reply;
}

export function pointOf(world: TieredCluster, id: number): KeptPoint | undefined {
  return world.image.bucket.points.find((point) => point.id === id);
}

/** Takes a point, and resolves with its id when it is proved or known to be damaged. */
export async function judgedPoint(world: TieredCluster): Promise<number> {
  await world.until(() => world.image.bucket.points.some(({ isComplete }) => isComplete));
  const result = await world.settle(storageOf(world).requestPoint(nodeCaller));
  if (!result.ok) throw new Error(result.outcome.message);
  const found = (): KeptPoint | undefined =>
    world.image.bucket.points.find(
      ({ id, provedAtMs, damage }) => id > result.reply && (provedAtMs ?? damage) !== undefined,
    );
  await world.until(() => found() !== undefined);
  return found()?.id ?? 0;
}

interface Choices {
  readonly point?: number | string | undefined;
  readonly takesOver?: boolean;
  readonly isForced?: boolean;
  readonly skipsLost?: boolean;
}

/** A copy of the objects, a day after their cluster has ended. */
export class AbandonedBucket {
  readonly #time = new VirtualTime();
  readonly #platform = createVirtualPlatform(1, { rpc: createMemoryRpc, time: this.#time, ...tools });
  readonly store = new VirtualObjectStore(this.#time.timers);
  readonly #backup: Backup;

  constructor(objects: Objects) {
    for (const [key, bytes] of objects) this.store.objects.set(key, bytes);
    const { clock } = this.#time;
    const later = { monotonicMs: () => clock.monotonicMs(), wallMs: () => clock.wallMs() + 86_400_000 };
    this.#backup = new Backup(this.store, { ...this.#platform, clock: later }, 60_000);
  }

  verify(point?: number): ReturnType<Backup['verify']> {
    return this.#time.settle(this.#backup.open(point).then((open) => this.#backup.verify(open)));
  }

  /** The committed values of each topic, and the names of the points that a new owner keeps. */
  restore(choices: Choices = {}): Promise<{ values: Record<string, string[]>; names: string[] }> {
    return this.#time.settle(this.#restore(choices));
  }

  async #restore({ point, ...choices }: Choices): ReturnType<AbandonedBucket['restore']> {
    const open = await this.#backup.open(point);
    const logs = await openLogManager({
      ports: this.#platform,
      directory: '/logs',
      settingsOf: () => restoredLogSettings,
    });
    const { bucket } = await this.#backup.restore(open, logs, { takesOver: false, freeBytes: Infinity, ...choices });
    const values: Record<string, string[]> = {};
    for (const log of logs.logs.values()) {
      const records = await committedRecords(log, tools);
      values[open.image.topics.get(log.topicId)?.name ?? ''] = records.map(({ value }) =>
        Buffer.from(value ?? []).toString(),
      );
    }
    return { values, names: bucket?.points.flatMap(({ name }) => name ?? []) ?? [] };
  }
}

/** The offsets at which the restored records of the topic `t` were written. */
export async function restoredOffsets(world: TieredCluster, choices?: Choices): Promise<number[] | undefined> {
  const { values } = await new AbandonedBucket(world.store.objects).restore(choices);
  return values['t']?.map((value) => Number.parseInt(value, 10));
}
