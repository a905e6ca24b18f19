/**
 * Converts the core's messages to and from protobuf. Invalid messages become undefined and are dropped, which Raft
 * tolerates.
 */
import {
  type Entry,
  type EntryId,
  type LogIndex,
  type Membership,
  type Message,
  type NodeId,
  plus,
  type Snapshot,
  type Term,
} from '@ottla/raft-core';
import type { RaftEntry, RaftEntryId, RaftMembership, RaftMessage, RaftSnapshot } from '@ottla/rpc';
import { wireNumberEnd } from '../limits.ts';

type Content = NonNullable<RaftMessage['content']>;

export function toWire(message: Message): RaftMessage {
  const { from, to, term } = message;
  return { from, to, term, content: contentOf(message) };
}

/**
 * Returns the message. Returns undefined if fields are missing, a number is out of range, or a later version has sent
 * an unknown message.
 */
export function fromWire({ from, to, term, content }: RaftMessage): Message | undefined {
  const body = content === undefined ? undefined : bodyOf(content);
  if (body === undefined) return undefined;
  const message = { ...body, from: from as NodeId, to: to as NodeId, term: term as Term } as Message;
  return isInBounds(message) ? message : undefined;
}

/** Whether all numbers in the message, at any depth, are from 0 to below the bound. Bytes are skipped. */
function isInBounds(value: unknown): boolean {
  if (typeof value === 'number') return value >= 0 && value < wireNumberEnd;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return true;
  if (value instanceof Map) return [...value.keys()].every(isInBounds);
  return Object.values(value).every(isInBounds);
}

function contentOf(message: Message): Content {
  switch (message.kind) {
    case 'preVote':
      return { kind: 'preVote', value: message.last };
    case 'vote':
      return { kind: 'vote', value: message };
    case 'preVoteReply':
    case 'voteReply':
      return { kind: message.kind, value: message.granted };
    case 'append': {
      const { previous, entries, commit } = message;
      return { kind: 'append', value: { previous, entries: entries.map(entryToWire), commit } };
    }
    case 'appendAccepted':
      return { kind: 'appendAccepted', value: message.match };
    case 'heartbeatReply':
      return { kind: 'heartbeatReply', value: message.round };
    case 'commitNotice':
      return { kind: 'commitNotice', value: message.commit };
    case 'snapshotChunk': {
      const { snapshot, offset, bytes } = message;
      return { kind: 'snapshotChunk', value: { snapshot: snapshotToWire(snapshot), offset, bytes } };
    }
    case 'timeoutNow':
      return { kind: 'campaignNow' };
    case 'newerTerm':
      return { kind: 'newerTerm' };
    case 'appendRejected':
      return { kind: 'appendRejected', value: message };
    case 'heartbeat':
      return { kind: 'heartbeat', value: message };
    case 'snapshotReply':
      return { kind: 'snapshotReply', value: message };
    case 'readRequest':
      return { kind: 'readRequest', value: message };
    case 'readReply':
      return { kind: 'readReply', value: message };
  }
}

/** All fields except those of the envelope. */
function bodyOf(content: Content): object | undefined {
  switch (content.kind) {
    case 'preVote':
      return { kind: 'preVote', last: entryIdOf(content.value) };
    case 'vote': {
      const { last, transfer } = content.value;
      return last === undefined ? undefined : { kind: 'vote', last: entryIdOf(last), transfer };
    }
    case 'preVoteReply':
    case 'voteReply':
      return { kind: content.kind, granted: content.value };
    case 'append':
      return appendOf(content.value);
    case 'appendAccepted':
      return { kind: 'appendAccepted', match: content.value };
    case 'appendRejected': {
      const { rejected, hint } = content.value;
      return hint === undefined ? undefined : { kind: 'appendRejected', rejected, hint: entryIdOf(hint) };
    }
    case 'heartbeatReply':
      return { kind: 'heartbeatReply', round: content.value };
    case 'commitNotice':
      return { kind: 'commitNotice', commit: content.value };
    case 'snapshotChunk': {
      const { snapshot: sent, offset, bytes } = content.value;
      const snapshot = sent === undefined ? undefined : snapshotOf(sent);
      return snapshot === undefined ? undefined : { kind: 'snapshotChunk', snapshot, offset, bytes };
    }
    case 'campaignNow':
      return { kind: 'timeoutNow' };
    case 'newerTerm':
      return { kind: 'newerTerm' };
    case 'heartbeat':
    case 'snapshotReply':
    case 'readRequest':
      return { kind: content.kind, ...content.value };
    case 'readReply': {
      const { life, read, index } = content.value;
      return { kind: 'readReply', life, read, index };
    }
  }
}

function appendOf({ previous, entries, commit }: Extract<Content, { kind: 'append' }>['value']): object | undefined {
  if (previous === undefined) return undefined;
  const entryId = entryIdOf(previous);
  const decoded: Entry[] = [];
  for (const entry of entries) {
    const one = entryOf(entry, plus(entryId.index, decoded.length + 1));
    if (one === undefined) return undefined;
    decoded.push(one);
  }
  return { kind: 'append', previous: entryId, entries: decoded, commit };
}

function entryToWire(entry: Entry): RaftEntry {
  const { term } = entry;
  if (entry.kind === 'command') return { term, content: { kind: 'command', value: entry.bytes } };
  if (entry.kind === 'noop') return { term, content: { kind: 'noop' } };
  return { term, content: { kind: 'membership', value: membershipToWire(entry.membership) } };
}

function entryOf({ term, content }: RaftEntry, index: LogIndex): Entry | undefined {
  const entryId = { index, term: term as Term };
  if (content?.kind === 'command') return { ...entryId, kind: 'command', bytes: content.value };
  if (content?.kind === 'noop') return { ...entryId, kind: 'noop' };
  if (content?.kind === 'membership') return { ...entryId, kind: 'membership', membership: membersOf(content.value) };
  return undefined;
}

function membershipToWire({ voters, outgoing, learners, labels, directories }: Membership): RaftMembership {
  return { voters, outgoing, learners, labels: labelsToWire(labels), directories: labelsToWire(directories) };
}

function labelsToWire(labels: Membership['directories']): RaftMembership['labels'] {
  return [...(labels ?? [])].map(([nodeId, label]) => ({ nodeId, label }));
}

function membersOf({ voters, outgoing, learners, labels, directories }: RaftMembership): Membership {
  return {
    voters: voters as readonly NodeId[],
    outgoing: outgoing as readonly NodeId[],
    learners: learners as readonly NodeId[],
    labels: labelsOf(labels),
    ...(directories.length > 0 && { directories: labelsOf(directories) }),
  };
}

function labelsOf(labels: RaftMembership['labels']): Membership['labels'] {
  return new Map(labels.map(({ nodeId, label }) => [nodeId as NodeId, label]));
}

function snapshotToWire({ index, term, bytes, membership }: Snapshot): RaftSnapshot {
  return { last: { index, term }, length: bytes, membership: membershipToWire(membership) };
}

function snapshotOf({ last: entryId, length, membership }: RaftSnapshot): Snapshot | undefined {
  if (entryId === undefined || membership === undefined) return undefined;
  return { ...entryIdOf(entryId), bytes: length, membership: membersOf(membership) };
}

function entryIdOf({ index, term }: RaftEntryId): EntryId {
  return { index: index as LogIndex, term: term as Term };
}
