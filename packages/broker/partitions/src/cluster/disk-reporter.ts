/** Tells the balancer on the metadata leader how full the volume of this broker is, and how large its logs are. */
import { type BackgroundPorts, type BrokerId, type Repeater, repeat, untilWoken } from '@ottla/base';
import {
  balancerSettings,
  type DiskReport,
  hasCapability,
  isActive,
  isGrowthDue,
  type MetadataAccess,
  type MetadataDelta,
  type NodeDefaults,
} from '@ottla/metadata-core';
import { hostShareOf } from '../host-share.ts';
import { type ReportedLogs, reportedTopics } from './reported-topics.ts';

export interface DiskReporterOptions extends BackgroundPorts {
  readonly nodeId: BrokerId;
  readonly version: string;
  readonly metadata: Pick<MetadataAccess, 'image' | 'balancer'>;
  readonly logManager: ReportedLogs;
  readonly defaults: NodeDefaults;
  readonly freeBytes: () => Promise<number>;
  readonly volumeBytes: () => Promise<number>;
  /** Default: all of the volume that is not free. */
  readonly usedBytes?: (() => Promise<number>) | undefined;
  readonly reserveBytes: () => number;
  /** Resolves when no log is being opened or removed. */
  readonly logsSettled: () => Promise<void>;
}

export class DiskReporter {
  readonly #options: DiskReporterOptions;
  readonly #reports: Repeater;
  /** 0 until the first change of the metadata. */
  #intervalMs = 0;
  #isReporting = false;

  constructor(options: DiskReporterOptions) {
    this.#options = options;
    this.#reports = repeat(options.timers, untilWoken, () => {
      this.#reportOnce();
      return this.#intervalMs;
    });
  }

  /** Applies a change of the metadata. The first one contains everything, and starts the periodic reports. */
  follow({ configs, brokers }: MetadataDelta): void {
    const { metadata, defaults, nodeId } = this.#options;
    const arrivals = brokers.filter(({ before, after }) => isActive(after) && !isActive(before));
    const hasReturned = arrivals.some(({ id }) => id === nodeId);
    // Topics get their additional replicas only when the sizes of their logs and the room on the new brokers are known.
    if (!this.#reports.isStopped && arrivals.length > 0 && isGrowthDue(metadata.image(), defaults)) this.#reportOnce();
    if (this.#reports.isStopped || (this.#intervalMs > 0 && configs.length === 0 && !hasReturned)) return;
    const { intervalMs, mode } = balancerSettings(metadata.image(), defaults);
    // The balancer must learn at once if this broker runs another version now.
    if (hasReturned && mode !== 'off') this.#reportOnce();
    if (intervalMs === this.#intervalMs) return;
    this.#intervalMs = intervalMs;
    this.#reports.reschedule(intervalMs);
  }

  close(): void {
    this.#reports.stop();
  }

  #reportOnce(): void {
    if (this.#isReporting) return;
    this.#isReporting = true;
    void this.#report().finally(() => (this.#isReporting = false));
  }

  /**
   * Sends one report. It waits until removed replicas are deleted, or their files would count as used space, and another one would move.
   */
  async #report(): Promise<void> {
    const { metadata, nodeId, version, logsSettled, reserveBytes } = this.#options;
    const image = metadata.image();
    // A single broker reports nothing: its replicas have nowhere to move, and it may have a million partitions.
    if (image.brokers.size < 2 || !hasCapability(image, 'balancer') || !isActive(image.brokers.get(nodeId))) return;
    await logsSettled();
    const logs = await reportedTopics(this.#options);
    const volume = await this.#volume().catch(() => ({ usedBytes: -1, freeBytes: -1 }));
    if (this.#reports.isStopped) return;
    // The brokers of a host watch the one reserve of their volume, and the balancer adds their reports.
    const ownBytes = Math.ceil(reserveBytes() * hostShareOf(image, nodeId));
    await metadata.balancer.report({ brokerId: nodeId, version, ...volume, reserveBytes: ownBytes, ...logs });
  }

  async #volume(): Promise<Pick<DiskReport, 'usedBytes' | 'freeBytes'>> {
    const { usedBytes, volumeBytes } = this.#options;
    const freeBytes = await this.#options.freeBytes();
    return { freeBytes, usedBytes: (await usedBytes?.()) ?? (await volumeBytes()) - freeBytes };
  }
}
