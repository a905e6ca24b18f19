/** The formats of the records about links and mirror topics. The rules are in record-kinds.ts. */
import type { TopicId } from '@ottla/base';
import type { MirrorRecord } from '../records/mirrors.ts';
import { mirrorPhases } from '../state/mirror.ts';
import { FieldWriter } from './fields.ts';
import type { RecordFormats } from './record-format.ts';
import { RecordFormatError } from './record-format-error.ts';

export const mirrorFormats: RecordFormats<MirrorRecord['kind']> = {
  linkSet: {
    number: 70,
    write({ name, version, definition }, fields) {
      fields.text(1, name).number(2, version).text(3, definition.sourceClusterId).flag(4, definition.isPaused);
      fields.number(5, definition.bytesPerSecond).bytes(6, definition.secrets);
      for (const [key, value] of definition.settings) fields.nested(7, new FieldWriter().text(1, key).text(2, value));
    },
    read: (fields) => ({
      kind: 'linkSet',
      name: fields.text(1),
      version: fields.number(2),
      definition: {
        sourceClusterId: fields.text(3),
        isPaused: fields.flag(4),
        bytesPerSecond: fields.number(5),
        secrets: fields.bytes(6),
        settings: new Map(fields.nested(7).map((setting) => [setting.text(1), setting.text(2)])),
      },
    }),
  },
  linkDeleted: {
    number: 71,
    write: ({ name }, fields) => void fields.text(1, name),
    read: (fields) => ({ kind: 'linkDeleted', name: fields.text(1) }),
  },
  linkNoteSet: {
    number: 72,
    write: ({ name, key, value }, fields) => void fields.text(1, name).text(2, key).optionalText(3, value),
    read: (fields) => ({
      kind: 'linkNoteSet',
      name: fields.text(1),
      key: fields.text(2),
      value: fields.optionalText(3),
    }),
  },
  topicMirrorSet: {
    number: 73,
    write({ topicId, link, sourceTopicId, phase, reason }, fields) {
      fields.text(1, topicId).text(2, link).text(3, sourceTopicId);
      fields.number(4, mirrorPhases.indexOf(phase)).text(5, reason);
    },
    read(fields) {
      const phase = mirrorPhases[fields.number(4)];
      if (phase === undefined) throw new RecordFormatError('unsupported', 'A mirror topic has an unknown phase.');
      return {
        kind: 'topicMirrorSet',
        topicId: fields.text(1) as TopicId,
        link: fields.text(2),
        sourceTopicId: fields.text(3) as TopicId,
        phase,
        reason: fields.text(5),
      };
    },
  },
  mirrorEndSet: {
    number: 74,
    write({ topicId, partition, end }, fields) {
      fields.text(1, topicId).number(2, partition).number(3, end.endOffset).orNone(4, end.sourceEndOffset);
      fields.number(5, end.abortedTransactions).flag(6, end.isSealed);
    },
    read: (fields) => ({
      kind: 'mirrorEndSet',
      topicId: fields.text(1) as TopicId,
      partition: fields.number(2),
      end: {
        endOffset: fields.number(3),
        sourceEndOffset: fields.orNone(4),
        abortedTransactions: fields.number(5),
        isSealed: fields.flag(6),
      },
    }),
  },
  mirrorCheckpointSet: {
    number: 75,
    write({ topicId, partition, checkpoint }, fields) {
      fields.text(1, topicId).number(2, partition);
      fields.orNone(3, checkpoint.sourceEpoch).number(4, checkpoint.sourceEpochOffset);
      fields.orNone(5, checkpoint.completeAtMs).number(6, checkpoint.completeEndOffset);
      fields.number(7, checkpoint.skippedOffsets).number(8, checkpoint.skippedEndOffset);
    },
    read: (fields) => ({
      kind: 'mirrorCheckpointSet',
      topicId: fields.text(1) as TopicId,
      partition: fields.number(2),
      checkpoint: {
        sourceEpoch: fields.orNone(3),
        sourceEpochOffset: fields.number(4),
        completeAtMs: fields.orNone(5),
        completeEndOffset: fields.number(6),
        skippedOffsets: fields.number(7),
        skippedEndOffset: fields.number(8),
      },
    }),
  },
};
