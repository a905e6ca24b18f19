/**
 * The interface between a broker and the metadata. `MetadataService` implements it. A broker does not use the Raft log.
 */
import { ErrorCode, type MetadataOffset, outcome, type ProtocolOutcome } from '@ottla/base';
import type { BalancerAccess } from './balancer/balancer-access.ts';
import type { MetadataCommand, ReplyTo } from './command.ts';
import type { Watch, WatchFilter } from './coordination/watch.ts';
import type { MetadataDelta } from './delta.ts';
import type { MetadataImage } from './image.ts';
import type { QuorumAccess } from './quorum/quorum-access.ts';
import type { Revision } from './state/revision.ts';
import type { KeepAliveResult, SessionId } from './state/session.ts';

/** The response to a request that has not begun, because `caughtUp` returned false. The code makes a client try another node. */
export const noMetadataLeader: ProtocolOutcome = outcome(
  ErrorCode.NOT_CONTROLLER,
  'No metadata leader can be reached at the moment; try again shortly.',
);

export interface MetadataAccess {
  /** The Raft quorum that stores the metadata. */
  readonly quorum: QuorumAccess;
  readonly balancer: BalancerAccess;
  /** The newest committed image. */
  image(): MetadataImage;
  /** The position of the image: the first log position that it does not contain. */
  position(): MetadataOffset;
  /**
   * Subscribes to the metadata. Calls the publisher immediately with the whole image as a delta from empty. Then calls
   * it for each group of committed commands, in order, before their replies are sent. Returns a function that ends the
   * subscription.
   */
  subscribe(publisher: MetadataPublisher): () => void;
  /**
   * Sends a command to the metadata leader. Resolves when it is committed and in the image of this node, or refused.
   * Never rejects. If an earlier command had the same `requestId`, returns its result while that is stored.
   */
  submit<Command extends MetadataCommand>(
    command: Command,
    options?: { readonly requestId?: string },
  ): Promise<SubmitResult<ReplyTo<Command>>>;
  /**
   * Resolves with true when the image contains all changes that any node acknowledged before the call. Reads of the
   * image are then linearizable. Resolves with false if no leader has confirmed it; retry then. Never rejects.
   */
  caughtUp(): Promise<boolean>;
  /** A keep-alive of a session. Never rejects. */
  keepAlive(session: SessionId): Promise<KeepAliveResult>;
  /**
   * The milliseconds until each of these sessions ends without another keep-alive, from the leader; undefined for an
   * unknown session. Resolves to undefined if no leader responded. Never rejects.
   */
  timeLeft(sessions: readonly SessionId[]): Promise<readonly (number | undefined)[] | undefined>;
  /**
   * Watches the changes after a revision. `ready` is called when there are new changes to take. Returns undefined if
   * there are too many watches.
   */
  watch(filter: WatchFilter, afterRevision: Revision, ready: () => void): Watch | undefined;
}

/** Receives a committed change. An exception is a bug and stops the service. */
export type MetadataPublisher = (delta: MetadataDelta, image: MetadataImage, position: MetadataOffset) => void;

/**
 * `committed`: the reply is valid. Its items may still contain errors. `refused`: the command had no effect and never
 * will. `unknown`: the command may have taken effect or still will.
 */
export type SubmitResult<Reply> =
  | { readonly kind: 'committed'; readonly reply: Reply; readonly position: MetadataOffset }
  | { readonly kind: 'refused'; readonly outcome: ProtocolOutcome }
  | { readonly kind: 'unknown'; readonly outcome: ProtocolOutcome };
