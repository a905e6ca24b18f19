import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { Machine } from './machine.ts';

/**
 * The highest log start that each partition was seen to have. A consumer may skip to 258 after a deletion, and hand that record to its
 * application when the node is down.
 */
export class LogStarts {
  readonly #highest = new Map<PartitionKey, number>();

  /** Looks at these machines again. -1 if no start is known. */
  of(key: PartitionKey, members: readonly { readonly machine: Machine }[]): number {
    let start = this.#highest.get(key) ?? -1;
    for (const { machine } of members) start = Math.max(start, machine.logStartOf(topicOf(key), indexOf(key)));
    this.#highest.set(key, start);
    return start;
  }
}
