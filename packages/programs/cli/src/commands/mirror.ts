/** `ottla mirror check | create | update | status | verify | pause | resume | promote | delete`. */
import type { Admin, MirrorNotice, MirrorPlan, MirrorStatus } from '@ottla/admin';
import { type Command, Option } from 'commander';
import { duration } from '../input/typed-values.ts';
import { printJson, printLines } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';
import { interruptible, progressMs, progressPrinter } from './long-request.ts';
import { type MirrorFlags, mirrorOptionsOf, newMirrorOptionsOf, withMirrorFlags } from './mirror-flags.ts';
import {
  headline,
  noticeText,
  printNotices,
  printPlan,
  printPromotion,
  printStatus,
  printVerification,
  promotionAdvice,
  unseenNotices,
} from './mirror-reports.ts';
import { consultOtherUses } from './topic-uses.ts';

interface FailOnFlags extends ClientFlags {
  readonly failOn?: 'problem' | 'warning';
}

interface PromoteFlags extends FailOnFlags {
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly ignoreMembers?: boolean;
  readonly keepOffsets?: boolean;
  /** Both in seconds. */
  readonly quietTime?: number;
  readonly timeout?: number;
}

export function addMirrorCommands(program: Command): void {
  const mirror = program
    .command('mirror')
    .description('copy topics from Kafka or another Ottla cluster, preserving their offsets');
  const command = (usage: string, description: string): Command =>
    clientCommand(mirror, usage).description(description);
  withMirrorFlags(command('check', 'show what a mirror would and would not copy, without changing anything'))
    .addOption(failOnOption('exit with code 1 if there is a finding of this level or worse').default('problem'))
    .action(check);
  withMirrorFlags(
    command(
      'create <link>',
      'create a mirror named <link>, and start copying topics, configs, offsets, ACLs and schemas',
    ),
  ).action(create);
  withMirrorFlags(
    command('update <link>', 'change the given options of a mirror, such as the login or the rate limit'),
  ).action(update);
  command('status [link]', "show a mirror's lag, and anything that is not being copied")
    .option('--partitions', 'show each partition')
    .addOption(
      failOnOption(
        'exit with code 1 if there is a finding of this level or worse; ' +
          'a paused mirror is a warning, and having no mirror at all is a problem',
      ),
    )
    .action(showStatus);
  command('verify <link> [topic...]', 'compare all copied record batches with the source').action(verify);
  command('pause <link>', 'stop copying until you resume the mirror').action((name: string, flags: ClientFlags) =>
    change(flags, (admin) => admin.mirrors.pause(name)),
  );
  command('resume <link>', 'resume a paused mirror, and retry topics that have stopped copying').action(
    (name: string, flags: ClientFlags) => change(flags, (admin) => admin.mirrors.resume(name)),
  );
  command('promote <link> [topic...]', 'finish copying and make the topics writable; stop their clients first')
    .option('--force', 'for disaster recovery: promote what has been copied so far, and abort open transactions')
    .option('--dry-run', 'show what would be left behind or would not work, without promoting anything')
    .addOption(
      failOnOption(
        'promote nothing if there is a finding of this level or worse; ' +
          'if such a finding only appears after the promotion, still exit with code 1',
      ),
    )
    .option('--ignore-members', "do not wait for these topics' consumer groups to become empty at the source")
    .option(
      '--keep-offsets',
      'accept groups that have already moved to this cluster, and whose offsets differ from those at the source',
    )
    .option(
      '--quiet-time <time>',
      'how long the source must go without new records or offset commits (default: 5s)',
      duration(0, 1000),
    )
    .option('--timeout <time>', 'give up after this long without progress (default: 90s)', duration(0, 1000))
    .action(promote);
  command('delete <link>', 'delete a mirror and its secrets; promoted topics, ACLs and schemas are kept')
    .option('--delete-topics', "also delete the mirror's topics in this cluster, except those that have been promoted")
    .action(remove);
}

function failOnOption(description: string): Option {
  return new Option('--fail-on <level>', description).choices(['problem', 'warning']);
}

function fails(level: FailOnFlags['failOn'], notices: readonly Pick<MirrorNotice, 'blocks' | 'warns'>[]): boolean {
  return level !== undefined && notices.some(({ blocks, warns }) => blocks || (level === 'warning' && warns === true));
}

async function check(flags: MirrorFlags): Promise<void> {
  const options = await newMirrorOptionsOf(flags);
  showPlan(flags, await withAdmin(flags, (admin) => admin.mirrors.check(options)), 'a mirror would copy');
}

async function create(name: string, flags: MirrorFlags): Promise<void> {
  const options = await newMirrorOptionsOf(flags);
  const plan = await interruptible(flags, 'the mirror may still be created; see "ottla mirror status"', (admin) =>
    admin.mirrors.create(name, options),
  );
  showPlan(flags, plan, `created mirror ${name}, which copies`);
  if (flags.json !== true)
    printLines(
      '',
      `"ottla mirror status" shows the lag. To move, stop the clients and run "ottla mirror promote ${name}"`,
    );
}

function showPlan(flags: FailOnFlags, plan: MirrorPlan, verb: string): void {
  if (flags.json === true) printJson(plan);
  else printPlan(plan, verb);
  if (fails(flags.failOn ?? 'problem', plan.notices)) process.exitCode = 1;
}

