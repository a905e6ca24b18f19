/**
 * Planted bugs of the metadata cluster. Each wraps an interface between the service and its ports, or between the
 * service and its clients. The checks must find each of these deliberate bugs; its `swarm` overrides the drawn configuration to help.
 */
import { changedFiles, type FileSystem } from '@ottla/base';
import type { Watch } from '@ottla/metadata-core';
import type { CommittedEntry, LogFollower, LogSnapshot, ReplicatedLog } from '@ottla/metadata-service';
import { foundingService, MeetVerdict } from '@ottla/rpc';
import { changedPort } from '../plants/changed-port.ts';
import { interceptCalls } from '../plants/rewrite-calls.ts';
import { withoutSyncs } from '../plants/store-plants.ts';
import type { MetadataPlant } from './plant.ts';
import { respondsFromSpeculation, withCommandsInFlight } from './speculation-plant.ts';
import { lateSnapshots } from './trim-plant.ts';

export const metadataPlants: readonly MetadataPlant[] = [
  {
    name: 'read-without-read-index',
    mistake: 'a read returns the state of this node without a read index from the leader (FAULT-22, FAULT-23)',
    access: (access) => changedPort(access, { caughtUp: () => Promise.resolve(true) }),
  },
  {
    name: 'unverified-replies',
    mistake: 'a reply without a change is returned without a check that this node is still the leader',
    log: (log) => changedPort(log, { caughtUp: () => Promise.resolve(true) }),
    swarm: { faults: ['pause', 'isolate'], faultEveryMs: 300 },
  },
  {
    name: 'reply-before-commit',
    mistake: 'a command is acknowledged when it is proposed',
    log: (log) =>
      changedPort(log, {
        propose: (bytes) => {
          void log.propose(bytes);
          return Promise.resolve({ kind: 'committed', position: (log.member?.status().lastIndex ?? 0) as never });
        },
      }),
  },
  {
    name: 'unknown-reported-as-refused',
    mistake: 'a command whose leader was deposed is reported as refused',
    log: (log) =>
      changedPort(log, {
        propose: async (bytes) => {
          const ended = await log.propose(bytes);
          return ended.kind === 'unknown' ? { kind: 'refused', reason: 'notLeader' } : ended;
        },
      }),
    swarm: { faults: ['isolate', 'power-loss', 'transfer'], faultEveryMs: 300 },
  },
  {
    name: 'speculative-replies',
    mistake: 'a reply without a change is returned before the commands on which it was planned are committed',
    log: withCommandsInFlight,
    access: (access, log) => changedPort(access, { submit: respondsFromSpeculation(access, log) }),
    swarm: { faults: ['isolate', 'power-loss', 'transfer'], faultEveryMs: 300 },
  },
  {
    name: 'skipped-entry',
    mistake: 'a node sometimes does not apply an entry',
    log: (log, chance) =>
      changedFollower(log, (follower) => ({
        committed: (entries) => {
          follower.committed(entries.filter(() => !chance.chance(0.002)));
        },
      })),
  },
  {
    name: 'snapshot-with-older-state',
    mistake: 'a snapshot has less data than its position says',
    log: (log) => changedPort(log, { saveSnapshot: savesOlderState(log) }),
    swarm: { faults: ['power-loss', 'clean-stop', 'snapshot'], snapshotEveryMs: 400, retainedEntries: 2 },
  },
  {
    name: 'fast-session-clock',
    mistake: 'the clock of sessions runs three times too fast',
    clock: (clock) => ({ monotonicMs: () => clock.monotonicMs() * 3, wallMs: () => clock.wallMs() }),
    swarm: { faults: [] },
  },
  {
    name: 'keep-alives-ignored',
    mistake: 'a keep-alive is confirmed, but does not reach the session clock',
    access: (access) => changedPort(access, { keepAlive: () => Promise.resolve('alive') }),
  },
  {
    name: 'watch-resumes-too-late',
    mistake: 'a resumed watch starts with the next change',
    access: (access) =>
      changedPort(access, {
        watch: (filter, _after, ready) => access.watch(filter, access.image().coordination.revision, ready),
      }),
  },
  {
    name: 'restarted-watch-without-a-key',
    mistake: 'a watch that restarts does not get one key',
    access: (access) =>
      changedPort(access, {
        watch: (filter, after, ready) => withoutFirstKey(access.watch(filter, after, ready)),
      }),
  },
  {
    name: 'unsynced-entries',
    mistake: 'entries and votes are confirmed before they are synced (FAULT-14, FAULT-16)',
    keyValueStores: withoutSyncs,
    swarm: { faults: ['power-loss', 'power-loss-of-all'], faultEveryMs: 300 },
  },
  {
    name: 'entries-deleted-before-snapshot',
    mistake: 'entries are deleted before the snapshot that covers them is durable',
    keyValueStores: lateSnapshots,
    swarm: { faults: ['power-loss', 'power-loss-of-all'], faultEveryMs: 300, snapshotEveryMs: 400, retainedEntries: 2 },
  },
  {
    name: 'wiped-node-votes',
    mistake: 'an initial voter whose store is empty starts as if it were new, without asking the others (FAULT-27)',
    files: forgettingFirstStart,
    rpc: (rpc) =>
      interceptCalls(rpc, foundingService.meet, () => Promise.resolve({ verdict: MeetVerdict.remembered, reason: '' })),
    trustsEmptyDisks: true,
    swarm: { initialVoters: 3, faults: ['wipe'], faultEveryMs: 300 },
  },
  {
    name: 'checksums-not-verified',
    mistake: 'damaged values are treated as valid',
    crc32c: () => 0,
    swarm: { faults: ['bit-flip', 'power-loss'], faultEveryMs: 300 },
  },
];

/** `node.json` records that the node has created its store, and has had peers. Without both, an empty store looks like a new one. */
function forgettingFirstStart(files: FileSystem): FileSystem {
  const readFile = async (path: string): Promise<Uint8Array> => {
    const bytes = await files.readFile(path);
    if (!path.endsWith('/node.json')) return bytes;
    const identity = JSON.parse(new TextDecoder().decode(bytes)) as object;
    return new TextEncoder().encode(JSON.stringify({ ...identity, initialised: false, peers: undefined }));
  };
  return changedFiles(files, { readFile });
}

function withoutFirstKey(watch: Watch | undefined): Watch | undefined {
  if (watch === undefined) return undefined;
  return changedPort(watch, {
    take: () => {
      const batch = watch.take();
      return batch?.restarted === true ? { ...batch, keys: batch.keys.slice(1) } : batch;
    },
  });
}

/** Replaces some of the functions that a log calls. */
export function changedFollower(
  log: ReplicatedLog,
  change: (follower: LogFollower) => Partial<LogFollower>,
): ReplicatedLog {
  return changedPort(log, {
    start: (follower) =>
      log.start({
        installSnapshot: (snapshot) => follower.installSnapshot(snapshot),
        isReadable: (pieces) => follower.isReadable(pieces),
        committed: (entries: readonly CommittedEntry[]) => follower.committed(entries),
        leadershipChanged: (leadership) => follower.leadershipChanged(leadership),
        peerChanged: (id, state) => follower.peerChanged(id, state),
        failed: (error) => follower.failed(error),
        ...change(follower),
      }),
  });
}

function savesOlderState(log: ReplicatedLog): ReplicatedLog['saveSnapshot'] {
  let before: LogSnapshot | undefined;
  return (snapshot) => {
    const { pieces } = before ?? snapshot;
    before = snapshot;
    return log.saveSnapshot({ ...snapshot, pieces });
  };
}
