/** Gives a type a brand, so that values with the same representation but another meaning are not assignable. */
declare const brand: unique symbol;
export type Branded<Value, Name extends string> = Value & { readonly [brand]: Name };

/** A position in a partition log: a safe integer, 0 or more. End offsets are exclusive. */
export type Offset = Branded<number, 'Offset'>;
/** The epoch of a partition leader; -1 if unknown. */
export type LeaderEpoch = Branded<number, 'LeaderEpoch'>;
/** The id of a node that stores partitions. */
export type BrokerId = Branded<number, 'BrokerId'>;
/** The epoch of a broker's registration. A restarted broker gets a new one. */
export type BrokerEpoch = Branded<number, 'BrokerEpoch'>;
/** The position of a record in the metadata log. */
export type MetadataOffset = Branded<number, 'MetadataOffset'>;
/** A topic's id as 32 lower-case hexadecimal digits. */
export type TopicId = Branded<string, 'TopicId'>;
/** The number of a partition within its topic. */
export type PartitionIndex = Branded<number, 'PartitionIndex'>;
/** The id of an idempotent or transactional producer; -1 if there is none. */
export type ProducerId = Branded<number, 'ProducerId'>;

/** The topic id that means "none". */
export const noTopicId: TopicId = '00000000000000000000000000000000' as TopicId;
/** The epoch that means "unknown". */
export const noLeaderEpoch: LeaderEpoch = -1 as LeaderEpoch;
