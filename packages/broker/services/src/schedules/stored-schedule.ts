/**
 * A schedule in the metadata: a key with JSON, which only brokers may write. So a change and a run are compare-and-set
 * on one value.
 */
import { ErrorCode, outcome, type ProtocolOutcome, type TopicId } from '@ottla/base';
import { type KeyState, listKeys, type MetadataAccess, type MetadataImage } from '@ottla/metadata-core';
import { schedulesMax } from '../limits.ts';
import { submit } from '../submit.ts';
import type { Times } from './planned-times.ts';

export const schedulesPrefix = '/__schedules/';

/** A run that a leader has claimed. If its record is in the partition, it is at or behind `offset`. */
export interface ClaimedRun {
  readonly plannedMs: number;
  /** The earlier runs that this one replaces. */
  readonly missed: number;
  readonly offset: number;
  /** Set where a later leader might not find the record: on compacted topics, and before a change of the partition. */
  readonly isWritten?: true;
  /** The partition and key of the run, if the schedule has got another key since the claim. */
  readonly before?: Pick<StoredSchedule, 'partition' | 'key'>;
}

export interface StoredSchedule extends Times {
  readonly topicId: TopicId;
  readonly partition: number;
  /** In base64. */
  readonly key: string | null;
  readonly value: string | null;
  /** From feature level 10 on. */
  readonly options?:
    | { readonly headers: Readonly<Record<string, string>>; readonly skipIfUnfinished: boolean }
    | undefined;
  /** From feature level 11 on: a restore has added the schedule when it replaced this topic, which lacked it. */
  readonly absentFrom?: TopicId | undefined;
  readonly nextMs: number;
  readonly runsPerSecond: number;
  readonly last: ClaimedRun | null;
}

/** The partition and the key of the next record, which may be that of the last claim. */
export function destinationOf(schedule: StoredSchedule): Pick<StoredSchedule, 'partition' | 'key'> {
  const before = schedule.last?.isWritten === true ? undefined : schedule.last?.before;
  // The topic may have begun to demand a key.
  return { partition: (before ?? schedule).partition, key: before?.key ?? schedule.key };
}

export function schedulePath(topicId: TopicId, name: string): string {
  return `${schedulesPrefix}${topicId}/${name}`;
}

export function scheduleKeys(image: MetadataImage): readonly KeyState[] {
  return listKeys(image, { prefix: schedulesPrefix, after: undefined, limit: schedulesMax }).keys;
}

/** Undefined if the key is no schedule: a client of an earlier version may have written it. */
export function readSchedule(key: KeyState | undefined): StoredSchedule | undefined {
  try {
    const stored = key && (JSON.parse(new TextDecoder().decode(key.value)) as StoredSchedule | null);
    return stored && schedulePath(stored.topicId, stored.name) === key.path ? stored : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Replaces or deletes the key, if it still is as `before`. False if it is not. A schedule with another topic moves to a free path. */
export async function storeSchedule(
  metadata: MetadataAccess,
  path: string,
  before: KeyState | undefined,
  after: StoredSchedule | undefined,
): Promise<boolean | ProtocolOutcome> {
  const value = after && new TextEncoder().encode(JSON.stringify(after));
  const target = after === undefined ? path : schedulePath(after.topicId, after.name);
  const isAt = (at: string, number: number) =>
    ({ kind: 'number', path: at, of: 'modRevision', is: 'equal', number }) as const;
  const result = await submit(metadata, {
    kind: 'transact',
    conditions: [isAt(path, before?.modRevision ?? 0), ...(target === path ? [] : [isAt(target, 0)])],
    operations: [
      ...(value === undefined || target !== path ? [{ kind: 'delete', path } as const] : []),
      ...(value === undefined
        ? []
        : [{ kind: 'put', path: target, value, sequential: false, session: undefined } as const]),
    ],
    otherwise: [],
  });
  if (!result.ok) return result.outcome;
  const { code, message } = result.reply.outcome;
  return code === ErrorCode.NONE ? result.reply.held : outcome(code, message);
}

export function toBase64(bytes: Uint8Array | undefined): string | null {
  return bytes === undefined ? null : Buffer.from(bytes).toString('base64');
}

export function fromBase64(text: string | null): Uint8Array | undefined {
  // The copy is a plain array, apart from the memory that small Buffers share.
  return text === null ? undefined : new Uint8Array(Buffer.from(text, 'base64'));
}
