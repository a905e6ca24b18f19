/** The formats of the records about the two sites. The rules are in record-kinds.ts. */
import type { TopicId } from '@ottla/base';
import type { StandbyRecord } from '../records/standby.ts';
import { type Site, sitePhases } from '../state/standby.ts';
import { type FieldReader, FieldWriter } from './fields.ts';
import type { RecordFormats } from './record-format.ts';
import { RecordFormatError } from './record-format-error.ts';

export const standbyFormats: RecordFormats<StandbyRecord['kind']> = {
  originSet: {
    number: 109,
    write: ({ clusterId }, fields) => void fields.text(1, clusterId),
    read: (fields) => ({ kind: 'originSet', clusterId: fields.text(1) }),
  },
  siteSet: {
    number: 110,
    write({ site }, fields) {
      if (site !== undefined) writeSite(site, fields);
    },
    read: (fields) => ({ kind: 'siteSet', site: fields.flag(1) ? readSite(fields) : undefined }),
  },
  pointRangesSet: {
    number: 111,
    write: ({ topicId, ranges }, fields) =>
      void fields.text(1, topicId).numbers(2, ranges.startOffsets).numbers(3, ranges.endOffsets),
    read: (fields) => ({
      kind: 'pointRangesSet',
      topicId: fields.text(1) as TopicId,
      ranges: { startOffsets: fields.numbers(2), endOffsets: fields.numbers(3) },
    }),
  },
  pointPageSaved: {
    number: 112,
    write: ({ index, page }, fields) => void fields.number(1, index).bytes(2, page),
    read: (fields) => ({ kind: 'pointPageSaved', index: fields.number(1), page: fields.bytes(2) }),
  },
  recordsSetAside: {
    number: 113,
    write({ range }, fields) {
      fields.text(1, range.topic).number(2, range.partition).number(3, range.startOffset).number(4, range.endOffset);
      fields.number(5, range.records).number(6, range.nodeId).text(7, range.path);
    },
    read: (fields) => ({
      kind: 'recordsSetAside',
      range: {
        topic: fields.text(1),
        partition: fields.number(2),
        startOffset: fields.number(3),
        endOffset: fields.number(4),
        records: fields.number(5),
        nodeId: fields.number(6),
        path: fields.text(7),
      },
    }),
  },
  leaderEpochsRaised: {
    number: 114,
    write: ({ leaderEpoch }, fields) => void fields.number(1, leaderEpoch),
    read: (fields) => ({ kind: 'leaderEpochsRaised', leaderEpoch: fields.number(1) }),
  },
  logsCutBack: { number: 116, write: () => undefined, read: () => ({ kind: 'logsCutBack' }) },
  partitionsRemoved: {
    number: 115,
    write: ({ topicId, count }, fields) => void fields.text(1, topicId).number(2, count),
    read: (fields) => ({ kind: 'partitionsRemoved', topicId: fields.text(1) as TopicId, count: fields.number(2) }),
  },
};

function writeSite(site: Site, fields: FieldWriter): void {
  const { version, phase, era, leaderEpoch, generation, other, point, pointSerial = 0, seen } = site;
  fields.flag(1, true).number(2, version).number(3, sitePhases.indexOf(phase)).number(4, era).number(5, leaderEpoch);
  fields.text(6, other.clusterId).text(7, other.addresses).text(8, other.connection).number(14, generation);
  fields.number(15, pointSerial);
  if (seen !== undefined) fields.flag(16, true).number(17, seen.serial).number(18, seen.generation);
  if (point === undefined) return;
  fields.flag(9, true).number(10, point.takenAtMs).flag(11, point.isFinal).orNone(12, point.generation);
  if (point.isOneNode) fields.flag(19, true);
  if (point.pairProof !== undefined) fields.text(20, point.pairProof);
  for (const name of point.incomplete) fields.nested(13, new FieldWriter().text(1, name));
}

function readSite(fields: FieldReader): Site {
  const phase = sitePhases[fields.number(3)];
  if (phase === undefined) throw new RecordFormatError('unsupported', 'The site has an unknown phase.');
  const point = {
    takenAtMs: fields.number(10),
    isFinal: fields.flag(11),
    generation: fields.orNone(12),
    incomplete: fields.nested(13).map((name) => name.text(1)),
    ...(fields.flag(19) && { isOneNode: true }),
    ...(fields.text(20) !== '' && { pairProof: fields.text(20) }),
  };
  return {
    version: fields.number(2),
    phase,
    era: fields.number(4),
    leaderEpoch: fields.number(5),
    generation: fields.number(14),
    other: { clusterId: fields.text(6), addresses: fields.text(7), connection: fields.text(8) },
    point: fields.flag(9) ? point : undefined,
    pointSerial: fields.number(15) || undefined,
    seen: fields.flag(16) ? { serial: fields.number(17), generation: fields.number(18) } : undefined,
  };
}
