/** `ottla standby pair | status | switch | promote | rewind | drill start | drill end | unpair`. */
import {
  checkStandby,
  type SiteAddress,
  type StandbyAdmin,
  type StandbyPromotionOptions,
  type StandbyStatus,
} from '@ottla/admin';
import { counted } from '@ottla/base';
import { type Command, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';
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
    .description('manage a standby cluster: a copy of the whole cluster at another site, for disaster recovery');
  const command = (name: string, description: string, parent = standby): Command =>
    clientCommand(parent, name).description(description);
  command('pair', 'make this empty cluster the standby of another cluster; requires administrator access to both')
    .option('--primary <host:port>', 'gRPC address of the primary, or a comma-separated list')
    .option(
      '--primary-profile <file>',
      'a profile with the TLS and login settings for the primary (default: the same as for this cluster)',
      pathOption('--primary-profile'),
    )
    .option(
      '--primary-address <host:port>',
      "the address at which the standby's brokers reach the primary (default: --primary)",
    )
    .option(
      '--standby-address <host:port>',
      "the address at which the primary's brokers reach this cluster (default: --bootstrap-server)",
    )
    .action(pair);
  command('status', 'show the role of each site, and the age of the newest complete recovery point')
    .addOption(
      new Option(
        '--fail-on <level>',
        'exit with code 1 if there is a finding of this level or worse; a running drill, a missing recovery point or a set-aside file is a warning, and an unpaired cluster is a problem',
      ).choices(['problem', 'warning']),
    )
    .action(showStatus);
  command(
    'switch',
    'swap roles without losing data: this standby becomes the primary, and the primary becomes its standby',
  )
    .option('--accept-incomplete', 'switch even if the standby has deleted old records that the primary still has')
    .action(
      changing(
        'switchOver',
        () =>
          'switched after the last write; SDK clients with the addresses of both sites follow. Now point the bootstrap name of Kafka clients to this site, and start other applications with its addresses',
      ),
    );
  command(
    'promote',
    'fail over after a disaster: make this standby the primary, starting from its newest complete recovery point',
  )
    .option('--force', 'promote even if the primary is still responding')
    .option('--accept-incomplete', 'promote even if records are missing because some data is being copied again')
    .action(changing('promote', promotionText));
  command(
    'rewind',
    'resume copying from a primary that was reverted to an earlier state, and set aside the data that only this standby has',
  ).action(changing('rewind', () => `this standby follows its primary again. ${kafkaStreamsAdvice}`));
  const drill = standby
    .command('drill')
    .description('test a failover: run applications on the standby, and then discard their writes');
  command('start', 'open this standby to clients for a test; copying is paused during the drill', drill).action(
    changing(
      'startDrill',
      () =>
        'the drill has begun; jobs that you run here, and connectors with drill.enable, act on the systems that they are configured for',
    ),
  );
  command('end', 'discard everything written during the drill, and resume copying from the primary', drill).action(
    changing(
      'endDrill',
      () =>
        'the writes of the drill are discarded; stop its test instances, or they become part of production when this site takes over',
    ),
  );
  command('unpair', "remove this site's pairing with the other site")
    .option('--force', 'reopen a primary that has been replaced, or erase a standby that has no recovery point yet')
    .action(async (flags: ChangeFlags) => {
      const status = await withAdmin(flags, (admin) => admin.standby.unpair({ force: flags.force }));
      printOutcome(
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
  printOutcome(flags, status.tieredTopics > 0 ? [...lines, tiered] : lines, status);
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
