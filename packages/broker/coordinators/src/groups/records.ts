/**
 * The records of `__consumer_offsets` in Kafka's format. Key and value begin with a version of 16 bits. The version of
 * the key is the type of the record.
 */
import { ProtocolError, Reader } from '@ottla/kafka-protocol';
import type { CoordinatorRecord } from '../machine.ts';
import type { MembersRecord } from './group-kind.ts';
import { groupKinds, type Membership } from './kinds.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';
import type { OffsetKeys } from './offsets/offset-keys.ts';
import { offsetType, readOffset } from './offsets/offset-records.ts';

/** A record that was read. An offset without a value was deleted. */
export type GroupRecord =
  | {
      readonly kind: 'offset';
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: CommittedOffset | undefined;
    }
  | ({ readonly kind: Membership['type'] } & MembersRecord<Membership>);

const kinds = Object.keys(groupKinds) as readonly Membership['type'][];

/** Reads a record; undefined if it has another type, or if it cannot be read. */
export function readGroupRecord({ key, value }: CoordinatorRecord, offsetKeys: OffsetKeys): GroupRecord | undefined {
  try {
    if (key[0] === 0 && (key[1] === 0 || key[1] === offsetType)) {
      const { group: groupId, topic, partition } = offsetKeys.read(key);
      return { kind: 'offset', groupId, topic, partition, value: value === undefined ? undefined : readOffset(value) };
    }
    const reader = new Reader(key);
    const recordType = reader.int16();
    for (const kind of kinds) {
      const read = groupKinds[kind].readRecord(recordType, reader, value);
      if (read !== undefined) return { kind, ...read };
    }
    return undefined;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
