/**
 * Ties the vote of a node to one data directory (KIP-853). A voter that starts with an empty disk has forgotten its entries, so it would
 * vote for a candidate that lacks committed ones.
 *
 * INV-DIRECTORY-1: a vote or an acknowledgement counts only if it comes from the directory in the membership.
 */
import { type Membership, type Message, membersOf, type NodeId } from '@ottla/raft-core';

export interface VoterDirectoriesOptions {
  /** The id of the data directory of this node. */
  readonly own: string;
  /** False while the cluster may have nodes that cannot read directories in a membership. */
  readonly mayRecord: () => boolean;
}

/**
 * The messages that count only from the recorded directory: votes and acknowledgements. Requests pass from any directory. If node 3 was
 * down while node 2 got a new disk, only the appends of node 2 as the leader can tell it about that.
 */
const isCounted: Readonly<Record<Message['kind'], boolean>> = {
  preVote: false,
  preVoteReply: true,
  vote: false,
  voteReply: true,
  append: false,
  appendAccepted: true,
  appendRejected: true,
  heartbeat: false,
  heartbeatReply: true,
  commitNotice: false,
  snapshotChunk: false,
  snapshotReply: true,
  timeoutNow: false,
  newerTerm: false,
  readRequest: false,
  readReply: false,
};

export class VoterDirectories {
  readonly #options: VoterDirectoriesOptions;
  /** The directory from which each member has last sent a message. */
  readonly #lastDirectories = new Map<NodeId, string>();

  constructor(id: NodeId, options: VoterDirectoriesOptions) {
    this.#options = options;
    this.#lastDirectories.set(id, options.own);
  }

  /** The directories that the next membership change may record. It does not replace those that the membership has already. */
  get recordable(): ReadonlyMap<NodeId, string> {
    return this.#options.mayRecord() ? this.#lastDirectories : new Map();
  }

  /** Whether Raft may get this message. It also notes the sender's directory if the membership has none for it yet. */
  accepts({ kind, from }: Message, directoryId: string | undefined, membership: Membership): boolean {
    const stored = membership.directories?.get(from);
    if (stored !== undefined) return stored === directoryId || !isCounted[kind];
    if (directoryId && this.#lastDirectories.get(from) !== directoryId && membersOf(membership).includes(from))
      this.#lastDirectories.set(from, directoryId);
    return true;
  }
}
