/** The application's own code, which the recipes call. It prints what runs, and when. The suite edits its version. */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { RejectJobError } from 'ottla/queue';

const version = 1;

/** Differs after each restart and each hot reload. */
const load = randomUUID();
const rejected = new Set<string>();

function print(kind: string, name: string | null): void {
  console.log(`EVENT ${JSON.stringify({ kind, name, version, load, atMs: Date.now() })}`);
}

/** A long task: it lasts while a file names this load of the module. */
async function work(kind: string, name: string | null): Promise<void> {
  const path = process.env['HOLD_FILE'] ?? '';
  // Next.js would otherwise copy the whole project into its output.
  const isHeld = (): boolean =>
    existsSync(/* turbopackIgnore: true */ path) && readFileSync(/* turbopackIgnore: true */ path, 'utf8') === load;
  if (name?.startsWith('long') === true && isHeld()) {
    print(`held ${kind}`, name);
    while (isHeld()) await sleep(50);
  }
  print(kind, name);
}

export async function sendEmail(to: string): Promise<void> {
  if (to === 'nobody' && !rejected.has(to)) {
    rejected.add(to);
    throw new RejectJobError('no such address');
  }
  await work('job', to);
}

export function countVisit(page: string | null): Promise<void> {
  return work('record', page);
}

print('loaded', null);
