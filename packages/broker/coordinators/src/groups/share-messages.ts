/** The requests about share groups (KIP-932), and their replies. */
import type { ErrorCode, TopicId } from '@ottla/base';
import type { RequestId } from '../machine.ts';

/** What the leader of a partition reports with each write. */
export interface ShareProgress {
  /** The offset behind the last record that the group knows; -1 before the first write. */
  readonly nextOffset: number;
  /** The first unfinished record. */
  readonly startOffset: number;
  /** The first record that retention must keep. */
  readonly keptOffset: number;
  /** The number of unfinished records that the log has lost. */
  readonly lostRecords: number;
  /** The wall time at which the last loss was counted. */
  readonly lostAtMs: number;
  /** Whether records are held, or wait for their dead letter. */
  readonly isBusy: boolean;
}

/** The stored state of a partition, without its pages. */
export interface ShareHead extends ShareProgress {
  /** The id of the partition leader that loaded this state last. Writes of earlier leaders are rejected. Empty if there is none. */
  readonly owner: string;
  /** The leader epoch of the last load. */
  readonly leaderEpoch: number;
  /** The leader epoch of the last write; -1 if an administrator has set the offsets. */
  readonly writtenEpoch: number;
  /** The number of the owner's last write. */
  readonly sequence: number;
}

/** A part of a partition's state, which the coordinator does not read. Empty bytes delete it. */
export interface SharePage {
  readonly index: number;
  readonly bytes: Uint8Array;
}

interface GroupRequest {
  readonly to: RequestId;
  readonly groupId: string;
}

interface PartitionRequest extends GroupRequest {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly owner: string;
}

export interface ShareHeartbeatInput extends GroupRequest {
  readonly kind: 'shareHeartbeat';
  readonly memberId: string;
  /** 0 joins, and -1 leaves. */
  readonly memberEpoch: number;
  /** The rack, and the subscribed topics. Each is null if it is unchanged. */
  readonly rackId: string | null;
  readonly topics: readonly string[] | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Whether topics that are new to the group are read from their start. */
  readonly readsFromStart: boolean;
}

/** Reads the state from `fromPage` on. With page 0 the sender becomes the owner. */
export interface LoadShareInput extends PartitionRequest {
  readonly kind: 'loadShare';
  readonly leaderEpoch: number;
  readonly fromPage: number;
}

export interface WriteShareInput extends PartitionRequest {
  readonly kind: 'writeShare';
  readonly sequence: number;
  readonly progress: ShareProgress;
  readonly pages: readonly SharePage[];
}

export interface SetShareOffsetsInput extends GroupRequest {
  readonly kind: 'setShareOffsets';
  readonly offsets: readonly { readonly topicId: TopicId; readonly partition: number; readonly offset: number }[];
}

export interface DeleteShareOffsetsInput extends GroupRequest {
  readonly kind: 'deleteShareOffsets';
  readonly topicIds: readonly TopicId[];
}

export type ShareInput =
  | ShareHeartbeatInput
  | LoadShareInput
  | WriteShareInput
  | SetShareOffsetsInput
  | DeleteShareOffsetsInput
  | (GroupRequest & { readonly kind: 'describeShare' });

/** A topic of which a member gets all partitions. */
export interface AssignedTopic {
  readonly topicId: TopicId;
  readonly name: string;
  readonly partitions: number;
}

export interface ShareMemberDetails {
  readonly epoch: number;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted. */
  readonly topics: readonly string[];
}

export interface ShareGroupDescription {
  readonly groupId: string;
  readonly state: 'Empty' | 'Stable';
  readonly epoch: number;
  readonly members: readonly (ShareMemberDetails & { readonly id: string; readonly assigned: AssignedTopic[] })[];
  /** The topics that the group reads or has read. A partition has a head after its first load. */
  readonly topics: readonly (AssignedTopic & { readonly heads: ReadonlyMap<number, ShareHead> })[];
}

export interface ShareReplies {
  readonly shareHeartbeat: {
    readonly error: ErrorCode;
    readonly message?: string;
    readonly memberEpoch: number;
    readonly heartbeatMs: number;
    /** The member's topics; undefined if they are unchanged since its last heartbeat. */
    readonly assignment?: readonly AssignedTopic[] | undefined;
  };
  readonly loadShare:
    | ErrorCode
    | {
        readonly head: ShareHead;
        /** Whether a partition without a position begins at its start, whatever the group's config is. */
        readonly beginsAtStart: boolean;
        readonly pages: readonly SharePage[];
        readonly hasMore: boolean;
      };
  /** THROTTLING_QUOTA_EXCEEDED is a success too, and asks the owner to add no further records. */
  readonly writeShare: ErrorCode;
  readonly setShareOffsets: ErrorCode;
  /** An error of the whole request, or whether the group knew each topic. */
  readonly deleteShareOffsets: ErrorCode | readonly boolean[];
  /** Undefined if there is no such share group. */
  readonly describeShare: ShareGroupDescription | undefined;
}
