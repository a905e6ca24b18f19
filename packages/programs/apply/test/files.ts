import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Saves a cluster file for the current test, with other files beside it. Returns its path. */
export function saved(content: string | Buffer, others: Readonly<Record<string, string | Buffer>> = {}): string {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-apply-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, bytes] of Object.entries({ ...others, 'cluster.yaml': content }))
    writeFileSync(join(directory, name), bytes);
  return join(directory, 'cluster.yaml');
}
