/** The compression port on Node: gzip and zstd from zlib, and snappy and lz4 from native modules. */
import { CodecId, type Compression, CompressionError } from '@ottla/base';
import { type BatchCodec, copyOf, corrupt, outputBound } from './codec.ts';
import { gzip } from './gzip.ts';
import { lz4 } from './lz4.ts';
import { snappy } from './snappy.ts';
import { createZstd } from './zstd.ts';

/** All codecs. A native module is loaded when its codec is first used. */
export function createNodeCompression(): Compression {
  const codecs = new Map<CodecId, BatchCodec>([
    [CodecId.gzip, gzip],
    [CodecId.snappy, snappy],
    [CodecId.lz4, lz4],
    [CodecId.zstd, createZstd()],
  ]);
  return {
    compress: (codec, bytes) => (codec === CodecId.none ? bytes : find(codecs, codec).compress(bytes)),
    decompress(id, bytes, limits, mode) {
      if (id === CodecId.none) return bytes;
      const codec = find(codecs, id);
      const bytesMax = outputBound(limits, bytes.length);
      if (mode === 'likeKafka') return codec.decodeLikeKafka(bytes, bytesMax, limits.isComplete);
      if (mode === 'regular') {
        const output = codec.decodeRegular(bytes, bytesMax);
        if (output === undefined) throw corrupt('compressed', 'some clients cannot read it');
        return output;
      }
      const owned = mode === 'borrowed' ? undefined : codec.decodeStated?.(bytes, bytesMax);
      if (owned !== undefined) return owned;
      const borrowed = codec.borrow?.(bytes, bytesMax);
      if (borrowed === undefined) return codec.decompress(bytes, bytesMax, limits.isComplete);
      return mode === 'borrowed' ? borrowed : copyOf(borrowed);
    },
  };
}

function find(codecs: ReadonlyMap<CodecId, BatchCodec>, id: CodecId): BatchCodec {
  const codec = codecs.get(id);
  if (codec === undefined) throw new CompressionError('unsupported', `there is no codec ${id}; codecs are 0 to 4`);
  return codec;
}
