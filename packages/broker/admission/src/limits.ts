/** The bounds of connections, memory, disk space and quotas. */

/**
 * Bytes of a frame that a connection may hold before the frame's memory is granted. Beyond it, reading stops until
 * memory is granted. An unauthenticated connection may send no larger frame; it is closed.
 */
export const ungrantedFrameBytesMax: number = 64 * 1024;

/** The share of the request memory for large frames that are still arriving. Above it, such frames wait, but one is always allowed. */
export const frameShareOfMemory: number = 1 / 3;
/**
 * The same share for smaller incomplete frames. Even beside the largest possible frame, some memory remains for frames
 * that arrive complete.
 */
export const ordinaryFrameShareOfMemory = 0.45;
/** Bytes from which a frame counts as large. */
export const largeFrameBytesMin: number = 2 * 1024 * 1024;

/** The share of the request memory for gRPC requests that are still arriving, if they exceed 64 KiB (`Produce`) or 2 MiB (other methods). Above it, such requests wait. */
export const arrivalShareOfMemory: number = 1 / 4;
/** Requests that always fit into that share. A larger one counts only in part, so that it does not block all others while it arrives. */
export const arrivalsAtOnceMin = 4;

/**
 * Connections to one public port, as a share of the process's open file limit. Additional connections are closed
 * immediately.
 */
export const connectionsShare = 0.25;
/**
 * Open files that are reserved for logs, metadata and other ports, if the process may open many. All others are
 * available for the connections of one port.
 */
export const filesBesideConnections = 8_000;

/** The share of the response memory that is reserved for clients that hold none, however slowly the others read. */
export const responseReserveShare = 0.25;

/** Milliseconds between two checks of the free space on the volume of the logs. */
export const diskSpaceCheckMs = 1000;
/** The share of the volume that must be free for writes of clients, if `log.min.free.bytes` is not set. */
export const freeBytesShare = 0.05;
/** The free space in bytes with which clients can always write, if `log.min.free.bytes` is not set. */
export const freeBytesWantedMax: number = 1024 * 1024 * 1024;

/**
 * Clients (pairs of user and client id) whose quotas are cached. Beyond it, the least recently used one is removed and
 * looked up again when needed.
 */
export const quotaClientsMax = 10_000;
/** Windows that measure clients with quotas. Beyond it, an idle one is removed, or else the oldest. */
export const quotaWindowsMax = 20_000;
/** Characters of a client id that count for quotas. Longer ids with the same prefix share a quota. */
export const quotaClientIdCharsMax = 256;
/** The longest time in milliseconds for which a node stops reading from a client that is over its quota. Then one more request is read and checked. */
export const throttleMsMax = 300_000;
/** Characters of the user's groups in the message of a denial. Above: it has only their number. */
export const deniedGroupsCharsMax = 200;
/** Characters of the allowed requests that a node remembers for all users with groups. Above: it forgets them, and reads the ACLs again. */
export const memberRightsCharsMax = 500_000;
