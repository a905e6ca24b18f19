/** Which groups with members may change their protocol. */
export type MigrationPolicy = 'bidirectional' | 'upgrade' | 'downgrade' | 'disabled';

/** The settings that the configs of a group can replace. */
export type ConsumerTimes = Pick<GroupSettings, 'consumerSessionTimeoutMs' | 'consumerHeartbeatMs'>;

/** The settings of a group coordinator. */
export interface GroupSettings {
  /** Joins with a session timeout outside of these bounds are refused. */
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  /** For how long the first generation of an empty group waits for more members. 0: not at all. */
  readonly initialRebalanceDelayMs: number;
  readonly membersMax: number;
  /** The session timeout of members with server-side assignment. */
  readonly consumerSessionTimeoutMs: number;
  /** The interval at which these members send heartbeats. */
  readonly consumerHeartbeatMs: number;
  /** The current times of one group. Default: the two above. */
  readonly timesOf?: (groupId: string) => ConsumerTimes;
  readonly consumerMembersMax: number;
  /** `group.share.max.size`. */
  readonly shareMembersMax: number;
  /** The times of a share group, from its configs. */
  readonly shareTimesOf: (groupId: string) => ShareTimes;
  /**
   * `upgrade`: from the classic protocol to server-side assignment, when the first member of the consumer protocol joins.
   * `downgrade`: back, when the last one has left.
   */
  readonly migrationPolicy: MigrationPolicy;
  /** Characters of the metadata of one committed offset. */
  readonly offsetMetadataCharsMax: number;
  readonly offsetsRetentionMs: number;
  /** The interval between two searches for expired offsets. */
  readonly offsetsCheckMs: number;
}

/** Kafka's defaults, except that the first member of an empty group does not wait for others. */
export const groupSettingsDefault: GroupSettings = Object.freeze({
  sessionTimeoutMsMin: 6_000,
  sessionTimeoutMsMax: 1_800_000,
  initialRebalanceDelayMs: 0,
  membersMax: 2_147_483_647,
  consumerSessionTimeoutMs: 45_000,
  consumerHeartbeatMs: 5_000,
  consumerMembersMax: 2_147_483_647,
  shareMembersMax: 1_000,
  shareTimesOf: () => ({ sessionTimeoutMs: 45_000, heartbeatMs: 5_000 }),
  migrationPolicy: 'bidirectional',
  offsetMetadataCharsMax: 4_096,
  offsetsRetentionMs: 604_800_000,
  offsetsCheckMs: 600_000,
});

/** The times of the members of a share group. */
export interface ShareTimes {
  readonly sessionTimeoutMs: number;
  readonly heartbeatMs: number;
}
