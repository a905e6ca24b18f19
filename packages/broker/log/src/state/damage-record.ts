/** The damage and the repairs of one log, and whether its files have caught up with them. */
import { REPAIRS_KEPT } from '../limits.ts';
import type { LogDamage, LogRepair } from '../outcomes/log-damage.ts';

/** The content of `damage.json`. */
export interface DamageFile {
  /** The recorded damage. Its records may have been deleted since; see `damageOf`. */
  readonly damage: LogDamage | undefined;
  readonly repairs: readonly LogRepair[];
}

const whole: DamageFile = { damage: undefined, repairs: [] };

export class DamageRecord {
  #content = whole;
  #isUnsaved = false;
  #hasRebuiltFiles = false;

  /** Each change makes a new object. */
  get content(): DamageFile {
    return this.#content;
  }

  /** Whether the damage file lacks a change. */
  get isUnsaved(): boolean {
    return this.#isUnsaved;
  }

  /** Whether a file was built again in memory since the last checkpoint began. */
  get hasRebuiltFiles(): boolean {
    return this.#hasRebuiltFiles;
  }

  restore(content: DamageFile): void {
    this.#content = content;
  }

  noteDamage(damage: LogDamage): void {
    this.#content = { ...this.#content, damage };
    this.#isUnsaved = true;
  }

  noteRepair(repair: LogRepair): void {
    const others = this.#content.repairs.filter(({ file }) => file !== repair.file);
    this.#content = { ...this.#content, repairs: [...others, repair].slice(-REPAIRS_KEPT) };
    this.#isUnsaved = true;
  }

  noteSaved(content: DamageFile): void {
    this.#isUnsaved = content !== this.#content;
  }

  /** All records are removed, and the damage file with them. */
  forgetDamage(): void {
    this.#content = { ...this.#content, damage: undefined };
  }

  noteRebuiltFile(): void {
    this.#hasRebuiltFiles = true;
  }

  checkpointBegins(): void {
    this.#hasRebuiltFiles = false;
  }
}
