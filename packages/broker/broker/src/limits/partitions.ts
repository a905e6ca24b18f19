/** The bounds of the partitions on a broker and of their volume. */

/** Partitions that are closed at shutdown before other work gets its turn. */
export const partitionsClosedPerTurnMax = 64;
/** Logs that are opened, or attached to their partition, before other work gets its turn. */
export const logsOpenedPerTurnMax = 64;
/** Logs that are opened or removed at the same time. The others wait. */
export const logsOpenedAtOnceMax = 32;
/** Batches of idempotent producers that arrived before their partition was open. Beyond it, the oldest are dropped. */
export const earlyWritesMax = 10_000;
/** Milliseconds between two checks of the free space on the volume of the logs. */
export const diskSpaceCheckMs = 1000;
/** The share of the volume that must be free for writes of clients, if `log.min.free.bytes` is not set. */
export const freeBytesShare = 0.05;
/** The free space in bytes with which clients can always write, if `log.min.free.bytes` is not set. */
export const freeBytesWantedMax: number = 1024 * 1024 * 1024;
