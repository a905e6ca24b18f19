import type { AbortOptions } from '@ottla/client-core';

/**
 * The phase of a site. In `primary` and `drill`, it serves clients. `following` is a standby's normal phase. The other
 * phases are temporary, and finish automatically.
 */
export type StandbyPhase =
  | 'unpaired'
  | 'primary'
  | 'closing'
  | 'replaced'
  | 'returning'
  | 'following'
  | 'promoting'
  | 'drillStarting'
  | 'drill'
  | 'drillEnding';

/** The status of one of the two sites. */
export interface StandbyStatus {
  /** The id of this site. */
  readonly clusterId: string;
  /** The role of this site. */
  readonly phase: StandbyPhase;
  /** The number of switchovers and promotions since the sites were paired. */
  readonly era: number;
  /** Empty if this site is not paired. */
  readonly otherClusterId: string;
  /** The gRPC addresses at which this site calls the other one. */
  readonly otherAddresses: string;
  /** Undefined if the other site does not respond. */
  readonly otherPhase: StandbyPhase | undefined;
  /**
   * The age of the standby's latest recovery point. Newer writes would be lost in a disaster. Undefined if this site
   * knows of no recovery point.
   */
  readonly pointAgeMs?: number | undefined;
  /** The time of this site's recovery point. On a primary, this is the point at which it was promoted. */
  readonly pointTakenAtMs?: number | undefined;
  /**
   * The topics, or `(metadata)`, that do not match this site's recovery point. During a rewind, it contains `(rewind)`.
   */
  readonly incomplete: readonly string[];
  /** The number of offsets that still have to be copied for the next recovery point. */
  readonly remainingOffsets: number;
  /** Descriptions of any problems that keep the sites from working. */
  readonly problems: readonly string[];
  /**
   * Whether the standby has stopped following because its primary was reverted or has lost records. Call `promote` with
   * `force`, or `rewind`.
   */
  readonly isStopped: boolean;
  /**
   * The files in the brokers' `logs/set-aside` directories, from all eras. `doctor` reports them until you move or
   * delete them.
   */
  readonly setAsideFiles: readonly { readonly nodeId: number; readonly path: string }[];
  /**
   * Other paths that the brokers keep until you delete them, such as `metadata.before-recovery`. `doctor` explains each
   * path.
   */
  readonly keptPaths: readonly { readonly nodeId: number; readonly path: string }[];
  /** The brokers that have not reported their files, so that `setAsideFiles` and `keptPaths` may be incomplete. */
  readonly unreportedNodeIds: readonly number[];
  /** The number of records that this site has removed from its logs in this era, including those of internal topics. */
  readonly setAsideRecords: number;
  /** The files that contain the removed records. Only the 1,000 largest are listed. */
  readonly setAside: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly startOffset: number;
    readonly endOffset: number;
    readonly records: number;
    readonly nodeId: number;
    readonly path: string;
  }[];
  /** The settings of the nodes that must be equal on both sites. */
  readonly settings: readonly string[];
  /** The number of topics that this site keeps in its bucket. */
  readonly tieredTopics: number;
}

/** How the brokers of one site reach the other one. */
export interface SiteAddress {
  /** Comma-separated gRPC addresses. */
  readonly servers: string;
  /** Certificates and keys are PEM text. `{}` enables TLS with Node's default CAs. */
  readonly tls?:
    | Readonly<Partial<Record<'ca' | 'cert' | 'key' | 'passphrase' | 'servername', string | undefined>>>
    | undefined;
}

/** A call waits for at most five minutes. After that, or after an abort, the cluster continues with the change. */
export interface StandbyWaitOptions extends AbortOptions {
  /** Called with each status until the change is complete. */
  readonly onProgress?: ((status: StandbyStatus) => void) | undefined;
}

/** The options of `switchOver`. */
export interface StandbySwitchOptions extends StandbyWaitOptions {
  /**
   * Switches over even if the standby has deleted old records that the primary still has. `StandbyStatus.problems`
   * lists them.
   */
  readonly acceptIncomplete?: boolean | undefined;
}

/** The options of `promote`. */
export interface StandbyPromotionOptions extends StandbyWaitOptions {
  /** Promotes the standby even if the primary is responding. */
  readonly force?: boolean | undefined;
  /** Promotes the standby even if `StandbyStatus.incomplete` is not empty. */
  readonly acceptIncomplete?: boolean | undefined;
}
