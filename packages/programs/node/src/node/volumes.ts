/** Watches the free space on each volume of a node, and keeps its reserve file. */
import { alignedTimers, messageOf, type Platform, type Timer } from '@ottla/base';
import { defaultReserveBytes } from '@ottla/broker';
import type { LogVolume } from '@ottla/log';
import { reserveFileBytesMax, reserveFileShare, volumeCheckMs } from '../limits.ts';
import { drawOnReserve, essentialDirectories, reserveBytesIn, resizeReserve } from './reserve-file.ts';

export interface VolumesOptions {
  readonly dataDirectory: string;
  /** Absolute; undefined if the journal is in `logs/`. */
  readonly journalDirectory: string | undefined;
  /** `log.min.free.bytes`. */
  readonly minFreeBytes: number;
}

export interface VolumeSpace {
  readonly directory: string;
  readonly freeBytes: number;
  readonly volumeBytes: number;
  readonly isShort: boolean;
}

type VolumePorts = Pick<Platform, 'files' | 'clock' | 'timers' | 'logger'>;

/** As a `LogVolume`, it stands for the volume of `logs/`. */
export class Volumes implements LogVolume {
  readonly #ports: VolumePorts;
  readonly #options: VolumesOptions;
  /** The first directory of the node on each volume. */
  #directories: readonly string[] = [];
  /** The one of them that shares its volume with `logs/`. */
  #logsVolumeDirectory: string;
  readonly #spaces = new Map<string, VolumeSpace>();
  #timer: Timer | undefined;
  #checking: Promise<void> | undefined;
  #isClosed = false;

  constructor(ports: VolumePorts, options: VolumesOptions) {
    this.#ports = ports;
    this.#options = options;
    this.#logsVolumeDirectory = options.dataDirectory;
  }

  get isShort(): boolean {
    return this.#spaces.get(this.#logsVolumeDirectory)?.isShort === true;
  }

  get freeBytes(): number {
    return this.#spaces.get(this.#logsVolumeDirectory)?.freeBytes ?? 0;
  }

  get hasOwnVolumeForLogs(): boolean {
    return this.#logsVolumeDirectory !== this.#options.dataDirectory;
  }

  /** The volumes without `logs/`, at their last check. */
  get others(): readonly VolumeSpace[] {
    return [...this.#spaces.values()].filter(({ directory }) => directory !== this.#logsVolumeDirectory);
  }

  makeRoom(): Promise<void> {
    return drawOnReserve(this.#ports.files, this.#logsVolumeDirectory);
  }

  /** The directories must exist. The reserve is written after the first interval, so that a start does not wait for it. */
  async start(): Promise<void> {
    const { dataDirectory, journalDirectory } = this.#options;
    const byDevice = new Map<string, string>();
    for (const directory of [...essentialDirectories(dataDirectory), journalDirectory ?? dataDirectory]) {
      const device = (await this.#ports.files.stat(directory))?.device;
      if (device === undefined || byDevice.has(device)) continue;
      byDevice.set(device, directory);
      if (directory === `${dataDirectory}/logs`) this.#logsVolumeDirectory = directory;
    }
    this.#directories = [...byDevice.values()];
    await this.#check({ keepsReserves: false });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#checking;
  }

  async #check({ keepsReserves }: { readonly keepsReserves: boolean }): Promise<void> {
    const { logger, timers, clock } = this.#ports;
    for (const directory of this.#directories) {
      try {
        const space = await this.#measure(directory);
        this.#spaces.set(directory, space);
        // The files of the journal have their full size from the beginning.
        if (keepsReserves && directory !== this.#options.journalDirectory) await this.#keepReserve(space);
      } catch (error) {
        logger.debug('disk.space.unknown', { directory, reason: messageOf(error) });
      }
    }
    if (this.#isClosed) return;
    this.#timer = alignedTimers(timers, clock).after(volumeCheckMs, () => {
      this.#checking = this.#check({ keepsReserves: true });
    });
  }

  /** A volume counts as short below twice the minimum of free bytes, where `ottla doctor` also begins to warn. */
  async #measure(directory: string): Promise<VolumeSpace> {
    const { files } = this.#ports;
    // The broker asks for `logs/` at the same moment, so both share one call to the system.
    const path = directory === this.#logsVolumeDirectory ? `${this.#options.dataDirectory}/logs` : directory;
    const [freeBytes, volumeBytes] = await Promise.all([files.freeBytes(path), files.volumeBytes(path)]);
    const configured = directory === this.#logsVolumeDirectory ? this.#options.minFreeBytes : 0;
    const isShort = freeBytes < 2 * Math.max(configured, defaultReserveBytes(volumeBytes));
    return { directory, freeBytes, volumeBytes, isShort };
  }

  /**
   * Creates the reserve file if there is room. On a full volume it frees half for the metadata, and keeps half for deletions and starts.
   */
  async #keepReserve({ directory, freeBytes, volumeBytes }: VolumeSpace): Promise<void> {
    const { files, logger } = this.#ports;
    const wantedBytes = Math.min(reserveFileBytesMax, Math.floor(volumeBytes * reserveFileShare));
    const bytes = await reserveBytesIn(files, directory);
    if (bytes < wantedBytes && freeBytes >= 4 * wantedBytes) await resizeReserve(files, directory, wantedBytes);
    else if (bytes > wantedBytes / 2 && freeBytes < wantedBytes / 8) {
      await drawOnReserve(files, directory);
      logger.warn('disk.reserve.used', { directory, hint: 'the volume is full; see "ottla doctor"' });
    }
  }
}
