/** Creates messages from this node. */
import type { NodeId } from '../ids.ts';
import type { Message } from '../messages/message.ts';
import type { RaftState } from './raft-state.ts';

type WithoutEnvelope<One> = One extends Message ? Omit<One, 'from' | 'to' | 'term'> : never;

/** A message without sender, receiver and term. */
export type Content = WithoutEnvelope<Message>;

/** Sends a message with the current term. Votes and confirmations wait until the write of this turn is durable. */
export function send(raft: RaftState, to: NodeId, content: Content): void {
  sendIn(raft, raft.term, to, content);
}

/** Sends a message with another term. A pre-vote has the next term. */
export function sendIn(raft: RaftState, term: RaftState['term'], to: NodeId, content: Content): void {
  const message = { ...content, from: raft.id, to, term } as Message;
  if (raft.rules.waitsForDisk(message.kind)) raft.outbox.hold(message);
  else raft.outbox.send(message);
}
