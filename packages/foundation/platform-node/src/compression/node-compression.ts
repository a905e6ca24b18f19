/**
 * The compression port on Node: gzip from zlib, snappy and lz4 from native modules, and zstd from zlib or a native
 * module.
 */
import { CodecId, type Compression, CompressionError } from '@ottla/base';
import { type Codec, copyOf, outputBound } from './codec.ts';
import { gzip } from './gzip.ts';
import { lz4 } from './lz4.ts';
import { snappy } from './snappy.ts';
import { zstdModule } from './zstd-module.ts';
import { zstdOfNode } from './zstd-node.ts';

/** Overrides the implementation of a codec, so that tests cover all of them. */
export interface NodeCompressionOptions {
  readonly zstd?: Codec;
}

/** All codecs. A native module is loaded when its codec is first used. */
export function createNodeCompression(options: NodeCompressionOptions = {}): Compression {
  const codecs = new Map<CodecId, Codec>([
    [CodecId.gzip, gzip],
    [CodecId.snappy, snappy],
    [CodecId.lz4, lz4],
    [CodecId.zstd, options.zstd ?? zstdOfNode() ?? zstdModule],
  ]);
  return {
    compress: (codec, bytes) => (codec === CodecId.none ? bytes : find(codecs, codec).compress(bytes)),
    decompress(id, bytes, limits, ownership) {
      if (id === CodecId.none) return bytes;
      const codec = find(codecs, id);
      const bytesMax = outputBound(limits, bytes.length);
      const owned = ownership === 'borrowed' ? undefined : codec.decodeStated?.(bytes, bytesMax);
      if (owned !== undefined) return owned;
      const borrowed = codec.borrow?.(bytes, bytesMax);
      if (borrowed === undefined) return codec.decompress(bytes, bytesMax);
      return ownership === 'borrowed' ? borrowed : copyOf(borrowed);
    },
  };
}

function find(codecs: ReadonlyMap<CodecId, Codec>, id: CodecId): Codec {
  const codec = codecs.get(id);
  if (codec === undefined) throw new CompressionError('unsupported', `there is no codec ${id}; codecs are 0 to 4`);
  return codec;
}
