/**
 * INV-RAFT-6 (Raft §5.3, §7): entries that a node has confirmed stay on its disk until an entry of another term
 * replaces one of them. They may be replaced by a snapshot that covers them, but not by one that ends before them.
 */
import type { Disk } from '../hosts/disk.ts';
import type { Host } from '../hosts/host.ts';
import { type Invariant, violated } from './invariant.ts';

const name = 'acknowledged-stays';

type Content = Pick<Disk['synced'], 'entries' | 'snapshot'>;

/** The content of the disk when the node confirmed all entries up to `match`. Entries are never changed in place. */
interface Acknowledged extends Content {
  readonly match: number;
}

export function acknowledgedStays(wiped: ReadonlySet<number>): Invariant {
  const acknowledged = new Map<number, Acknowledged>();
  const check = (host: Host): void => {
    const { entries, snapshot } = host.disk.synced;
    const before = acknowledged.get(host.id);
    if (before === undefined || (before.entries === entries && before.snapshot === snapshot)) return;
    if (wiped.has(host.id) || wasReplaced(before, host.disk.synced)) acknowledged.delete(host.id);
    else if (lastOf(host.disk.synced) < before.match)
      violated(name, `${host.id} has confirmed ${before.match}; its disk ends at ${lastOf(host.disk.synced)}`);
  };
  return {
    stepped: check,
    sent: (host, message) => {
      if (message.kind !== 'appendAccepted') return;
      check(host);
      const { entries, snapshot } = host.disk.synced;
      const { match } = message;
      if (match < (acknowledged.get(host.id)?.match ?? 0) || match > lastOf(host.disk.synced)) return;
      acknowledged.set(host.id, { match, entries, snapshot });
    },
  };
}

/** Whether a confirmed entry was replaced by one of another term. Entries have no gaps. */
function wasReplaced(before: Acknowledged, now: Content): boolean {
  const first = before.entries[0]?.index ?? 0;
  const isOther = ({ index, term }: { readonly index: number; readonly term: number }): boolean => {
    const known = index === before.snapshot.index ? before.snapshot : before.entries[index - first];
    return index <= before.match && known !== undefined && known.term !== term;
  };
  return isOther(now.snapshot) || now.entries.some(isOther);
}

function lastOf({ entries, snapshot }: Content): number {
  return Math.max(snapshot.index, entries.at(-1)?.index ?? 0);
}
