/** Fences brokers whose session has ended, and elects other leaders for their partitions where possible. */

import type { MetadataImage } from '../image.ts';
import { electionRecords } from '../partitions/elect.ts';
import type { PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { replayAll } from '../replay.ts';
import type { SessionId } from '../state/session.ts';

/** The records that fence the brokers of these sessions. A registration keeps the id of its ended session. */
export function fencingRecords(
  image: MetadataImage,
  ended: ReadonlyMap<SessionId, unknown>,
  context: PlanContext,
): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const broker of image.brokers.values()) {
    if (broker.sessionId === undefined || !ended.has(broker.sessionId) || broker.fenced) continue;
    records.push({ kind: 'brokerRegistered', broker: { ...broker, fenced: true } });
  }
  return records.length === 0 ? records : [...records, ...electionRecords(replayAll(image, records), context)];
}
