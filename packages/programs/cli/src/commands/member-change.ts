/**
 * A complete membership change. It is requested again while new members catch up or the leader changes. The progress
 * goes to standard error.
 */

import { type Admin, isTransient, type MemberChange } from '@ottla/admin';
import { retry } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { notice, noticeInterruption } from '../output/print.ts';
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
  const interrupted = (): void => {
    noticeInterruption(afterInterruption(change));
    process.exit(130);
  };
  process.once('SIGINT', interrupted);
  const progress = showsProgress ? new ChangeProgress(admin, change) : undefined;
  const shouldRetry = (error: unknown, attempt: number): boolean =>
    isTransient(error) || (attempt > 1 && isNoMember(error));
  try {
    await retry(defaultClientPlatform(), { shouldRetry, pauseMs: retryAfterMs, timeoutMs }, async (attempt) => {
      if (attempt === 1 || !(await isInEffect(admin, change))) await admin.changeMembers(change);
    });
  } finally {
    progress?.end();
    process.off('SIGINT', interrupted);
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
class ChangeProgress {
  readonly #admin: Admin;
  readonly #newMembers: readonly number[];
  readonly #timer: NodeJS.Timeout;
  #lastLine = '';

  constructor(admin: Admin, { add }: Required<MemberChange>) {
    this.#admin = admin;
    this.#newMembers = add.map(({ id }) => id);
    this.#timer = setInterval(() => void this.#check(), progressEveryMs);
  }

  end(): void {
    clearInterval(this.#timer);
  }

  async #check(): Promise<void> {
    try {
      const { quorum } = await this.#admin.describeQuorum();
      this.#notify(
        quorum === undefined ? 'the metadata has no leader at the moment' : progressLine(this.#newMembers, quorum),
      );
    } catch {
      // This is only the progress. If the change itself fails, its own request reports that.
    }
  }

  #notify(line: string): void {
    if (line === this.#lastLine) return;
    this.#lastLine = line;
    notice(line);
  }
}
