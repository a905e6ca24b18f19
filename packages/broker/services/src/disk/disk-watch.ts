/** Probes the disk of this node, compares a hung one with the disks of the other brokers, and reports what `stepDiskHealth` decides. */
import { type BrokerId, declareValue, type Platform, type Repeater, repeat } from '@ottla/base';
import { hasCapability, isActive, type MetadataAccess, witnessesFor } from '@ottla/metadata-core';
import { peerDisksService } from '@ottla/rpc';
import { diskHangTimeoutMsMin, diskProbeMsMax, diskProbesPerTimeoutMin, hungDiskShownMs } from '../limits.ts';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import { calmMsWanted, type DiskHealth, type DiskInput, openDiskHealth, stepDiskHealth } from './disk-health.ts';

/** Writes and syncs a few bytes on each volume. It announces each call to a disk, when the one before has returned. */
type DiskProbe = (calling: (directory: string) => void) => Promise<void>;

export interface DiskWatchOptions {
  readonly nodeId: BrokerId;
  readonly metadata: Pick<MetadataAccess, 'image'>;
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'metrics'>;
  readonly peers: PeerCalls;
  readonly server: PeerCallServer;
  /** `disk.hang.timeout.ms`; 0: no probes. */
  readonly timeoutMs: number;
  /** Undefined if the logs are in memory. */
  readonly probeDisk?: DiskProbe | undefined;
  /** The broker must give up its partitions and its clients, until `rejoin`. */
  readonly withdraw: (directory: string) => void;
  readonly rejoin: () => void;
}

