/**
 * How the data of a standby relates to that of its primary. The metadata has no field for this state. It is encoded in the standby's
 * recovery point, as a generation of -1 and as false topic names among the incomplete topics. This file translates in both directions.
 *
 * | state         | reached by                                          | stored in the point as                   |
 * |---------------|-----------------------------------------------------|------------------------------------------|
 * | `initialSync` | the first `ottla standby pair`                      | no point                                 |
 * | `tracking`    | each point that was copied completely               | the generation of the primary            |
 * | `rejoined`    | a repeated `pair`, or a return after a switch       | `unknownGeneration`                      |
 * | `resyncing`   | the end of a rewind, or a return after a failover   | `unknownGeneration`, and `wholeMetadata` |
 * | `rewinding`   | the start of a rewind, or the return of an old copy | `pendingRewind`                          |
 *
 * For example, east fails and west is promoted. East returns as the standby, and is `resyncing`: it may still have topics and configs that
 * west never got. It is `tracking` once it has copied a whole point of west.
 */
import { pendingRewind, type Site, type StandbyPoint, unknownGeneration, wholeMetadata } from '@ottla/metadata-core';

export type SyncState =
  /** The standby has never had a complete point, so it cannot be promoted. */
  | { readonly kind: 'initialSync' }
  /** The point is from this generation of the primary. The generation changes when the primary is restored or recovered. */
  | { readonly kind: 'tracking'; readonly generation: number }
  /** The site keeps its point, but the next one may be from any generation of the primary. */
  | { readonly kind: 'rejoined' }
  /** The site has given up a history of its own. Its metadata does not fit its records until the next point is complete. */
  | { readonly kind: 'resyncing' }
  /** The records that the primary lacks are to be moved into files. Nothing is copied before that has ended. */
  | { readonly kind: 'rewinding' };

export function decodeSyncState({ point }: Site): SyncState {
  if (point === undefined) return { kind: 'initialSync' };
  if (point.incomplete.includes(pendingRewind)) return { kind: 'rewinding' };
  if (point.generation !== unknownGeneration) return { kind: 'tracking', generation: point.generation };
  return point.incomplete.includes(wholeMetadata) ? { kind: 'resyncing' } : { kind: 'rejoined' };
}

/** Encodes `rewinding`. */
export function pointDuringRewind(point: StandbyPoint): StandbyPoint {
  return { ...point, incomplete: [...point.incomplete, pendingRewind] };
}

/** Encodes `resyncing`. */
export function pointAfterRewind(point: StandbyPoint): StandbyPoint {
  return { ...point, isFinal: false, generation: unknownGeneration, incomplete: [wholeMetadata] };
}

/** Encodes the state of a former primary: `rejoined` after a planned switch, and `resyncing` after a failover. */
export function pointAfterReturn(takenAtMs: number, wasPlanned: boolean): StandbyPoint {
  return { takenAtMs, isFinal: false, generation: unknownGeneration, incomplete: wasPlanned ? [] : [wholeMetadata] };
}
