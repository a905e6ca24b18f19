/** The planted bug in which a node responds from the state after its commands in flight, as if they were committed. */
import { decodeRecords, type MetadataImage, type PlanContext, plan, replayAll } from '@ottla/metadata-core';
import type { ReplicatedLog } from '@ottla/metadata-service';
import { changedPort } from '../plants/changed-port.ts';
import type { ClientAccess } from './plant.ts';

/** The commands in flight of each log. */
const inFlightByLog = new WeakMap<ReplicatedLog, Uint8Array[]>();

/** Wraps a log to record its commands in flight. */
export function withCommandsInFlight(log: ReplicatedLog): ReplicatedLog {
  const inFlight: Uint8Array[] = [];
  const propose: ReplicatedLog['propose'] = (bytes) => {
    const ended = log.propose(bytes);
    inFlight.push(bytes);
    void ended.then(() => inFlight.splice(inFlight.indexOf(bytes), 1));
    return ended;
  };
  const wrapped = changedPort(log, { propose });
  inFlightByLog.set(wrapped, inFlight);
  return wrapped;
}

export function respondsFromSpeculation(access: ClientAccess, log: ReplicatedLog): ClientAccess['submit'] {
  return (command, options) => {
    const inFlight = inFlightByLog.get(log) ?? [];
    if (command.kind !== 'transact' || inFlight.length === 0) return access.submit(command, options);
    const { records, reply } = plan(speculative(access.image(), inFlight), command, context);
    if (records.length > 0) return access.submit(command, options);
    return Promise.resolve({ kind: 'committed', reply: reply as never, position: 0 as never });
  };
}

function speculative(image: MetadataImage, inFlight: readonly Uint8Array[]): MetadataImage {
  return inFlight.reduce((before, bytes) => replayAll(before, decodeRecords(bytes)), image);
}

/** Transactions do not use this context. */
const context: PlanContext = {
  randomTopicId: () => '' as never,
  placementStart: () => 0,
  node: { brokerId: 0 as never, texts: new Map() },
};
