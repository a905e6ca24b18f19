/** The formats of the records about the bucket. The rules are in record-kinds.ts. */
import type { TopicId } from '@ottla/base';
import { FieldWriter } from './fields.ts';
import type { RecordFormats } from './record-format.ts';

export const archiveFormats: RecordFormats<'archiveSet' | 'bucketSet'> = {
  archiveSet: {
    number: 50,
    write({ topicId, partition, pointer }, fields) {
      fields.text(1, topicId).number(2, partition).flag(3, pointer.isTiered).text(4, pointer.manifest);
      fields.orNone(5, pointer.lastEpoch);
      fields.number(6, pointer.version).number(7, pointer.era).number(8, pointer.startOffset);
      fields.number(9, pointer.firstOffset).number(10, pointer.endOffset).number(11, pointer.stableOffset);
      fields.number(12, pointer.completeOffset).number(13, pointer.bytes).number(14, pointer.segments);
      fields.number(15, pointer.oldestEndOffset).number(16, pointer.oldestMs).number(17, pointer.uploadedAtMs);
    },
    read: (fields) => ({
      kind: 'archiveSet',
      topicId: fields.text(1) as TopicId,
      partition: fields.number(2),
      pointer: {
        isTiered: fields.flag(3),
        manifest: fields.text(4),
        lastEpoch: fields.orNone(5),
        version: fields.number(6),
        era: fields.number(7),
        startOffset: fields.number(8),
        firstOffset: fields.number(9),
        endOffset: fields.number(10),
        stableOffset: fields.number(11),
        completeOffset: fields.number(12),
        bytes: fields.number(13),
        segments: fields.number(14),
        oldestEndOffset: fields.number(15),
        oldestMs: fields.number(16),
        uploadedAtMs: fields.number(17),
      },
    }),
  },
  bucketSet: {
    number: 51,
    write({ bucket }, fields) {
      fields.number(1, bucket.version).text(2, bucket.owner).number(3, bucket.claim).number(4, bucket.era);
      for (const kept of bucket.points) {
        const {
          id,
          takenAtMs,
          snapshot,
          isComplete,
          name,
          provedAtMs,
          readSinceMs,
          damage,
          heldUntilMs,
          precedesDeletion,
        } = kept;
        const point = new FieldWriter().number(1, id).number(2, takenAtMs).text(3, snapshot).flag(4, isComplete);
        point
          .optionalText(5, name)
          .number(6, provedAtMs ?? 0)
          .number(7, readSinceMs ?? 0)
          .optionalText(8, damage)
          .number(9, heldUntilMs ?? 0)
          .flag(10, precedesDeletion === true);
        fields.nested(5, point);
      }
      const { restored } = bucket;
      if (restored !== undefined)
        fields.nested(
          20,
          new FieldWriter().number(1, restored.era).number(2, restored.pointId).number(3, restored.firstEra),
        );
    },
    read: (fields) => ({
      kind: 'bucketSet',
      bucket: {
        version: fields.number(1),
        owner: fields.text(2),
        claim: fields.number(3),
        era: fields.number(4),
        restored: fields
          .nested(20)
          .map((one) => ({ era: one.number(1), pointId: one.number(2), firstEra: one.number(3) }))[0],
        points: fields.nested(5).map((point) => ({
          id: point.number(1),
          takenAtMs: point.number(2),
          snapshot: point.text(3),
          isComplete: point.flag(4),
          name: point.optionalText(5),
          provedAtMs: point.number(6) || undefined,
          readSinceMs: point.number(7) || undefined,
          damage: point.optionalText(8),
          heldUntilMs: point.number(9) || undefined,
          precedesDeletion: point.flag(10) || undefined,
        })),
      },
    }),
  },
};
