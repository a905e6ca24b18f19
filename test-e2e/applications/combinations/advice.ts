/** The messages that may explain a result which is not exact. Any other such result fails the suite. */

export interface Advice {
  /**
   * Where the message must appear.
   * - `refused`: in the output of a command that has failed.
   * - `stopped`: in the error with which the application, or one of its calls, has ended.
   * - `named`: in the output of the operation or of `ottla doctor`, or in a warning of the application or a node.
   */
  readonly verdict: 'refused' | 'stopped' | 'named';
  readonly message: RegExp;
  /** It prevents harm, so it is followed right after the operation. */
  readonly isUrgent?: boolean;
  /** For the manual: what happens, and what to do. */
  readonly text: string;
}

export const advice: Readonly<Record<string, Advice>> = {
  'stale position': {
    verdict: 'stopped',
    message: /^(writer|reader): (?=.*read (?:it|the key) from its beginning)/i,
    text: 'A call with a position that the topic does not have throws. Discard what you have stored about the key, and read it from its beginning.',
  },
  'deleted events': {
    verdict: 'stopped',
    message: /pass skipDeleted: true/,
    text: 'A read from a position throws, because later records are deleted. `skipDeleted: true` continues without them.',
  },
  'cut history': {
    verdict: 'named',
    message: /keys\.history\.cut|key index keeps only the last record/,
    text: 'Histories lack their earlier records. The command says so, or the reader logs `keys.history.cut`.',
  },
  reset: {
    verdict: 'stopped',
    message: /ottla (streams reset \w+)/,
    text: 'The state does not fit the topics. `ottla streams reset APPLICATION --execute` computes it again from the records that the inputs have.',
  },
  'missed records': {
    verdict: 'named',
    message: /(consumer|streams)\.records\.missed/,
    text: 'Unread records were deleted. The application logs their offsets, and continues after them.',
  },
  'expired offsets': {
    verdict: 'named',
    message: /group\.offsets\.expired/,
    text: 'After seven days without members, a group has lost its offsets, and the topic its unread records. `ottla doctor` names the group, and the node logs its offsets as `group.offsets.expired`. Raise `offsets.retention.minutes` and `retention.ms` before a long pause.',
  },
  compacted: {
    verdict: 'named',
    message: /behind get only the last record of each key/,
    text: 'The command says that a reader which is behind gets only the last record of each key. Let readers catch up first.',
  },
  'no positions': {
    verdict: 'named',
    message: /consumer groups lose their positions/,
    text: 'The command says that groups lose their positions. With `earliest`, they process the restored records once more. `--groups` avoids that.',
  },
  'expired id': {
    verdict: 'stopped',
    message: /the id has expired \(transactional\.id\.expiration\.ms\); close this one/,
    text: 'A transactional id expires after seven days without a transaction. Close the producer and create a new one. Nothing is lost or repeated. A source renews its id every hour, so it meets this only after a jump of the clock, as in this test.',
  },
  'missing topic': {
    verdict: 'stopped',
    message: /topic \S+ (was deleted, so the job is not stored|does not exist)|The topic or partition does not exist/,
    text: 'The error names the deleted topic. Start the application again when the topic exists.',
  },
  'fixed partitions': {
    verdict: 'refused',
    message: /Copy it into a larger topic/,
    text: 'A topic with a key index gets no more partitions, and nothing is changed. Copy it into a larger topic.',
  },
  'owned topic': {
    verdict: 'refused',
    message: /because it has an owner\. With --force.*/,
    text: 'The command names the owner of the topic, and changes nothing. `--force` deletes it; the rest of the cell is the result of that. For a change source, first set `snapshot.vanished.keys: delete`.',
  },
  backlog: {
    verdict: 'refused',
    message: /Let it catch up first/,
    text: 'The application is stopped, and would miss records that it has not read. Let it catch up, and repeat the command.',
  },
  'unfinished jobs': {
    verdict: 'refused',
    message: /Keep cleanup\.policy=delete/,
    text: 'Compaction would remove unfinished jobs, so nothing is changed. A queue needs `cleanup.policy=delete`.',
  },
  'lost jobs': {
    verdict: 'named',
    message: /doctor: .* has lost (\d+) unfinished record/,
    text: '`ottla doctor` and `ottla queue describe` count the unfinished jobs that were deleted. The queue continues.',
  },
  'deleted schedule': {
    verdict: 'named',
    message: /schedule digest is deleted too/,
    isUrgent: true,
    text: 'The command names each schedule that is deleted with its topic. Set it again.',
  },
  'queue stays behind': {
    verdict: 'named',
    message: /^promoted topic[^$]*call drain\(\{ delayed: true \}\) on each queue/m,
    isUrgent: true,
    text: 'A mirror copies jobs, but not their states, results and schedules. `promote` says so. Before a worker starts, call `drain({ delayed: true })`, add the unfinished jobs again, and set the schedules. Otherwise finished jobs can run again.',
  },
  'locks stay behind': {
    verdict: 'named',
    message: /^promoted topic[^$]*Tokens of locks begin again/m,
    isUrgent: true,
    text: 'A mirror copies neither keys nor locks. `promote` says so. Write the keys again, and reset the highest token in each system that checks tokens.',
  },
  'schedule writes': {
    verdict: 'refused',
    message: /still gets records in .* delete their schedules/,
    text: 'A schedule keeps writing at the source. Delete it there, and promote again.',
  },
  'slot ahead': {
    verdict: 'stopped',
    message: /Delete the connector's offsets.*snapshot\.vanished\.keys to delete.*ottla connect rebuild/,
    text: 'The database has discarded changes that the cluster has lost. Set `snapshot.vanished.keys: delete`, and delete the offsets of the source, which then copies its tables again. Then run `ottla connect rebuild` for each table.',
  },
  'sink lacks records': {
    verdict: 'named',
    message: /The sink lacks up to .* ottla connect rebuild/,
    text: 'The sink warns of records that were deleted before it had read them. `ottla connect rebuild` makes each table equal again.',
  },
  rebuild: {
    verdict: 'named',
    message: /ottla connect rebuild reports (shop[\w.]*\w)/,
    text: 'The copy has rows that the topic lacks. `ottla connect rebuild SINK TOPIC --execute` makes it equal to the table again.',
  },
  rights: {
    verdict: 'stopped',
    message: /lacks the right .*"ottla acl grant"/,
    text: 'The error names the missing right. Grant it, and start the application again. Nothing is lost or repeated.',
  },
};
