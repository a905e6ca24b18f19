/** What a column of the table consists of, and the steps that several operations have. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Application } from '../application.ts';
import type { Fate } from '../ledger.ts';
import type { Trial } from '../trial.ts';

export interface Operation {
  readonly name: string;
  /** For the manual. */
  readonly description: string;
  /** What it is applied to. Default: the cluster. */
  readonly target?: 'topic' | 'helperTopic' | 'journalTopic';
  /** Settings of the nodes, without which it is not possible. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The cluster must begin with the last release, so it can only be the first of a sequence. */
  readonly needsRelease?: boolean;
  /** Does it as the manual says, and tells the ledger which inputs it has given up on purpose. */
  run(trial: Trial, step: Step): Promise<void>;
}

export interface Step {
  /** The topic that `target` names. */
  readonly topic: string;
  /** A new name, for a point, a topic or a cluster. */
  readonly label: string;
  /** Call it after the preparations. In one of the two runs of a pair, it stops the application and gives it a backlog. */
  readonly begin: () => Promise<void>;
}

export const withBackup: Readonly<Record<string, string>> = { 'backup.enable': 'true' };

/** Why the pair cannot occur, if so. */
export function whyImpossible(application: Application, { target, needsRelease }: Operation): string | undefined {
  if (needsRelease === true && application.isUnreleased === true) return 'new feature';
  if (target === undefined || application[target] !== undefined) return undefined;
  if (target === 'journalTopic') return 'no journal';
  return application.topic === undefined ? 'no topic' : 'no helper topic';
}

export async function keepPoint(trial: Trial, name: string): Promise<readonly Fate[]> {
  await trial.ottla(`backup keep ${name}`);
  return trial.ledger.point();
}

/** Waits for the effect of an operation, without which its pairs would prove nothing. */
export async function until(
  { world }: Trial,
  effect: string,
  hasHappened: () => boolean | Promise<boolean>,
): Promise<void> {
  for (let checks = 0; !(await hasHappened()); checks += 1) {
    if (checks === 60) throw new Error(`not true after 20 minutes: ${effect}`);
    await world.passQuickly(20_000);
  }
}

export async function withFile<Result>(use: (path: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-combinations-'));
  return use(join(folder, 'file')).finally(() => rmSync(folder, { recursive: true }));
}
