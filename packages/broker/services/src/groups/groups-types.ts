import type { ErrorCode } from '@ottla/base';
import type { FetchedOffset, GroupInput, GroupReplies, RequestId } from '@ottla/coordinators';
import type { TopicReference } from '@ottla/metadata-core';
import type { Submitted } from '@ottla/partitions';

/** A request of a client about one group. */
export type GroupRequestKind = Exclude<keyof GroupReplies, 'list' | 'listShares'>;

/** The content of a request. */
export type GroupRequest<Kind extends GroupRequestKind> = Omit<Extract<GroupInput, { kind: Kind }>, 'kind' | 'to'>;

/** A request with the function that creates the input of the coordinator. */
export interface GroupQuestion<Kind extends GroupRequestKind> {
  readonly kind: Kind;
  readonly groupId: string;
  readonly input: (to: RequestId) => GroupInput;
}

/** A partition for which a client commits, fetches or deletes an offset. */
export interface OffsetItem {
  readonly topic: TopicReference;
  readonly partition: number;
}

export interface CommitItem extends OffsetItem {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

/** OffsetCommit with topics as the client names them. */
export interface CommitRequest extends Omit<GroupRequest<'commitOffsets'>, 'offsets'> {
  readonly offsets: readonly CommitItem[];
}

/** OffsetFetch of one group, with topics as the client names them. */
export interface FetchOffsetsRequest extends Omit<GroupRequest<'fetchOffsets'>, 'partitions'> {
  readonly partitions: readonly OffsetItem[] | 'all';
  /** The member that fetches, if it has server-side assignment. */
  readonly member?: { readonly id: string; readonly epoch: number } | undefined;
}

/** OffsetDelete, with topics as the client names them. */
export interface DeleteOffsetsRequest extends Omit<GroupRequest<'deleteOffsets'>, 'partitions'> {
  readonly partitions: readonly OffsetItem[];
}

/** A committed offset, or the reason why it cannot be fetched. */
export interface OffsetResult extends FetchedOffset {
  readonly error: ErrorCode;
}

/** A broker that coordinates groups, or the reason why it is unknown. */
export interface GroupCoordinatorNode {
  readonly error: ErrorCode;
  readonly message: string;
  /** -1 if it is unknown. */
  readonly nodeId: number;
  /** The partition of `__consumer_offsets` that the group belongs to; -1 if it is unknown. */
  readonly partition: number;
}

/** The result of a request as a promise. If the client disconnects meanwhile, the result is dropped. */
export function resultOf<Reply>(
  ask: (respond: (result: Submitted<Reply>) => void) => unknown,
): Promise<Submitted<Reply>> {
  return new Promise((resolve) => void ask(resolve));
}
