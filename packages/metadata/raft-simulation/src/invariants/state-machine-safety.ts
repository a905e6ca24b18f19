/**
 * Raft Figure 3, State Machine Safety: no two servers apply different entries at the same index. The state after each
 * index is the same on all nodes, also if it came from a snapshot.
 */
import { entryText } from '../hosts/message-text.ts';
import { type Invariant, violated } from './invariant.ts';

export function stateMachineSafety(): Invariant {
  const applied = new Map<number, string>();
  const states = new Map<number, string>();
  const highest = new Map<number, number>();
  const compare = (map: Map<number, string>, index: number, text: string, id: number): void => {
    const other = map.get(index);
    if (other !== undefined && other !== text)
      violated('state-machine-safety', `at ${index} node ${id} has "${text}", another had "${other}"`);
    map.set(index, text);
  };
  return {
    started: (host) => highest.set(host.id, host.appliedIndex),
    applied: (host, entry) => {
      compare(applied, entry.index, `${entry.term} ${entryText(entry)}`, host.id);
      compare(states, entry.index, `${host.commands.length} ${host.commands.at(-1)}`, host.id);
      highest.set(host.id, entry.index);
    },
    restored: (host, { index }) => {
      if (index < (highest.get(host.id) ?? 0))
        violated('state-machine-safety', `node ${host.id} applies ${index} after ${highest.get(host.id)}`);
      compare(states, index, `${host.commands.length} ${host.commands.at(-1)}`, host.id);
      highest.set(host.id, index);
    },
  };
}
