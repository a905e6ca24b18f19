/** `ottla backup verify, keep, release`. */
import { counted } from '@ottla/base';
import type { LostBackupObject, VerifiedBackup } from '@ottla/node';
import type { Command } from 'commander';
import { pointIdOrName, wholeNumber } from '../input/typed-values.ts';
import { exitAtInterrupt, notice, progressOutput } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { UsageError } from '../usage-error.ts';
import { bucketLocation } from './bucket-location.ts';
import { type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';

export function addPointCommands(backup: Command): void {
  clientCommand(backup, 'verify')
    .description('read a whole recovery point without restoring it; fails if a restore would fail')
    .argument(
      '[url]',
      'the cluster\'s remote.storage.url; credentials work as in "ottla restore" (default: OTTLA_REMOTE_STORAGE_URL, or the cluster\'s own URL if that is a file: directory)',
    )
    .option('--point <id>', 'the id or name of the recovery point (default: the newest)', pointIdOrName)
    .action(verify);
  clientCommand(backup, 'keep <name>')
    .description('take a recovery point, and keep it under a name until you release it')
    .option('--point <id>', 'keep this existing recovery point instead of taking a new one', wholeNumber(1))
    .action(keep);
  clientCommand(backup, 'release <name>')
    .description('release a kept recovery point, so that it expires like any other')
    .action(release);
}

export function noticeDelay(problem: string): void {
  notice(`the point is delayed, and is tried for up to a minute: ${problem}`);
}

async function verify(
  given: string | undefined,
  flags: ClientFlags & { readonly point?: number | string },
): Promise<void> {
  const url = given ?? (process.env['OTTLA_REMOTE_STORAGE_URL'] || (await directoryOfCluster(flags)));
  const { verifyBackup } = await import('@ottla/node');
  const output = progressOutput();
  let shownMs = performance.now();
  const onProgress = (bytes: number, allBytes: number): void => {
    if (performance.now() - shownMs < (output.isTerminal ? 250 : 10_000)) return;
    shownMs = performance.now();
    output.write(`read ${sizeText(bytes)} of ${sizeText(allBytes)}${output.isTerminal ? '   \r' : '\n'}`);
  };
  exitAtInterrupt(() => 'the point is not verified, and nothing was changed');
  const verified = await verifyBackup({ ...bucketLocation(url), point: flags.point, onProgress });
  const { id, takenAtMs, partitions, readBytes, restorable, lost } = verified;
  const summary = `point ${id} of ${new Date(takenAtMs).toISOString()} ${restorable ? 'can be restored' : 'is damaged'}: ${counted(partitions, 'partition')}, ${sizeText(readBytes)} read`;
  printOutcome(flags, [summary, ...lost.map(lossText)], verified);
  if (!restorable) throw new Error(adviceFor(verified));
}

/** The cluster reports an S3 URL without its endpoint and region, so a request to that URL could go to another provider. */
async function directoryOfCluster(flags: ClientFlags): Promise<string> {
  const { url } = await withAdmin(flags, (admin) => admin.storage.describe());
  if (url.startsWith('file:')) return url;
  throw new UsageError(
    url === ''
      ? 'the cluster has no bucket; give the URL of one'
      : `give the whole remote.storage.url of the nodes, which begins with ${url}`,
  );
}

function lossText({ offsets, reason, stopsRestore }: LostBackupObject): string {
  if (!stopsRestore) return `damaged in a part that this point does not need: ${reason}`;
  if (offsets === undefined) return `LOST: ${reason}`;
  return `LOST: offsets ${offsets.startOffset} to ${offsets.endOffset - 1} of partition ${offsets.partition} of ${offsets.topic}: ${reason}`;
}

function adviceFor({ id, lost }: VerifiedBackup): string {
  return lost.some(({ offsets, stopsRestore }) => stopsRestore && offsets !== undefined)
    ? `a restore of point ${id} would fail; put the objects back, choose another --point, or restore with --skip-lost. A running cluster uploads the records again when it finds the loss; unless "ottla backup status" shows it, run "ottla config set broker all backup.verify.interval.ms=10s", and set the old value again when it does`
    : `point ${id} has all its records, but a restore with --take-over needs --force; a running cluster replaces its claim within two minutes`;
}

async function keep(name: string, flags: ClientFlags & { readonly point?: number }): Promise<void> {
  const id = await withAdmin(flags, async ({ storage }) => {
    if (flags.point === undefined) return (await storage.keepNewPoint(name, { onProblem: noticeDelay })).id;
    await storage.keepPoint(flags.point, name);
    return flags.point;
  });
  printOutcome(flags, `point ${id} is kept with all its records until "ottla backup release ${name}"`, { id, name });
}

async function release(name: string, flags: ClientFlags): Promise<void> {
  const id = await withAdmin(flags, ({ storage }) => storage.releasePoint(name));
  if (id === undefined) throw new Error(`no point is kept as "${name}"; "ottla backup status" shows the names`);
  printOutcome(flags, `point ${id} is no longer kept as "${name}", and expires like any other`, { id, name });
}
