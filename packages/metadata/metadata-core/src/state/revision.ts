import type { Branded } from '@ottla/base';

/**
 * The number of a change of sessions, keys or candidates. It increases over the life of the cluster. All changes of one
 * transaction have the same revision. 0 means "never".
 */
export type Revision = Branded<number, 'Revision'>;

/** The digits of the largest safe integer. */
const hexDigits = 14;
const decimalDigits = 16;

/** A number as a string with the same sort order. */
export function sortable(value: number): string {
  return value.toString(16).padStart(hexDigits, '0');
}

/** The suffix of a sequential key. It has the same sort order as the revisions. */
export function sequenceSuffix(revision: Revision): string {
  return String(revision).padStart(decimalDigits, '0');
}

/** The next revision. */
export function nextRevision(revision: Revision): Revision {
  return (revision + 1) as Revision;
}
