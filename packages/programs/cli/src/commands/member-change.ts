/**
 * A complete membership change. It is requested again while new members catch up or the leader changes. The progress
 * goes to standard error.
 */

import { type Admin, type ClusterHealth, isTransient, type MemberChange } from '@ottla/admin';
import { retry } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { exitAtInterrupt, notice } from '../output/print.ts';
import { isThrough, progressLine } from './member-progress.ts';

export interface ChangeOptions {
  readonly timeoutMs: number;
  /** Whether the progress is printed on standard error. */
  readonly showsProgress: boolean;
}

const progressEveryMs = 1000;
const retryAfterMs = 500;

/** Resolves when the change is complete. Throws if it is refused. After the time limit, throws the last error. */
export async function changeUntilDone(
  admin: Admin,
  change: Required<MemberChange>,
  { timeoutMs, showsProgress }: ChangeOptions,
): Promise<void> {
  const stopListening = exitAtInterrupt(() => afterInterruption(change));
  const progress = showsProgress ? pollProgress(admin, change) : undefined;
  const shouldRetry = (error: unknown, attempt: number): boolean =>
    isTransient(error) || (attempt > 1 && isNoMember(error));
  try {
    await retry(defaultClientPlatform(), { shouldRetry, pauseMs: retryAfterMs, timeoutMs }, async (attempt) => {
      if (attempt === 1 || !(await isInEffect(admin, change))) await admin.changeMembers(change);
    });
  } finally {
    clearInterval(progress);
    stopListening();
  }
}

/** Whether the node to remove is no member. An earlier attempt may have removed it. */
export function isNoMember(error: unknown): boolean {
  return error instanceof Error && (error as { kafkaError?: unknown }).kafkaError === 'VOTER_NOT_FOUND';
}

/** Whether the change is already complete. An earlier attempt without a response may have succeeded. */
async function isInEffect(admin: Admin, change: Required<MemberChange>): Promise<boolean> {
  const { quorum } = await admin.describeQuorum();
  return quorum !== undefined && isThrough(change, quorum);
}

function afterInterruption({ add }: Required<MemberChange>): string {
  const goesOn = 'the leader continues the change for up to 30 s, and the same command resumes it';
  if (add.length === 0) return `${goesOn} (see \`ottla cluster members\`)`;
  return `${goesOn}; \`ottla cluster members remove ${add.map(({ id }) => id).join(' ')}\` cancels it`;
}

/** Polls the progress of the new members, and prints it when it has changed. */
function pollProgress(admin: Admin, { add }: Required<MemberChange>): NodeJS.Timeout {
  const newMembers = add.map(({ id }) => id);
  let lastLine = '';
  const show = ({ quorum }: ClusterHealth): void => {
    const line = quorum === undefined ? 'the metadata has no leader at the moment' : progressLine(newMembers, quorum);
    if (line !== lastLine) notice(line);
    lastLine = line;
  };
  // This is only the progress. If the change itself fails, its own request reports that.
  return setInterval(() => void admin.describeQuorum().then(show, () => undefined), progressEveryMs);
}
