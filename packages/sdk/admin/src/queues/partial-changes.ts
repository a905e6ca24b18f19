import { hasUnknownOutcome, markOutcomeUnknown } from '@ottla/client-core';

/**
 * Like `Promise.all`, for the parts of one change. If partition 0 refuses a drain while partition 1 removes its jobs, the
 * drain has not definitely failed. So this waits for all parts before it rejects.
 */
export async function allParts<Result>(
  parts: readonly Promise<Result>[],
  hasChanged: (results: readonly Result[]) => boolean,
): Promise<Result[]> {
  const settled = await Promise.allSettled(parts);
  const results = settled.filter((one) => one.status === 'fulfilled').map(({ value }) => value);
  const errors = settled.filter((one) => one.status === 'rejected').map(({ reason }): unknown => reason);
  if (errors.length === 0) return results;
  throw hasChanged(results) || errors.some(hasUnknownOutcome) ? markOutcomeUnknown(errors[0]) : errors[0];
}
