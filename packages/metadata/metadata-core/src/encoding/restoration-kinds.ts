/** The formats of the records of request ids, generations and checksums. The rules are in record-kinds.ts. */
import type { Revision } from '../state/revision.ts';
import type { RecordFormats } from './record-format.ts';

export const restorationFormats: RecordFormats<
  'requestDone' | 'generationBegun' | 'generationReached' | 'checksumReached'
> = {
  requestDone: {
    number: 25,
    write({ requestId, reply, group, atMs, keptFrom }, fields) {
      fields.text(1, requestId).bytes(2, reply).number(3, group).number(4, atMs).number(5, keptFrom);
    },
    read: (fields) => ({
      kind: 'requestDone',
      requestId: fields.text(1),
      reply: fields.bytes(2),
      group: fields.number(3),
      atMs: fields.number(4),
      keptFrom: fields.number(5),
    }),
  },
  generationBegun: {
    number: 26,
    write: (record, fields) => void fields.number(1, record.generation).number(2, record.revision),
    read: (fields) => ({
      kind: 'generationBegun',
      generation: fields.number(1),
      revision: fields.number(2) as Revision,
    }),
  },
  generationReached: {
    number: 27,
    write: (record, fields) => void fields.number(1, record.generation).number(2, record.due),
    read: (fields) => ({ kind: 'generationReached', generation: fields.number(1), due: fields.number(2) }),
  },
  checksumReached: {
    number: 95,
    write: (record, fields) => void fields.number(1, record.checksum),
    read: (fields) => ({ kind: 'checksumReached', checksum: fields.number(1) }),
  },
};
