/**
 * Spreads tasks over workers. Each worker computes the same result from the same keys, so there is no leader. A task stays where
 * it is, unless its worker has more than its share.
 */

/** `owners` has the current worker of some tasks. Returns the worker of each task; the loads differ by at most one. */
export function assignTasks(
  tasks: readonly string[],
  workers: readonly number[],
  owners: ReadonlyMap<string, number>,
): Map<string, number> {
  const sorted = [...tasks].sort();
  const shares = [...workers]
    .map((worker) => ({ worker, own: sorted.filter((task) => owners.get(task) === worker), room: 0 }))
    .sort((one, other) => other.own.length - one.own.length || one.worker - other.worker);
  const assigned = new Map<string, number>();
  for (const [index, share] of shares.entries()) {
    const size = Math.floor(tasks.length / shares.length) + (index < tasks.length % shares.length ? 1 : 0);
    for (const task of share.own.slice(0, size)) assigned.set(task, share.worker);
    share.room = Math.max(0, size - share.own.length);
  }
  for (const task of sorted.filter((one) => !assigned.has(one))) {
    const [share] = [...shares].sort((one, other) => other.room - one.room);
    if (share === undefined) break;
    share.room -= 1;
    assigned.set(task, share.worker);
  }
  return assigned;
}