export interface HungDisk {
  readonly nodeId: number;
  readonly problem: string;
}

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #health: DiskHealth;
  /** The last report of each other broker whose disk has hung. */
  readonly #reports = new Map<number, HungDisk & { readonly atMs: number }>();
  /** Undefined while the watch does not run. */
  #ticker: Repeater | undefined;
  #probing: Promise<void> | undefined;
  /** The latest call of the probe. */
  #call = { directory: '', atMs: 0 };
  /** The directory of the latest call that has waited for the timeout. */
  #hungDirectory = '';
  /** Whether `problem` was read since the last probe began, as for `/readyz` or the metrics. */
  #isMonitored = false;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#health = openDiskHealth(Math.max(options.timeoutMs, diskHangTimeoutMsMin));
    const { clock, metrics } = options.platform;
    options.server.handle(peerDisksService.compareDisks, ({ nodeId, problem }) => {
      if (problem === '') this.#reports.delete(nodeId);
      else this.#reports.set(nodeId, { nodeId, problem, atMs: clock.monotonicMs() });
      return Promise.resolve({ waitMs: Math.round(this.#health.peak.waitMs) });
    });
    declareValue(
      metrics,
      'ottla_disk_hung',
      '1 once a disk probe has been waiting for disk.hang.timeout.ms. It returns to 0 when the disk works again.',
      () => Number(this.problem !== undefined),
    );
  }

  /** Why the disk keeps this node from being ready; undefined if it works. */
  get problem(): string | undefined {
    this.#isMonitored = true;
    const { phase, waitMs, timeoutMs } = this.#health;
    if (phase === 'working') return undefined;
    const disk = `the disk of ${this.#hungDirectory}`;
    return waitMs >= timeoutMs
      ? `${disk} has not answered for ${Math.round(waitMs / 1000)} s`
      : `${disk} has hung, and must work for ${calmMsWanted(this.#health) / 1000} s before the node is ready`;
  }

  /** The disk of this node if it hangs, and those that other brokers have reported. A withdrawn broker serves no client, so `ottla doctor` cannot ask it. */
  get hungDisks(): readonly HungDisk[] {
    const { nodeId, platform } = this.#options;
    const nowMs = platform.clock.monotonicMs();
    const reported = [...this.#reports.values()].filter(({ atMs }) => nowMs - atMs < hungDiskShownMs);
    return this.problem === undefined ? reported : [{ nodeId, problem: this.problem }, ...reported];
  }

  start(): void {
    const { timeoutMs, probeDisk, platform } = this.#options;
    if (timeoutMs === 0 || probeDisk === undefined) return;
    const elapsedMs = Math.min(diskProbeMsMax, this.#health.timeoutMs / diskProbesPerTimeoutMin);
    this.#ticker = repeat(platform.timers, elapsedMs, () => {
      // Count only the nominal interval if the timer is late, so that a pause of the process does not count as a wait for the disk.
      const waitedMs =
        this.#probing === undefined
          ? 0
          : Math.min(elapsedMs, Math.ceil(platform.clock.monotonicMs() - this.#call.atMs));
      this.#step({ kind: 'ticked', elapsedMs, waitedMs });
      if (this.#needsProbe) this.#probing ??= this.#probe(probeDisk);
      if (this.#health.phase !== 'working') void this.#compare();
    });
  }

  /** Resolves when the probe has closed its file. */
  async close(): Promise<void> {
    this.#ticker?.stop();
    this.#ticker = undefined;
    await this.#probing;
  }

  /** Nobody can take over from the only broker, so its disk is probed only for those who monitor it. */
  get #needsProbe(): boolean {
    const { nodeId, metadata } = this.#options;
    const { brokers } = metadata.image();
    const isOnlyBroker = brokers.size === 1 && brokers.has(nodeId);
    return !isOnlyBroker || this.#isMonitored || this.#health.phase !== 'working';
  }

  async #probe(probeDisk: DiskProbe): Promise<void> {
    this.#isMonitored = false;
    const { clock, logger } = this.#options.platform;
    const calling = (directory: string): void => {
      this.#step({ kind: 'responded' });
      this.#call = { directory, atMs: clock.monotonicMs() };
    };
    await probeDisk(calling).catch((error: unknown) => logger.debug('disk.probe_failed', { error }));
    this.#probing = undefined;
    this.#step({ kind: 'responded' });
  }

  async #compare(): Promise<void> {
    const { nodeId, metadata, peers } = this.#options;
    const image = metadata.image();
    if (!hasCapability(image, 'diskComparisons') || !image.brokers.has(nodeId)) return;
    const others = [...image.brokers.values()].filter((broker) => broker.id !== nodeId && isActive(broker));
    const report = { nodeId, problem: this.problem ?? '' };
    const responses = await Promise.all(others.map(({ id }) => peers.call(id, peerDisksService.compareDisks, report)));
    const waitsMs = new Map(others.map(({ id }, index) => [id, responses[index]?.waitMs]));
    this.#step({ kind: 'compared', waitsMs: witnessesFor(image, nodeId).map((id) => waitsMs.get(id)) });
  }

  /** Updates the health of the disk. If its phase changes, this logs the change, and withdraws the broker or lets it rejoin. */
  #step(input: DiskInput): void {
    if (this.#ticker === undefined) return;
    const before = this.#health.phase;
    stepDiskHealth(this.#health, input);
    const { phase, waitMs, timeoutMs } = this.#health;
    if (waitMs >= timeoutMs) this.#hungDirectory = this.#call.directory;
    if (phase === before) return;
    const { platform, withdraw, rejoin } = this.#options;
    const directory = this.#hungDirectory;
    if (phase === 'hung') {
      const hint = 'check the volume and the log of the kernel; the node is ready again when the disk works';
      platform.logger.error('disk.hung', { directory, waitMs, hint });
    } else if (phase === 'withdrawn') {
      const reason =
        'its disk hangs, and most other brokers have a better one; they take over its partitions and clients';
      platform.logger.warn('broker.withdrawn', { directory, reason });
      withdraw(directory);
    } else {
      platform.logger.info('disk.recovered', { directory });
      if (before === 'withdrawn') rejoin();
      // The other brokers drop their reports.
      void this.#compare();
    }
  }
}
