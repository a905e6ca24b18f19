/**
 * Generations of a log. Raft relies on an index and a term naming one entry for ever. Voters that start from older copies of their disks
 * would break that: they would lead term 3 a second time, and write other entries at the same indexes. So each generation has terms of
 * its own: generation 2 begins with term 200,000. No log of an earlier generation can then win an election or pass for the leader's.
 */
import type { Term } from '../ids.ts';
import { termsPerGeneration } from '../limits.ts';

export function firstTermOf(generation: number): Term {
  return (generation * termsPerGeneration) as Term;
}

/** Whether `term` belongs to a later generation than `other`. */
export function isOfLaterGeneration(term: number, other: number): boolean {
  return Math.floor(term / termsPerGeneration) > Math.floor(other / termsPerGeneration);
}
