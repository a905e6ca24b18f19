/**
 * For how long each broker has been out of service. Absences with only short returns between them are added up. Otherwise a broker
 * that crashes some seconds after each start would never be lost.
 */
import type { BrokerId } from '@ottla/base';
import type { BrokerChange } from '../delta.ts';
import { recoveryShareOfAwayTime } from '../limits.ts';
import { isActive } from '../state/broker.ts';

interface Absence {
  readonly sinceMs: number;
  /** The sum of the earlier absences that count with this one. */
  readonly earlierMs: number;
}

interface Return {
  readonly awayMs: number;
  /** If the broker serves until then, its absences are forgotten. */
  readonly recoveredMs: number;
  /** Whether it has been lost, and has crashed after an earlier return too. */
  readonly isInCrashLoop: boolean;
}

/** All times are monotonic. A broker is in at most one of `#away` and `#returned`. */
export class Absences {
  readonly #away = new Map<BrokerId, Absence>();
  readonly #returned = new Map<BrokerId, Return>();
  /** Since the last call of `brokersChanged`. */
  readonly #mayHaveServed = new Set<BrokerId>();

  /** An absence ends only when the broker is active. So one that registers again and again, and never serves, becomes lost. */
  brokersChanged(changes: readonly BrokerChange[], nowMs: number, lostAfterMs: number): void {
    for (const id of this.#mayHaveServed) {
      const isBack = changes.some((change) => change.id === id && isActive(change.after));
      if (!isBack) this.#away.set(id, { sinceMs: nowMs, earlierMs: 0 });
    }
    this.#mayHaveServed.clear();
    for (const { id, after } of changes) {
      if (isActive(after)) this.#end(id, nowMs, lostAfterMs);
      else this.#begin(id, nowMs);
    }
  }

  /**
   * A node that catches up sees many changes as one. A broker that is out of service before and after them may have served for hours
   * meanwhile, so its time begins anew. Call this before `brokersChanged`.
   */
  mayHaveServed(ids: Iterable<BrokerId>): void {
    for (const id of ids) if (this.#away.has(id)) this.#mayHaveServed.add(id);
  }

  /** For how long each broker that is out of service has been away. */
  awayMs(nowMs: number): ReadonlyMap<BrokerId, number> {
    return new Map([...this.#away].map(([id, { sinceMs, earlierMs }]) => [id, earlierMs + nowMs - sinceMs]));
  }

  /** Whether a returned broker keeps crashing. It must not get its share of the replicas back at each return. */
  hasCrashLoop(nowMs: number): boolean {
    return [...this.#returned.values()].some(({ isInCrashLoop, recoveredMs }) => isInCrashLoop && nowMs < recoveredMs);
  }

  #begin(id: BrokerId, nowMs: number): void {
    if (this.#away.has(id)) return;
    const last = this.#returned.get(id);
    this.#returned.delete(id);
    this.#away.set(id, { sinceMs: nowMs, earlierMs: last !== undefined && nowMs < last.recoveredMs ? last.awayMs : 0 });
  }

  #end(id: BrokerId, nowMs: number, lostAfterMs: number): void {
    const absence = this.#away.get(id);
    if (absence === undefined) return;
    const awayMs = absence.earlierMs + nowMs - absence.sinceMs;
    const isInCrashLoop = absence.earlierMs > 0 && awayMs >= lostAfterMs;
    this.#away.delete(id);
    this.#returned.set(id, { awayMs, recoveredMs: nowMs + lostAfterMs * recoveryShareOfAwayTime, isInCrashLoop });
  }
}
