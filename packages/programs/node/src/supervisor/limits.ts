/** The limits of the supervisor, each with its effect. */

/** Cores for each broker of `--brokers auto`. Its other threads and the kernel need about half as much as its event loop. */
export const autoCoresPerBroker = 2;
/** Bytes of memory for each broker of `--brokers auto`. */
export const autoBytesPerBroker: number = 1024 * 1024 * 1024;
/** Bytes of the memory of the machine or container for each broker. Below: the start is refused. */
export const systemBytesPerBrokerMin: number = 192 * 1024 * 1024;
/** The share of a broker's memory that its heap may take. Node.js gives a single process in a container the same. */
export const brokerHeapShare = 0.5;
/** Milliseconds before the first restart of a broker. The delay doubles with each further one. */
export const restartDelayMsFirst = 250;
/** The longest of these delays in milliseconds. */
export const restartDelayMsMax = 30_000;
/** Milliseconds that a process must have run so that the delays begin anew. */
export const steadyRunMs = 60_000;
/** Milliseconds for which a probe waits for a broker. Then the broker counts as not ready. */
export const probeMsMax = 3_000;
/** Milliseconds for which a scrape waits for a broker. Then its series are missing, and it is reported as down. */
export const scrapeMsMax = 8_000;
/** Milliseconds for which a stop waits for the further brokers. Then the first one stops too, within Kubernetes' usual 30 s. */
export const furtherStopMsMax = 12_000;
/** Milliseconds between two steps of a change of the number of brokers. */
export const resizeStepMs = 250;
/** Such steps for which a drained broker may keep the same number of segments. Then its subdirectory is set aside with them. */
export const leftoverRoundsMax = 40;
/** Milliseconds between two log events about such a change. */
export const resizeLogMs = 10_000;
/** Replicas that a leaving broker moves at a time. The others wait. */
export const drainMovesMax = 20;
/** Milliseconds between two checks whether the supervisor still runs, on systems that send no signal for that. */
export const parentCheckMs = 100;
