/**
 * Replaces the CA of a security directory in three steps. The files of one step work beside those of the step before it, so they can be
 * copied to nodes and clients in any order. The keys in `private/` show the progress, and each step changes them last.
 *
 *     ca.key ──1──▶ ca.key, next-ca.key ──2──▶ old-ca.key, ca.key ──3──▶ ca.key
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { explainFileError } from '@ottla/base';
import { authorityDays } from '../limits.ts';
import { invalidSettings } from '../node-error.ts';
import {
  authorityIn,
  authorityKeyName,
  certificatesIn,
  type PlannedFile,
  reissued,
  type SecurityFile,
  validityOf,
  written,
} from './security-directory.ts';
import { withAuthorities } from './security-texts.ts';

const nextKeyName = join('private', 'next-ca.key');
const oldKeyName = join('private', 'old-ca.key');

/** Refuses any step but the next one, so a command that is run twice cannot skip the copying. Passwords stay as they are. */
export async function replaceAuthority(
  directory: string,
  step: number,
  days?: number,
): Promise<readonly SecurityFile[]> {
  const current = await authorityIn(directory);
  const due = dueStep(directory);
  if (step !== due)
    throw invalidSettings(
      due === 1
        ? `no replacement of the CA is in progress in ${directory}, and nothing was written; to start a new one, give --step 1`
        : `the next step for ${directory} is ${due}, and nothing was written; when all nodes and clients have its present files, give --step ${due}`,
    );
  if (step === 1) return trustNext(directory);
  return step === 2 ? issueFromNext(directory, current.key, days) : distrustOld(directory);
}

function dueStep(directory: string): number {
  if (existsSync(join(directory, nextKeyName))) return 2;
  return existsSync(join(directory, oldKeyName)) ? 3 : 1;
}

async function trustNext(directory: string): Promise<readonly SecurityFile[]> {
  const next = await (await import('./certificates.ts')).createAuthority(validityOf(authorityDays));
  const files = await trusting(directory, (trusted) => [...trusted, next.certificate]);
  return written(directory, [...files, keyFile(nextKeyName, next.key, 'new')]);
}

async function issueFromNext(directory: string, oldKey: string, days?: number): Promise<readonly SecurityFile[]> {
  const certificates = await reissued(directory, await authorityIn(directory, nextKeyName), days);
  const files = await written(directory, [...certificates, keyFile(oldKeyName, oldKey, 'old')]);
  const path = join(directory, authorityKeyName);
  await rename(join(directory, nextKeyName), path).catch(explainFileError('write', path));
  return files;
}

/** Other CAs in the file stay, such as that of a standby cluster. */
async function distrustOld(directory: string): Promise<readonly SecurityFile[]> {
  const path = join(directory, oldKeyName);
  const oldKey = createPrivateKey(await readFile(path).catch(explainFileError('read', path)));
  const isKept = (one: string): boolean => !new X509Certificate(one).checkPrivateKey(oldKey);
  const files = await written(directory, await trusting(directory, (trusted) => trusted.filter(isKept)));
  await rm(path).catch(explainFileError('write', path));
  return files;
}

/** The files that list the trusted CAs, after a change of that list. */
async function trusting(directory: string, change: (trusted: string[]) => string[]): Promise<PlannedFile[]> {
  const former = (await certificatesIn(join(directory, 'ca.pem'))).map(String);
  const text = change(former).join('');
  const bundle = { name: 'ca.pem', text, purpose: 'the CAs that nodes and clients trust', isSecret: false };
  const name = 'client.properties';
  const path = join(directory, name);
  if (!existsSync(path)) return [bundle];
  const properties = await readFile(path, 'utf8').catch(explainFileError('read', path));
  const changed = withAuthorities(properties, former, text);
  if (changed === properties) return [bundle];
  return [bundle, { name, text: changed, purpose: "Kafka's tools as admin", isSecret: true }];
}

function keyFile(name: string, text: string, which: string): PlannedFile {
  return { name, text, purpose: `the key of the ${which} CA; no node needs it`, isSecret: true };
}
