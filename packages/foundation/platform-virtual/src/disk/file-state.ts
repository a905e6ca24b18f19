/**
 * One file of a virtual disk: the content that readers see, the durable content, and every write in between, for each
 * sector. After a power loss, each sector has its durable content or any later version, independently of the others.
 * The size is the durable one, a later one, or between the two.
 */
import { sectorBytes } from '../limits.ts';
import type { CrashChoice } from './crash-choice.ts';
import { GrowableBytes } from './growable-bytes.ts';
import type { InodeId } from './journal.ts';

/**
 * The content of a sector after one write. `forgotten`: a failed sync marked it as clean, so no later sync writes it.
 */
interface SectorVersion {
  readonly sequence: number;
  readonly bytes: Uint8Array;
  readonly forgotten: boolean;
}

interface SizeVersion {
  readonly sequence: number;
  readonly size: number;
  readonly forgotten: boolean;
}

/** The volatile and the durable state of one file. */
export class FileState {
  private readonly content: GrowableBytes;
  private readonly durable: GrowableBytes;
  private readonly sectors = new Map<number, SectorVersion[]>();
  private sizes: SizeVersion[] = [];

  constructor(durable: GrowableBytes = new GrowableBytes(), content: GrowableBytes = durable.clone()) {
    this.durable = durable;
    this.content = content;
  }

  get size(): number {
    return this.content.size;
  }

  read(target: Uint8Array, position: number): number {
    return this.content.read(target, position);
  }

  /** Reads without the page cache: only what is on the medium. */
  readDurable(target: Uint8Array, position: number): number {
    return this.durable.read(target, position);
  }

  write(bytes: Uint8Array, position: number, sequence: number): void {
    if (bytes.length === 0) return;
    const before = this.content.size;
    this.content.write(bytes, position);
    this.remember(position, bytes.length, sequence);
    if (this.content.size !== before) this.rememberSize(sequence);
  }

  truncate(size: number, sequence: number): void {
    const before = this.content.size;
    if (size === before) return;
    this.content.resize(size);
    if (size < before) this.remember(size, before - size, sequence);
    this.rememberSize(sequence);
  }

  /**
   * Makes everything durable that was written before `asOf`, except for data that an earlier failed sync has dropped.
   */
  sync(asOf: number): void {
    const size = this.sizes.findLast((version) => version.sequence < asOf && !version.forgotten);
    if (size !== undefined) {
      this.durable.resize(size.size);
      this.sizes = this.sizes.filter((version) => version.sequence > size.sequence);
    }
    for (const [sector, versions] of this.sectors) this.syncSector(sector, versions, asOf);
  }

  /**
   * The sync failed: the pages count as clean although they may not be on the medium, and no later sync writes them.
   */
  failSync(asOf: number): void {
    for (const [sector, versions] of this.sectors) {
      this.sectors.set(
        sector,
        versions.map((version) => (version.sequence < asOf ? { ...version, forgotten: true } : version)),
      );
    }
    this.sizes = this.sizes.map((version) => (version.sequence < asOf ? { ...version, forgotten: true } : version));
  }

  /** The sectors that a power loss may affect, with the number of versions after the durable one. */
  pendingSectors(): (readonly [sector: number, versions: number])[] {
    return [...this.sectors].map(([sector, versions]) => [sector, versions.length] as const);
  }

  /** The number of sizes after the durable one. */
  get pendingSizes(): number {
    return this.sizes.length;
  }

  /** The file after a power loss. */
  crash(inode: InodeId, choice: CrashChoice): FileState {
    const kept = this.durable.clone();
    const size = this.sizes[choice.size(inode, this.sizes.length) - 1]?.size ?? this.durable.size;
    for (const [sector, versions] of this.sectors) {
      const version = versions[choice.sector(inode, sector, versions.length) - 1];
      if (version !== undefined) kept.write(version.bytes, sector * sectorBytes);
    }
    kept.resize(size);
    return new FileState(kept);
  }

  flipBit(position: number, bit: number): void {
    for (const bytes of [this.content, this.durable]) flip(bytes, position, bit);
    const inSector = position % sectorBytes;
    for (const { bytes } of this.sectors.get(Math.floor(position / sectorBytes)) ?? []) {
      bytes[inSector] = (bytes[inSector] ?? 0) ^ (1 << bit);
    }
  }

  clone(): FileState {
    const copy = new FileState(this.durable.clone(), this.content.clone());
    for (const [sector, versions] of this.sectors) copy.sectors.set(sector, [...versions]);
    copy.sizes = [...this.sizes];
    return copy;
  }

  private remember(position: number, length: number, sequence: number): void {
    const last = Math.floor((position + length - 1) / sectorBytes);
    const first = Math.floor(position / sectorBytes);
    // One copy for all sectors, because a buffer for each keeps the garbage collector busy.
    const copy = this.content.slice(first * sectorBytes, (last + 1 - first) * sectorBytes);
    for (let sector = first; sector <= last; sector += 1) {
      const start = (sector - first) * sectorBytes;
      const version = { sequence, bytes: copy.subarray(start, start + sectorBytes), forgotten: false };
      this.sectors.getOrInsert(sector, []).push(version);
    }
  }

  private rememberSize(sequence: number): void {
    this.sizes.push({ sequence, size: this.content.size, forgotten: false });
  }

  private syncSector(sector: number, versions: readonly SectorVersion[], asOf: number): void {
    const synced = versions.findLast((version) => version.sequence < asOf && !version.forgotten);
    if (synced === undefined) return;
    const start = sector * sectorBytes;
    const length = Math.min(sectorBytes, this.durable.size - start);
    if (length > 0) this.durable.write(synced.bytes.subarray(0, length), start);
    const left = versions.filter((version) => version.sequence > synced.sequence);
    if (left.length === 0) this.sectors.delete(sector);
    else this.sectors.set(sector, left);
  }
}

function flip(bytes: GrowableBytes, position: number, bit: number): void {
  if (position >= bytes.size) return;
  const [byte = 0] = bytes.slice(position, 1);
  bytes.write(Uint8Array.of(byte ^ (1 << bit)), position);
}
