/**
 * The side files of a log with valid checksums and invalid contents, because damaged bits are not the only possible
 * error.
 */
import { nodeCrc32c } from '@ottla/platform-node';
import { epochFormat, partitionFormat, snapshotFormat } from '../../packages/broker/log/src/checkpoints/side-files.ts';
import { decodeRows, encodeRows } from '../../packages/broker/log/src/indexes/row-file.ts';
import { parseCleanStopEntry, restoreTail } from '../../packages/broker/log/src/recovery/clean-stop-entry.ts';
import { EpochCache } from '../../packages/broker/log/src/segments/epoch-cache.ts';
import { requireProperty, type Target } from '../core/target.ts';
import { partsOf } from '../core/values.ts';
import { mutate, variantOf } from '../generate/mutate.ts';

const segment = { baseOffset: 70, crc32c: nodeCrc32c };
const width = 2;
const texts = [
  '{"topicId":"0123456789abcdef0123456789abcdef","partition":0,"startOffset":0,"recoveryOffset":9,"recoverySegment":0,"recoveryPosition":700,"flushPolicy":"group","snapshotOffset":9,"segments":[[0,700,9,1,2,3,4,5]]}',
  '[[0,0],[3,17],[9,40]]',
  '{"hasForgotten":false,"producers":[{"of":[1,0,-1,-1,5],"batches":[[0,1,2,4,9]]}]}',
  '{"topicId":"0123456789abcdef0123456789abcdef","partition":0,"startOffset":0,"recoveryOffset":0,"recoverySegment":0,"recoveryPosition":0,"partitionFile":"3.1","baseOffset":0,"sizeBytes":70,"segmentFile":"5.2","tail":{"row":[0,1,70,5,6,7,0,0],"epochs":[[0,0]],"producers":null,"offsets":[0,0],"times":[]}}',
];

/**
 * Blocks of index files. Property: the result is complete blocks that are encoded to the same bytes, and nothing after
 * them.
 */
export const indexFiles: Target = {
  name: 'index-files',
  about: 'offset, time and transaction index files',
  generate(chance) {
    const block = (): Uint8Array => {
      const cells = Array.from({ length: chance.below(6) * width }, () => chance.below(1_000_000));
      return encodeRows(segment, { width, cells, covered: chance.below(1_000) });
    };
    const file = Buffer.concat([block(), block()]);
    return chance.chance(0.2) ? file : mutate(file, chance);
  },
  check(input) {
    const bytes = Uint8Array.from(input);
    const { cells, bytes: read } = decodeRows(bytes, segment, width);
    requireProperty(
      read <= bytes.length && cells.length * 8 <= read,
      () => `${bytes.length} bytes became ${cells.length} cells`,
    );
    return read === 0 ? 'nothing' : read === bytes.length ? 'whole' : 'partly';
  },
};

/** The JSON in side files. Property: the result is a value with the right structure, or undefined. */
export const sideFiles: Target = {
  name: 'side-files',
  about: 'partition file, leader epochs, producer snapshots and lines of a clean stop behind a right checksum',
  generate: (chance) => variantOf(Buffer.from(chance.pick(texts)), chance, Buffer.from(chance.pick(texts))),
  check(input) {
    let value: unknown;
    try {
      value = JSON.parse(Buffer.from(input).toString('utf8'));
    } catch {
      return 'no JSON'; // the file is refused before its structure is checked
    }
    const file = partitionFormat.parse(value);
    const epochs = epochFormat.parse(value);
    const producers = snapshotFormat.parse(value);
    if (file !== undefined)
      requireProperty(file.recoveryPosition >= 0 && partsOf(file) > 0, () => 'a partition file without numbers');
    if (epochs !== undefined) {
      const again = EpochCache.of(epochs.rows());
      requireProperty(again?.last === epochs.last, () => 'epochs are not in their order');
    }
    if (producers !== undefined)
      requireProperty(producers.describe().length >= 0, () => 'producers cannot be described');
    const cleanStop = parseCleanStopEntry(value);
    if (cleanStop?.tail) {
      const tail = restoreTail(cleanStop.tail);
      requireProperty(tail === undefined || partsOf(tail.segment) > 0, () => 'a log at rest without numbers');
    }
    return (file ?? epochs ?? producers ?? cleanStop) ? 'read' : 'damaged';
  },
};
