/** The sentences with which a mirror topic stops. */
import type { StopCause } from './position.ts';

const advice = 'Delete the mirror topic to copy it anew, or keep its records with "ottla mirror promote --force".';

export const recreatedReason: string = `The source topic was deleted and created again. ${advice}`;

export function stopReason(cause: StopCause | 'markerMissed', partition: number, offset: number): string {
  return {
    diverged: `The source no longer has the copied records of partition ${partition} at offset ${offset}, as after an unclean election. ${advice}`,
    oldFormat: `Partition ${partition} has a message in the format before Kafka 0.11 at offset ${offset}, which Ottla cannot store. Delete those records on the source, and run "ottla mirror resume".`,
    tombstones: `Partition ${partition} may lag by more than delete.retention.ms, so the source may have removed tombstones or transaction markers after offset ${offset}. Delete the mirror topic to copy it anew, or accept that with "ottla mirror resume".`,
    markerMissed: `The source has ended the transaction at offset ${offset} of partition ${partition}, and removed its marker before it was copied. ${advice}`,
  }[cause];
}
