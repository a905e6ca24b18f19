/** `ottla standby pair | status | switch | promote | rewind | drill start | drill end | unpair`. */
import {
  checkStandby,
  type SiteAddress,
  type StandbyAdmin,
  type StandbyPromotionOptions,
  type StandbyStatus,
} from '@ottla/admin';
import { type Command, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, counted, say, withAdmin } from './client-options.ts';
import { interruptible, progressMs, progressPrinter } from './long-request.ts';
import { flagsOfProfile, securityOptionsOf, smallFile } from './security-flags.ts';
import { phaseWords, printStandby } from './standby-report.ts';
import { kafkaStreamsAdvice } from './streams-state.ts';

interface PairFlags extends ClientFlags {
  readonly primary?: string;
  readonly primaryProfile?: string;
  readonly primaryAddress?: string;
  readonly standbyAddress?: string;
}

type ChangeFlags = ClientFlags & Pick<StandbyPromotionOptions, 'force' | 'acceptIncomplete'>;

export function addStandbyCommands(program: Command): void {
  const standby = program
    .command('standby')
    .description('keep a standby cluster, a copy of the whole cluster at another site');
  const command = (name: string, description: string, parent = standby): Command =>
    clientCommand(parent.command(name).description(description));
  command('pair', 'make this empty cluster the standby of another one; needs an administrator of both')
    .option('--primary <host:port>', 'gRPC address of the primary; several separated by commas')
    .option(
      '--primary-profile <file>',
      'TLS and the login at the primary (default: as for this cluster)',
      pathOption('--primary-profile'),
    )
    .option('--primary-address <host:port>', "the primary as the standby's brokers reach it (default: --primary)")
    .option(
      '--standby-address <host:port>',
      "this cluster as the primary's brokers reach it (default: --bootstrap-server)",
    )
    .action(pair);
  command('status', 'show the role of each site, and the age of the newest complete point')
    .addOption(
      new Option(
        '--fail-on <level>',
        'exit with 1 from this level on; a drill, a missing point or a set-aside file is a warning, a missing pair a problem',
      ).choices(['problem', 'warning']),
    )
    .action(showStatus);
  command('switch', 'make this standby the primary, and the primary its standby; loses nothing')
    .option('--accept-incomplete', 'switch although the standby has deleted old records that the primary still has')
    .action(
      changing(
        'switchOver',
        () =>
          'switched after the last write; SDK clients with the addresses of both sites follow. Now point the bootstrap name of Kafka clients to this site, and start other applications with its addresses',
      ),
    );
  command('promote', 'after a disaster: open this standby at its newest complete point')
    .option('--force', 'promote although the primary responds')
    .option('--accept-incomplete', 'promote although parts are being copied again, and lack records')
    .action(changing('promote', promotionText));
  command('rewind', 'follow a primary that has gone backwards, and set aside what only this standby has').action(
    changing('rewind', () => `this standby follows its primary again. ${kafkaStreamsAdvice}`),
  );
  const drill = standby.command('drill').description('run applications on the standby, and discard their writes');
  command('start', 'open this standby for a test; it copies nothing meanwhile', drill).action(
    changing(
      'startDrill',
      () =>
        'the drill has begun; connectors and jobs that you run here act on the systems that they are configured for',
    ),
  );
  command('end', 'discard all writes of the drill, and follow the primary again', drill).action(
    changing('endDrill', () => 'the writes of the drill are discarded'),
  );
  command('unpair', 'make this site forget the other one')
    .option('--force', 'open a replaced primary again, or empty a standby that has no point yet')
    .action(async (flags: ChangeFlags) => {
      const status = await withAdmin(flags, (admin) => admin.standby.unpair({ force: flags.force }));
      say(
        flags,
        'unpaired; the other site keeps its data and its role, and a former primary is not closed when it returns',
        status,
      );
    });
}

async function showStatus(flags: ClientFlags & { readonly failOn?: 'problem' | 'warning' }): Promise<void> {
  const status = await withAdmin(flags, (admin) => admin.standby.status());
  show(flags, status);
  const fails =
    status.phase === 'unpaired' ||
    checkStandby(status).some(({ level }) => level === 'problem' || level === flags.failOn);
  if (flags.failOn !== undefined && fails) process.exitCode = 1;
}

async function pair(flags: PairFlags): Promise<void> {
  const profile =
    flags.primaryProfile === undefined ? undefined : await flagsOfProfile('--primary-profile', flags.primaryProfile);
  const bootstrapServer = flags.primary ?? profile?.bootstrapServer;
  if (bootstrapServer === undefined)
    throw new UsageError('the primary is missing; give --primary HOST:PORT or --primary-profile FILE');
  const primary = { ...(profile ?? flags), bootstrapServer };
  const addresses = {
    primary: addressOf(primary, flags.primaryAddress),
    standby: addressOf(flags, flags.standbyAddress),
  };
  const status = await interruptible(flags, 'one site may be paired; repeat the command', (second) =>
    withAdmin(primary, (first) => second.standby.pair(first.standby, addresses)),
  );
  const tiered = `the standby keeps all records of ${counted(status.tieredTopics, 'tiered topic')} on its disks, because the configs of the bucket are not copied`;
  const lines = [
    `paired: cluster ${status.otherClusterId} is the standby of cluster ${status.clusterId}; "ottla standby status" shows when it has a complete point`,
    'from its first point on, the standby has the users and passwords of the primary',
  ];
  say(flags, status.tieredTopics > 0 ? [...lines, tiered] : lines, status);
}

/** Brokers read no files for a pair, so they get the certificates that this command uses. */
function addressOf(flags: ClientFlags, servers = flags.bootstrapServer): SiteAddress {
  const { tls } = securityOptionsOf(flags);
  if (typeof tls !== 'object') return { servers };
  const text = (flag: string, path: string | undefined): string | undefined =>
    path === undefined ? undefined : smallFile(flag, path).toString();
  const { caFile, certFile, keyFile, servername, passphrase } = tls;
  return {
    servers,
    tls: {
      ca: text('--tls-ca-file', caFile),
      cert: text('--tls-cert-file', certFile),
      key: text('--tls-key-file', keyFile),
      servername,
      passphrase,
    },
  };
}

function changing(
  method: keyof Pick<StandbyAdmin, 'switchOver' | 'promote' | 'rewind' | 'startDrill' | 'endDrill'>,
  resultText: (status: StandbyStatus) => string,
): (flags: ChangeFlags) => Promise<void> {
  return async (flags) => {
    const progress = progressPrinter(flags, progressMs);
    const options: StandbyPromotionOptions = {
      ...(flags.force === true && { force: true }),
      ...(flags.acceptIncomplete === true && { acceptIncomplete: true }),
      onProgress: ({ phase, problems }) =>
        progress([`waiting: this site ${phaseWords[phase]}`, ...problems].join('. ')),
    };
    const status = await interruptible(flags, 'the change goes on; see "ottla standby status"', (admin) =>
      admin.standby[method](options),
    );
    show(flags, status, resultText(status));
  };
}

function promotionText({ pointTakenAtMs = 0 }: StandbyStatus): string {
  return `promoted to the point of ${new Date(pointTakenAtMs).toISOString()}; later writes are undone, and systems outside may be ahead of it. Start the applications with the addresses of this site. ${kafkaStreamsAdvice}`;
}

function show({ json }: ClientFlags, status: StandbyStatus, ...results: readonly string[]): void {
  if (json === true) printJson(status);
  else {
    for (const result of results) printLines(result);
    printStandby(status);
  }
}
