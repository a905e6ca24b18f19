/** A build of an application can ship a node without the files that it loads later. Such a node starts, and fails at their first use. */
import { existsSync } from 'node:fs';
import { missingNativeModules } from '@ottla/platform-node';
import { consoleFile } from '../http/console-files.ts';
import { httpEntry, workerEntry } from '../worker-entry.ts';

const remedy =
  "Keep the package ottla out of the bundle, and deploy it with its dependencies. In Next.js, set serverExternalPackages: ['ottla']. " +
  'See "ottla manual other-builds"';

/** Emits a warning of the process, which is printed whatever logger the node has. */
export async function warnOfMissingFiles(): Promise<void> {
  // The sources run without a build, which makes the console.
  if (workerEntry.pathname.endsWith('.ts')) return;
  const missing: string[] = [];
  if (!existsSync(workerEntry)) missing.push('worker-main.js (compaction, schemas and large compressed writes fail)');
  if (!existsSync(httpEntry)) missing.push("http-main.js (HTTP requests use the application's heap and event loop)");
  if ((await consoleFile('index.html')) === undefined) missing.push('the folder console (the console does not load)');
  const modules = missingNativeModules();
  if (modules.length > 0)
    missing.push(`the native modules ${modules.join(', ')} (their codecs and checksums fail or are slow)`);
  if (missing.length > 0)
    process.emitWarning(`This build of Ottla is missing ${missing.join('; ')}. ${remedy}`, {
      code: 'OTTLA_FILES_MISSING',
    });
}