async function update(name: string, flags: MirrorFlags): Promise<void> {
  const { source, ...choice } = await mirrorOptionsOf(flags);
  if (Object.values({ ...source, ...choice }).every((value) => value === undefined))
    throw new UsageError('nothing to change; give an option such as --from-config FILE or --rate 50MB');
  await change(flags, (admin) => admin.mirrors.update(name, { source, ...choice }));
}

async function change(flags: ClientFlags, task: (admin: Admin) => Promise<MirrorStatus>): Promise<void> {
  const status = await withAdmin(flags, task);
  printOutcome(flags, headline(status), status);
  if (flags.json !== true) printNotices(status.notices.filter(({ blocks, kind }) => blocks || kind === 'source'));
}

async function showStatus(
  name: string | undefined,
  flags: FailOnFlags & { readonly partitions?: boolean },
): Promise<void> {
  const statuses = await withAdmin(flags, async ({ mirrors }) =>
    name === undefined ? mirrors.list() : [await mirrors.status(name)],
  );
  const states = statuses.map(({ state }) => ({ blocks: state === 'failing', warns: state === 'paused' }));
  // A monitor must notice that its mirror was deleted.
  if (statuses.length === 0) states.push({ blocks: true, warns: false });
  if (fails(flags.failOn, [...states, ...statuses.flatMap(({ notices }) => notices)])) process.exitCode = 1;
  if (flags.json === true) {
    printJson(name === undefined ? statuses : statuses[0]);
    return;
  }
  if (statuses.length === 0) printLines('no mirrors; "ottla mirror check --from HOST:PORT" shows what one would copy');
  for (const [index, mirror] of statuses.entries()) {
    if (index > 0) printLines('');
    printStatus(mirror, flags.partitions === true);
  }
}

async function verify(name: string, topics: readonly string[], flags: ClientFlags): Promise<void> {
  const show = progressPrinter(flags, progressMs);
  const result = await interruptible(flags, 'the comparison is incomplete', (admin) =>
    admin.mirrors.verify(name, {
      topics: topics.length === 0 ? undefined : topics,
      onProgress: ({ partitionsDone, partitions, bytes }) =>
        show(`compared ${sizeText(bytes)}; ${partitionsDone} of ${partitions} partitions are done`),
    }),
  );
  if (flags.json === true) printJson(result);
  else printVerification(result);
  if (!result.equal) process.exitCode = 1;
}

async function promote(name: string, topics: readonly string[], flags: PromoteFlags): Promise<void> {
  const previewed = await preview(name, topics, flags);
  if (previewed === undefined) return;
  const show = progressPrinter(flags, 0);
  const ms = (seconds: number | undefined): number | undefined =>
    seconds === undefined ? undefined : Math.round(seconds * 1000);
  const result = await interruptible(
    flags,
    'the topics may have been promoted; see "ottla mirror status", or repeat the command',
    (admin) =>
      admin.mirrors.promote(name, {
        topics: topics.length === 0 ? undefined : topics,
        force: flags.force,
        ignoreMembers: flags.ignoreMembers,
        keepOffsets: flags.keepOffsets,
        quietMs: ms(flags.quietTime),
        timeoutMs: ms(flags.timeout),
        onProgress: (reason) => show(`waiting: ${reason}`),
      }),
  );
  if (flags.json === true) printJson(result);
  else printPromotion({ ...result, notices: unseenNotices(result.notices, previewed) });
  if (fails(flags.failOn, result.notices)) process.exitCode = 1;
}

/** A promotion cannot be undone, so its warnings come first. Returns them, or undefined if it must not begin. */
async function preview(
  name: string,
  topics: readonly string[],
  flags: PromoteFlags,
): Promise<readonly MirrorNotice[] | undefined> {
  const options = { topics: topics.length === 0 ? undefined : topics, force: flags.force };
  const notices = await withAdmin(flags, ({ mirrors }) => mirrors.previewPromotion(name, options));
  const isRefused = fails(flags.failOn, notices);
  if (!isRefused && flags.dryRun !== true) {
    if (flags.json !== true && notices.length > 0) printLines(...notices.map(noticeText), '');
    return notices;
  }
  printOutcome(flags, `nothing was promoted, because of ${isRefused ? `--fail-on ${flags.failOn}` : '--dry-run'}`, {
    topics: [],
    notices,
  });
  if (flags.json !== true) printNotices(notices);
  if (flags.json !== true && flags.force !== true) printLines('', promotionAdvice(notices));
  if (isRefused) process.exitCode = 1;
  return undefined;
}

async function remove(name: string, flags: ClientFlags & { readonly deleteTopics?: boolean }): Promise<void> {
  const affected =
    flags.deleteTopics === true
      ? await withAdmin(flags, (admin) => consultOtherUses(admin, { kind: 'link', name }, flags))
      : {};
  // Read the notices about late writes to the source first, because nothing reports them once the mirror is deleted.
  const notices = await withAdmin(flags, async ({ mirrors }) => {
    const status = await mirrors.status(name);
    await mirrors.delete(name, { deleteTopics: flags.deleteTopics });
    return status.notices.filter(({ kind }) => kind === 'write');
  });
  printOutcome(flags, `deleted mirror ${name}${flags.deleteTopics === true ? ' and its mirror topics' : ''}`, {
    name,
    notices,
    ...affected,
  });
  if (flags.json !== true) printNotices(notices);
}
