/** The limits of the process of the HTTP routes and of its link to the node, each with its effect. */

/** Open requests to the REST API and the Schema Registry; a connection can have several. Exceeding it returns status 503. */
export const httpRequestsMax = 2_000;
/**
 * Live readers (clients that follow a key over HTTP) on one node. The limit is lower if `ulimit -n` is below 28,000. They do not count
 * towards the limits on other requests and connections. Exceeding it returns status 503.
 */
export const liveReadersMax = 20_000;
/** Connections that wait for `accept`. All live readers of a lost node may come at once. The kernel may lower this. */
export const httpAcceptBacklog = 20_000;
/**
 * Milliseconds after which an idle HTTP connection is closed. AWS's Application Load Balancer reuses one for 60 seconds, and responds
 * with 502 if the node closes it at that moment.
 */
export const httpIdleMsMax = 75_000;
/** The same while half of the allowed connections are open, so that idle ones leave room for probes. */
export const httpIdleCrowdedMsMax = 5_000;
/** New live readers that a node works on at the same time. Additional ones wait. */
export const liveStartsAtOnceMax = 32;
/** Milliseconds after which such a reader does not count any more, so that one that waits for a dead node holds up no others. */
export const liveStartMsMax = 500;
/** Milliseconds between two checks of the connection of a live reader. If the node has written nothing between them, it is closed. */
export const liveSilenceMsMax = 60_000;
/**
 * Milliseconds after which a console that is mounted in an application ends a stream of events, and its page opens a new one. So an open
 * page cannot keep the application's server from closing, and its login is checked again.
 */
export const mountedStreamMsMax = 2_000;
/** The heap size of the process that serves the HTTP routes, as a share of the node's heap size. */
export const httpHeapShare = 0.25;
/** The minimum heap size of the HTTP process. */
export const httpHeapBytesMin: number = 256 * 1024 * 1024;
/** The maximum heap size of the HTTP process. If its heap fills up, it exits, open requests get 503, and the next request restarts it. */
export const httpHeapBytesMax: number = 1024 * 1024 * 1024;
/**
 * Memory for HTTP responses that clients have not read yet, as a share of the HTTP process's heap size. It is in addition to the heap.
 * Above this limit, the client that has paused longest is disconnected.
 */
export const httpUnsentShare = 0.5;
/** Milliseconds between two probes of that process. */
export const httpProbeIntervalMs = 5_000;
/** Milliseconds for which the HTTP process may be unresponsive, including at startup. Then it is killed, and the next request restarts it. */
export const httpSilenceMsMax = 60_000;
/** Bytes of an HTTP response that the node takes from that process at once. It takes more when the client has read them. */
export const httpPartBytesMax: number = 128 * 1024;
/** Characters of the last output of that process, for the log. */
export const httpProcessOutputCharsMax = 8_000;
/** Milliseconds in which that process must close its clients when the node stops. Then it is killed. */
export const httpCloseMsMax = 5_000;
/** Milliseconds after that in which open requests get their responses. Then their connections are closed. */
export const httpLastResponsesMsMax = 1_000;
/** The weight, about in bytes, after which a batch between a node and that process ends. Each side handles one per turn. */
export const linkBatchWeightMax: number = 1024 * 1024;
/** Batches that one side sends before the other has handled them. Above: it waits. */
export const linkBatchesAheadMax = 8;
/** The weight of a call or a reply beside its content. */
export const linkCallWeight: number = 8 * 1024;
/** Calls in one batch that start work on the node, such as a listing. */
export const linkHeavyCallsPerTurnMax = 2;
/** Bytes of the messages of one call of an SDK that the other process has not taken yet. Above: the sender waits. */
export const linkCallWindowBytes: number = 1024 * 1024;
/** Entries of the registry that one step of a listing visits. */
export const listingStepEntriesMax = 1_000;
/** Bytes after which such a step ends. */
export const listingStepBytesMax: number = 64 * 1024;
/** Requests that register, look up, test or format a schema at the same time, on one node. Additional ones wait. */
export const registryChecksAtOnceMax = 4;
/** Other requests to the Schema Registry that wait for the metadata leader at the same time. Above: they wait. */
export const registryReadsAtOnceMax = 64;
