/**
 * The metrics of the quorum on this node. All of them are read at each scrape, except for the duration of syncs, so
 * entries are not counted one by one.
 */
import type { Counter, Histogram, Metrics } from '@ottla/base';
import type { QuorumNode } from '@ottla/raft-node';

/** Upper bounds for the duration of a sync in seconds: from a disk with its own cache to one with problems. */
const syncBucketsSeconds: readonly number[] = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5,
];

/** The member; undefined before its start. */
type Member = () => QuorumNode | undefined;

export class QuorumMetrics {
  readonly syncSeconds: Histogram;
  readonly #metrics: Metrics;

  constructor(metrics: Metrics) {
    this.#metrics = metrics;
    this.syncSeconds = metrics.histogram({
      name: 'ottla_raft_sync_seconds',
      help: 'Duration of one synced write to the metadata log. Every metadata change waits for such a write.',
      buckets: syncBucketsSeconds,
    });
  }

  /** Declares the metrics of the member. Before its start they have no values. */
  watch(member: Member): void {
    declareStatus(this.#metrics, member);
    declareFollowers(this.#metrics, member);
    declareCounts(this.#metrics, member);
  }
}

function declareStatus(metrics: Metrics, member: Member): void {
  const single = (name: string, help: string, read: (node: QuorumNode) => number): void => {
    metrics.reading({ name: `ottla_raft_${name}`, help }, (report) => {
      const node = member();
      if (node !== undefined) report(read(node));
    });
  };
  single('term', 'The Raft term of this node in the metadata quorum.', (node) => node.status().term);
  single('is_leader', '1 if this node is the metadata leader, otherwise 0.', (node) =>
    node.status().role === 'leader' ? 1 : 0,
  );
  single(
    'leader_id',
    'The id of the metadata leader, as known to this node; -1 if it knows of none.',
    (node) => node.status().leader ?? -1,
  );
  single('commit_index', 'The commit index of the metadata log on this node.', (node) => node.status().commit);
  single(
    'applied_index',
    'The index of the last metadata log entry that this node has applied.',
    (node) => node.applied,
  );
  single('apply_lag_entries', 'Committed entries that this node has not applied yet.', (node) =>
    Math.max(0, node.status().commit - node.applied),
  );
  single('last_index', 'The index of the last metadata log entry on this node.', (node) => node.status().lastIndex);
  single('log_entries', 'Entries since the newest snapshot on this node.', (node) => {
    const { lastIndex, snapshotIndex } = node.status();
    return lastIndex - snapshotIndex;
  });
  single(
    'log_bytes',
    'Size of the metadata log entries on this node, including some that the snapshot already covers.',
    (node) => node.status().logBytes,
  );
  single(
    'proposals_in_flight',
    'Changes that this node proposed as leader and whose result is not known yet.',
    (node) => node.openProposals,
  );
  single('voters', 'Voters of the metadata quorum.', (node) => node.status().membership.voters.length);
  single(
    'learners',
    'Non-voting members: broker-only nodes and new members.',
    (node) => node.status().membership.learners.length,
  );
}

/** Values that only the leader has. Other nodes do not have these series. */
function declareFollowers(metrics: Metrics, member: Member): void {
  metrics.reading(
    {
      name: 'ottla_raft_follower_lag_entries',
      help: 'On the leader: committed entries that another member has not confirmed as durable, by node.',
      labels: ['node'],
    },
    (report) => {
      const status = member()?.status();
      for (const { id, match } of status?.followers ?? [])
        report(Math.max(0, (status?.commit ?? 0) - match), String(id));
    },
  );
  metrics.reading(
    {
      name: 'ottla_raft_follower_silence_seconds',
      help: 'On the leader: time since the last message from another member, by node.',
      labels: ['node'],
    },
    (report) => {
      const node = member();
      for (const { id, ticksSinceContact } of node?.status().followers ?? [])
        report((ticksSinceContact * (node?.tickMs ?? 0)) / 1000, String(id));
    },
  );
}

/** The member counts these itself. Each scrape adds the difference since the last one. */
function declareCounts(metrics: Metrics, member: Member): void {
  const elections = metrics.counter({
    name: 'ottla_raft_elections_total',
    help: 'Elections that this node started.',
  });
  const leaders = metrics.counter({
    name: 'ottla_raft_leader_changes_total',
    help: 'New metadata leaders that this node has seen.',
  });
  const snapshots = metrics.counter({
    name: 'ottla_raft_snapshots_total',
    help: 'Metadata snapshots, by action: written on this node, sent to another node, installed from another node.',
    labels: ['kind'],
  });
  const drops = metrics.counter({
    name: 'ottla_raft_peer_drops_total',
    help: 'How often messages to another node were dropped, because too many were waiting or the stream failed, by node.',
    labels: ['node'],
  });
  const grow = [growth(elections), growth(leaders)] as const;
  const kinds = ['written', 'sent', 'installed'].map((kind) => growth(snapshots, { kind }));
  const peers = new Map<number, (value: number) => void>();
  metrics.beforeScrape(() => {
    const counts = member()?.counts;
    if (counts === undefined) return;
    grow[0](counts.electionsBegun);
    grow[1](counts.leaderChanges);
    for (const [at, value] of [counts.snapshotsWritten, counts.snapshotsSent, counts.snapshotsInstalled].entries())
      kinds[at]?.(value);
    for (const [id, value] of counts.dropsByPeer) {
      const count = peers.getOrInsertComputed(id, () => growth(drops, { node: String(id) }));
      count(value);
    }
  });
}

/** Returns a function that takes a running total, and adds its increase since the last call to the counter. */
function growth<Label extends string>(
  counter: Counter<Label>,
  labels?: Readonly<Record<Label, string>>,
): (value: number) => void {
  let before = 0;
  return (value) => {
    counter.add(value - before, labels);
    before = value;
  };
}
