/** The formats of the records about the restore of a topic. The rules are in record-kinds.ts. */
import type { BrokerId, ContinuedLife, TopicId } from '@ottla/base';
import type { RestoreCounts, TopicRestore } from '../state/topic.ts';
import { type FieldReader, FieldWriter } from './fields.ts';
import type { RecordFormats } from './record-format.ts';

export const topicRestoreFormats: RecordFormats<
  'topicRestoreSet' | 'topicRestoreAdvanced' | 'topicLifeSet' | 'topicSealSet'
> = {
  topicRestoreSet: {
    number: 55,
    write({ topicId, restore: { source, coordinators, partitions, counts, replaced } }, fields) {
      writeCounts(counts, fields).text(5, topicId).numbers(6, coordinators).numbers(7, partitions);
      fields.number(8, source.pointId).number(9, source.takenAtMs).text(10, source.topicId).text(11, source.name);
      fields.number(12, source.offsets).flag(13, source.withGroups);
      for (const { topic, partition, startOffset, endOffset } of source.skipped)
        fields.nested(
          14,
          new FieldWriter().text(1, topic).number(2, partition).number(3, startOffset).number(4, endOffset),
        );
      if (replaced !== undefined)
        fields.nested(30, new FieldWriter().text(1, replaced.topicId).numbers(2, replaced.endOffsets));
    },
    read: (fields) => ({
      kind: 'topicRestoreSet',
      topicId: fields.text(5) as TopicId,
      restore: {
        counts: readCounts(fields),
        coordinators: fields.numbers(6),
        partitions: fields.numbers(7),
        ...readReplaced(fields),
        source: {
          pointId: fields.number(8),
          takenAtMs: fields.number(9),
          topicId: fields.text(10) as TopicId,
          name: fields.text(11),
          offsets: fields.number(12),
          withGroups: fields.flag(13),
          skipped: fields.nested(14).map((one) => ({
            topic: one.text(1),
            partition: one.number(2),
            startOffset: one.number(3),
            endOffset: one.number(4),
          })),
        },
      },
    }),
  },
  topicRestoreAdvanced: {
    number: 56,
    write({ topicId, list, partition, counts }, fields) {
      writeCounts(counts, fields).text(5, topicId).number(6, partition);
      fields.flag(7, list === 'coordinators');
    },
    read: (fields) => ({
      kind: 'topicRestoreAdvanced',
      counts: readCounts(fields),
      topicId: fields.text(5) as TopicId,
      partition: fields.number(6),
      list: fields.flag(7) ? 'coordinators' : 'partitions',
    }),
  },
  topicLifeSet: {
    number: 57,
    write({ topicId, life }, fields) {
      fields.text(1, topicId).text(2, life.id).text(3, life.originId);
      for (const { id, endOffsets, replacedAt } of life.continues)
        fields.nested(
          4,
          new FieldWriter()
            .text(1, id)
            .numbers(2, endOffsets)
            .numbers(3, replacedAt?.endOffsets ?? []),
        );
    },
    read: (fields) => ({
      kind: 'topicLifeSet',
      topicId: fields.text(1) as TopicId,
      life: {
        id: fields.text(2),
        originId: fields.text(3),
        continues: fields.nested(4).map(readContinued),
      },
    }),
  },
  topicSealSet: {
    number: 58,
    write: ({ topicId, seal }, fields) =>
      void fields
        .text(1, topicId)
        .text(2, seal?.id ?? '')
        .number(3, seal?.brokerId ?? 0),
    read: (fields) => ({
      kind: 'topicSealSet',
      topicId: fields.text(1) as TopicId,
      seal: fields.text(2) === '' ? undefined : { id: fields.text(2), brokerId: fields.number(3) as BrokerId },
    }),
  },
};

function readContinued(fields: FieldReader): ContinuedLife {
  const lastEnds = fields.numbers(3);
  return {
    id: fields.text(1),
    endOffsets: fields.numbers(2),
    ...(lastEnds.length > 0 && { replacedAt: { endOffsets: lastEnds } }),
  };
}

function readReplaced(fields: FieldReader): Pick<TopicRestore, 'replaced'> {
  const [one] = fields.nested(30);
  return one === undefined ? {} : { replaced: { topicId: one.text(1) as TopicId, endOffsets: one.numbers(2) } };
}

function writeCounts({ offsets, markers, groups, skippedGroups }: RestoreCounts, fields: FieldWriter): FieldWriter {
  return fields.number(1, offsets).number(2, markers).number(3, groups).number(4, skippedGroups);
}

function readCounts(fields: FieldReader): RestoreCounts {
  return {
    offsets: fields.number(1),
    markers: fields.number(2),
    groups: fields.number(3),
    skippedGroups: fields.number(4),
  };
}
