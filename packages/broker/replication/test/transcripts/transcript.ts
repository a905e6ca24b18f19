/**
 * Transcripts of a replicated partition. A line that begins with `>` is a command. Below it are its result, if it has one, and
 * the state, if it has changed. `#` begins a comment. `OTTLA_REWRITE_TRANSCRIPTS=1` replaces the results and states in the files.
 *
 *   topic 2 os     a new partition with min.insync.replicas=2 and flush.policy=os
 *   given 2 a1 b3  the log of 2 has the record a of epoch 1 and the record b of epoch 3
 *   write 1 a      1 appends the record a and syncs it
 *   append 1 a     1 appends it without a sync
 *   fetch 2        2 compares its log with that of its leader, copies the rest, and confirms it
 *   propose 1      1 asks for the ISR that it wants
 *   decide         the metadata service responds
 *   fence 2        the session of 2 has ended
 *   unfence 2      2 has a session again
 *   crash 2 1      the process of 2 ends. With a number, only as many records are left
 *   restart 2      a new process of 2 registers
 *   deaf 2         2 gets no metadata
 *   listen 2       2 gets the metadata again
 *   reader 2 1@3   a reader that has read epoch 1 up to offset 3 asks 2 whether its log has changed
 *   elect          an unclean election
 *
 * The state has the log of each broker. The high watermark that it knows is at the bar.
 */
import type { BrokerId, LeaderEpoch } from '@ottla/base';
import type { ModelledBroker } from './modelled-broker.ts';
import { ModelledReplicas } from './modelled-replicas.ts';

/** Executes the commands of a transcript. Returns the transcript with the actual results and states. */
export function perform(transcript: string): string {
  const lines: string[] = [];
  let replicas = new ModelledReplicas(1, 'group');
  let shown = '';
  for (const line of transcript.split('\n')) {
    if (!line.startsWith('>')) {
      if (line.startsWith('#') || line === '') lines.push(line);
      continue;
    }
    const [verb = '', first = '', ...rest] = line.slice(1).trim().split(/\s+/);
    let result = '';
    if (verb === 'topic') replicas = new ModelledReplicas(Number(first), rest[0] === 'os' ? 'os' : 'group');
    else result = act(replicas, verb, Number(first) as BrokerId, rest) ?? '';
    if (verb !== 'given' && verb !== 'elect') replicas.check();
    const state = stateOf(replicas);
    lines.push(line, ...(result === '' ? [] : [`  ${result}`]), ...(state === shown ? [] : [state]));
    shown = state;
  }
  return lines.join('\n');
}

export function act(
  replicas: ModelledReplicas,
  verb: string,
  id: BrokerId,
  [text = '', ...texts]: readonly string[] = [],
): string | undefined {
  const verbs: Readonly<Record<string, () => string | undefined>> = {
    given: () => give(replicas.broker(id), [text, ...texts]),
    write: () => write(replicas.broker(id), text, true),
    append: () => write(replicas.broker(id), text, false),
    fetch: () => replicas.fetch(id),
    propose: () => replicas.propose(id),
    decide: () => replicas.decide(),
    fence: silent(() => replicas.setFenced(id, true)),
    unfence: silent(() => replicas.setFenced(id, false)),
    crash: silent(() => replicas.broker(id).crash(text === '' ? replicas.broker(id).endOffset : Number(text))),
    restart: silent(() => replicas.restart(id)),
    deaf: silent(() => {
      replicas.broker(id).isDeaf = true;
    }),
    listen: silent(() => replicas.listen(id)),
    reader: () => responseTo(replicas.broker(id), text),
    elect: silent(() => replicas.elect()),
  };
  const done = verbs[verb];
  if (done === undefined) throw new Error(`there is no command ${verb}`);
  return done();
}

/** A command without a result. */
function silent(command: () => void): () => undefined {
  return () => {
    command();
    return undefined;
  };
}

function write(broker: ModelledBroker, value: string, isSynced: boolean): string | undefined {
  if (broker.leader === undefined) return 'refused';
  broker.append(value);
  if (isSynced) broker.sync();
  return undefined;
}

function give(broker: ModelledBroker, records: readonly string[]): undefined {
  broker.entries = records.map((record) => ({ value: record.slice(0, 1), epoch: Number(record.slice(1)) }));
  broker.synced = broker.endOffset;
  broker.step({ kind: 'appended', endOffset: broker.endOffset, wait: undefined, acks: undefined });
  return undefined;
}

/** As `OffsetForLeaderEpoch` (KIP-320). */
function responseTo(broker: ModelledBroker, position: string): string {
  const [epoch = 0, offset = 0] = position.split('@').map(Number);
  const end = broker.endOffsetForEpoch(epoch as LeaderEpoch);
  const isSame = end.leaderEpoch === epoch && offset <= end.endOffset;
  return isSame ? 'unchanged' : `changed: epoch ${end.leaderEpoch} ends at ${end.endOffset}`;
}

function stateOf(replicas: ModelledReplicas): string {
  const { leader, leaderEpoch, isr, eligibleLeaders } = replicas.state;
  const eligible = eligibleLeaders.length === 0 ? '' : `, eligible ${eligibleLeaders.join(' ')}`;
  const logs = [...replicas.brokers.values()].map((broker) => `${broker.id}: ${logOf(broker)}`);
  const leads = leader === -1 ? 'no leader' : `leader ${leader} in epoch ${leaderEpoch}`;
  return `${leads}, isr ${isr.join(' ')}${eligible}; ${logs.join('; ')}`;
}

function logOf({ entries, highWatermark }: ModelledBroker): string {
  const texts = entries.map(({ value, epoch }) => `${value}${epoch}`);
  return [...texts.slice(0, highWatermark), '|', ...texts.slice(highWatermark)].join(' ');
}
