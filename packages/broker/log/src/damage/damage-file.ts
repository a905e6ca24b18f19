/**
 * Remembers damage in the file `damage.json` of the partition, so that a restart does not make a damaged log look whole. The file
 * also lists the last repairs. Most logs never have one.
 */
import { FileSystemError, messageOf, type Offset } from '@ottla/base';
import { REPAIRS_KEPT } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { LogListener } from '../partition-log.ts';
import {
  asObject,
  isInteger,
  readSideFile,
  type SideFileFormat,
  type SideFilePlace,
  writeSideFile,
} from '../recovery/side-file.ts';
import { damageFileName } from '../segments/paths.ts';
import type { FoundDamage, LogDamage, LogRepair } from './log-damage.ts';

interface DamageFile {
  readonly damage: LogDamage | undefined;
  readonly repairs: readonly LogRepair[];
}

const damageFormat: SideFileFormat<DamageFile> = { name: 'ottla-damage', version: 1, parse: parseDamageFile };

/** The damage, unless all affected records have been deleted. */
export function damageOf({ damage, startOffset }: LogCore): LogDamage | undefined {
  return damage !== undefined && startOffset < damage.endOffset ? damage : undefined;
}

/** Logs and saves damage that is new. A closed log saves nothing, because another log may have its directory by now. */
export function noteDamage(core: LogCore, found: FoundDamage): void {
  if (core.state === 'closed' || found.endOffset <= core.startOffset) return;
  const known = damageOf(core);
  const mayLackRecords = found.mayLackRecords === true || known?.mayLackRecords === true;
  const isCovered = known !== undefined && (found.file === known.file || found.endOffset <= known.endOffset);
  if (isCovered && mayLackRecords === known.mayLackRecords) return;
  const { clock, logger } = core.shared.ports;
  const { file, reason, foundMs } = known ?? { ...found, foundMs: Math.floor(clock.wallMs()) };
  core.damage = { file, reason, foundMs, mayLackRecords, endOffset: Math.max(found.endOffset, known?.endOffset ?? 0) };
  const { topicId, partition, directory } = core.place;
  logger.error('log.damage_found', { topicId, partition, path: `${directory}/${found.file}`, reason: found.reason });
  save(core);
}

/** A missing or damaged file was built again from the segments. The next checkpoint writes it. */
export function noteRebuilt(core: LogCore, path: string): void {
  if (core.state === 'closed') return;
  const { topicId, partition } = core.place;
  core.shared.ports.logger.warn('log.file_rebuilt', { topicId, partition, path });
  core.hasRebuiltFiles = true;
  noteRepair(core, fileNameOf(path));
}

/** Adds a repair to the list. An empty name stands for the whole log. */
export function noteRepair(core: LogCore, file: string): void {
  const repairedMs = Math.floor(core.shared.ports.clock.wallMs());
  core.repairs = [...core.repairs.filter((repair) => repair.file !== file), { file, repairedMs }].slice(-REPAIRS_KEPT);
  save(core);
}

export function fileNameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** A listener that records the damage which reads report, and passes all events on. */
export class DamageRecorder implements LogListener {
  readonly #core: LogCore;
  readonly #listener: LogListener;

  constructor(core: LogCore, listener: LogListener) {
    this.#core = core;
    this.#listener = listener;
  }

  onDurable(endOffset: Offset): void {
    this.#listener.onDurable(endOffset);
  }

  onWritten(endOffset: Offset): void {
    this.#listener.onWritten?.(endOffset);
  }

  onRolledBack(endOffset: Offset, error: Error): void {
    this.#listener.onRolledBack(endOffset, error);
  }

  onFailed(endOffset: Offset, error: Error): void {
    this.#listener.onFailed(endOffset, error);
  }

  onDamaged(found?: FoundDamage): void {
    noteDamage(this.#core, found ?? { file: '', reason: 'a read has failed', endOffset: this.#core.endOffset });
    this.#listener.onDamaged?.(found);
  }
}

/** Reads the file. If it is damaged itself, it is unknown what it said, so the log counts as damaged. */
export async function loadDamage(core: LogCore): Promise<void> {
  const read = await readSideFile(placeOf(core), damageFormat);
  if (read.kind === 'content') ({ damage: core.damage, repairs: core.repairs } = read.content);
  else if (read.kind === 'damaged')
    noteDamage(core, { file: damageFileName, reason: read.why, endOffset: Number.MAX_SAFE_INTEGER });
}

/** Resolves when the file is up to date, or could not be written. Maintenance then tries again. */
export async function saveDamage(core: LogCore): Promise<void> {
  if (!core.hasUnsavedDamage) return;
  await core.tasks.run(async () => {
    if (!core.hasUnsavedDamage) return;
    const { damage, repairs } = core;
    try {
      await writeSideFile(placeOf(core), damageFormat, { damage, repairs });
      core.hasUnsavedDamage = core.damage !== damage || core.repairs !== repairs;
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      const { topicId, partition } = core.place;
      core.shared.ports.logger.warn('log.damage_not_saved', { topicId, partition, reason: messageOf(error) });
    }
  });
}

function save(core: LogCore): void {
  core.hasUnsavedDamage = true;
  void saveDamage(core);
}

function placeOf({ shared, place: { directory } }: LogCore): SideFilePlace {
  return { files: shared.ports.files, crc32c: shared.ports.crc32c, directory, path: `${directory}/${damageFileName}` };
}

function parseDamageFile(value: unknown): DamageFile | undefined {
  const fields = asObject(value);
  const [damage, repairs] = [fields?.get('damage'), fields?.get('repairs')];
  if (!Array.isArray(repairs) || !repairs.every(isRepair)) return undefined;
  return damage === undefined || isDamage(damage) ? { damage, repairs } : undefined;
}

function isDamage(value: unknown): value is LogDamage {
  const fields = asObject(value);
  return (
    typeof fields?.get('file') === 'string' &&
    typeof fields.get('reason') === 'string' &&
    typeof fields.get('mayLackRecords') === 'boolean' &&
    isInteger(fields.get('endOffset'), 0) &&
    isInteger(fields.get('foundMs'), 0)
  );
}

function isRepair(value: unknown): value is LogRepair {
  const fields = asObject(value);
  return typeof fields?.get('file') === 'string' && isInteger(fields.get('repairedMs'), 0);
}
