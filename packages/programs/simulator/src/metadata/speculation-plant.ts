/** The planted bug in which a node responds from the state after its commands in flight, as if they were committed. */
import { decodeRecords, type MetadataImage, type PlanContext, plan, replayAll } from '@ottla/metadata-core';
import type { ReplicatedLog } from '@ottla/metadata-service';
import type { ClientAccess } from './plant.ts';

/** The commands in flight of each log. */
const underWay = new WeakMap<ReplicatedLog, Uint8Array[]>();

/** Wraps a log to record its commands in flight. `proposed` registers the wrapped log for them. */
export function speculates(log: ReplicatedLog): {
  readonly propose: ReplicatedLog['propose'];
  readonly proposed: (known: ReplicatedLog) => ReplicatedLog;
} {
  const open: Uint8Array[] = [];
  return {
    propose: (bytes) => {
      const ended = log.propose(bytes);
      open.push(bytes);
      void ended.then(() => open.splice(open.indexOf(bytes), 1));
      return ended;
    },
    proposed: (known) => {
      underWay.set(known, open);
      return known;
    },
  };
}

export function respondsFromSpeculation(access: ClientAccess, log: ReplicatedLog): ClientAccess['submit'] {
  return (command, options) => {
    const open = underWay.get(log) ?? [];
    if (command.kind !== 'transact' || open.length === 0) return access.submit(command, options);
    const { records, reply } = plan(speculative(access.image(), open), command, context);
    if (records.length > 0) return access.submit(command, options);
    return Promise.resolve({ kind: 'committed', reply: reply as never, position: 0 as never });
  };
}

function speculative(image: MetadataImage, open: readonly Uint8Array[]): MetadataImage {
  return open.reduce((before, bytes) => replayAll(before, decodeRecords(bytes)), image);
}

/** Transactions do not use this context. */
const context: PlanContext = {
  randomTopicId: () => '' as never,
  placementStart: () => 0,
  node: { brokerId: 0 as never, texts: new Map() },
};
