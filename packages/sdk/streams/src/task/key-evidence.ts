/**
 * Checks that the topics of a join have equal keys in equal partitions. That is certain if one known partitioner explains the partition of
 * every key in those topics, and all keys have one schema, because the id of a schema is part of the bytes that are hashed.
 *
 * One instance cannot decide that alone. Suppose the Java client has written the key `tea` to partition 0 of one topic, and librdkafka to
 * partition 2 of the other. Each partition alone has a partitioner that explains it. So tasks commit the evidence with their offsets, and an
 * instance that has committed new evidence reads that of all others. Of two commits that contradict each other, the later one finds both.
 */
import { partitionOfKey } from '@ottla/client-core';
import type { Header } from '../encoding/codec.ts';
import { bufferOf, bytesOfData } from '../encoding/ids.ts';
import { StreamsError } from '../errors.ts';
import type { Graph, Source } from '../graph/graph.ts';
import { crc32 } from '../main.ts';
import type { KeyFacts } from '../order/marks.ts';

/** The defaults of the Java client, of librdkafka, and of Sarama and kafka-go. Their names are stored in the metadata of offsets. */
const partitioners: Readonly<Record<string, (key: Uint8Array, partitionCount: number) => number>> = {
  murmur2: partitionOfKey,
  crc32: (key, partitionCount) => crc32(key) % partitionCount,
  fnv1a: (key, partitionCount) =>
    Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x0100_0193), 0x811c_9dc5 | 0)) % partitionCount,
};

/** Streams writes its repartition topics with this partitioner. */
const java = 'murmur2';

const allPartitioners = Object.keys(partitioners);

/**
 * Earlier misplaced keys contradict a record in its expected partition. That stops the application whatever `onError` is, because one
 * stray record at the start of a topic would otherwise make it skip most records that follow.
 */
export class EarlierKeysError extends StreamsError {
  static override readonly ottlaName: string = 'EarlierKeysError';
}

/** What the keys of the joined topics have shown so far. The tasks of an instance share it. */
export class KeyEvidence {
  /** Set when facts are added, also those with which a task starts. The next commit is then followed by a comparison with the other instances. */
  needsComparison = false;
  /** For each topic of a join: the topics of each of its joins, including itself. */
  readonly #joins = new Map<Source, (readonly Source[])[]>();
  /** Facts only get narrower, and those of one join never contradict each other. */
  readonly #facts = new Map<Source, KeyFacts>();
  readonly #checksPartitioners: boolean;

  constructor(graph: Graph, onMisplaced: 'fail' | 'warn' = 'fail') {
    this.#checksPartitioners = onMisplaced === 'fail';
    for (const sources of graph.joinedSources())
      for (const source of sources) this.#joins.getOrInsert(source, []).push(sources);
  }

  /** The input topics of joins. */
  get sources(): Source[] {
    return [...this.#joins.keys()].filter(({ topic }) => !topic.isInternal);
  }

  /** What to commit for an input. Undefined unless it is an input topic of a join. */
  factsOf(source: Source): KeyFacts | undefined {
    return source.topic.isInternal ? undefined : this.#facts.get(source);
  }

  /** Adds the partition of a key. `javaPartition` is the one that the Java client gives it. Throws if its record fails. */
  checkPartition(
    source: Source,
    key: Uint8Array,
    at: { partition: number; javaPartition: number; count: number },
  ): void {
    // librdkafka gives an empty key a random partition, as if the record had no key.
    if (!this.#checksPartitioners || key.length === 0 || !this.#joins.has(source)) return;
    const fits = (name: string): boolean =>
      (name === java ? at.javaPartition : partitioners[name]?.(key, at.count)) === at.partition;
    const known = this.#partitionersOf(source);
    if (!known.every(fits)) this.add(source, { partitioners: known.filter(fits) }, fits(java));
  }

  /** One serde reads keys of any schema, but it does not show which one their producer has used. Throws if the record fails. */
  checkSchema(source: Source, key: Uint8Array, decoded: unknown, headers: readonly Header[]): void {
    if (source.key.loadToDecode === undefined || headers.some((one) => one.key === '__key_schema_id')) return;
    const schemaId = schemaIdOf(key);
    if (schemaId === undefined) return;
    for (const sources of this.#joins.get(source) ?? [])
      for (const other of sources)
        if (
          other.topic.isInternal &&
          other.key.loadToEncode !== undefined &&
          this.#facts.get(other)?.schemaId === undefined
        )
          this.add(other, { schemaId: schemaIdOf(bytesOfData(other.key.encode(decoded))) ?? schemaId });
    if (schemaId !== this.#facts.get(source)?.schemaId) this.add(source, { schemaId });
  }

  /**
   * Adds the facts of a record or of a commit. If they contradict the known ones, it throws and changes nothing.
   * `isExpected`: the record is in the partition that the Java client gives it.
   */
  add(source: Source, given: KeyFacts = {}, isExpected = false): void {
    const joins = this.#joins.get(source);
    if (joins === undefined) return;
    const { schemaId = this.#facts.get(source)?.schemaId } = given;
    const allowed = (this.#checksPartitioners ? given.partitioners : undefined) ?? allPartitioners;
    const left = this.#partitionersOf(source).filter((name) => allowed.includes(name));
    for (const sources of joins) {
      for (const other of sources) {
        const otherId = this.#facts.get(other)?.schemaId ?? schemaId;
        if (schemaId !== undefined && otherId !== schemaId) throw schemaMismatch(source, schemaId, other, otherId);
      }
      if (left.some((name) => sources.every((other) => this.#partitionersOf(other).includes(name)))) continue;
      const odd = left.includes(java) ? sources.find((other) => !this.#partitionersOf(other).includes(java)) : source;
      throw new (isExpected ? EarlierKeysError : StreamsError)('incompatibleTopology', mismatchText(odd ?? source));
    }
    this.#facts.set(source, { partitioners: left, schemaId });
    this.needsComparison = true;
  }

  #partitionersOf(source: Source): readonly string[] {
    return source.topic.isInternal ? [java] : (this.#facts.get(source)?.partitioners ?? allPartitioners);
  }
}

/** A serde for a schema registry writes the byte 0, and the id in four bytes. */
function schemaIdOf(key: Uint8Array | null): number | undefined {
  return key?.[0] === 0 && key.length >= 5 ? bufferOf(key).readInt32BE(1) : undefined;
}

function schemaMismatch(source: Source, id: number, other: Source, otherId: number | undefined): StreamsError {
  return new StreamsError(
    'incompatibleTopology',
    `keys of topic ${source.topic.name} have schema ${id}, and ${other === source ? 'other keys of it' : 'those of the other side of its join'} have schema ${otherId}, so equal keys are in different partitions. Give both sides the same plain key with selectKey, such as selectKey(({ id }) => id); for a table, call it on the stream of its topic, and then toTable. If the application has run before, reset it`,
  );
}

function mismatchText({ topic: { name } }: Source): string {
  return `topic ${name} has keys in other partitions than Kafka's Java client gives them, and no known partitioner fits all topics of its join, so pairs can be missed; its producer probably has another partitioner, as librdkafka has by default, or the topic got more partitions. Read it with stream('${name}').repartition({ name }), and toTable for a table. If the application has run before, reset it. If all producers of the join share one other partitioner, set onMisplaced: 'warn' instead`;
}
