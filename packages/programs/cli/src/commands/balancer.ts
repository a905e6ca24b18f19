/** `ottla cluster balancer status | pause | resume | mode | adopt`. */

import type { Admin, BalancerMode, BalancerMove, BalancerStatus } from '@ottla/admin';
import { counted, topicsText } from '@ottla/base';
import { Argument, type Command } from 'commander';
import { durationText } from '../output/duration-text.ts';
import { printJson, printLines } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { type ClientFlags, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';
import { uncordonCommand } from './moves.ts';
import { queryServers } from './query-servers.ts';

export function addBalancerCommands(cluster: Command): void {
  const balancer = cluster.command('balancer').description('control the balancer, which moves replicas automatically');
  clientCommand(balancer, 'status', { isDefault: true })
    .description("show the balancer's current and planned moves, and anything that blocks them (the default command)")
    .action(showStatus);
  clientCommand(balancer, 'pause')
    .description('stop starting new moves; moves that are in progress continue')
    .action((flags: ClientFlags) => change(flags, (admin) => admin.balancer.pause()));
  clientCommand(balancer, 'resume')
    .description('resume a paused balancer')
    .action((flags: ClientFlags) => change(flags, (admin) => admin.balancer.resume()));
  const modes =
    'repair replaces lost replicas, frees up full disks and spreads replicas across racks; balance also spreads replicas evenly over the brokers';
  clientCommand(balancer, 'mode')
    .description('choose which replicas the balancer moves')
    .addArgument(new Argument('<mode>', modes).choices(['off', 'repair', 'balance']))
    .action((mode: BalancerMode, flags: ClientFlags) => change(flags, (admin) => admin.balancer.setMode(mode)));
  clientCommand(balancer, 'adopt <topic>')
    .description("let the balancer move a topic's manually placed partitions")
    .action(adopt);
}

async function showStatus(flags: ClientFlags): Promise<void> {
  const { result: status } = await queryServers(flags, (admin) => admin.balancer.status());
  if (flags.json === true) {
    printJson(status);
    return;
  }
  printLines(headline(status), '');
  print(flags, status.brokers, {
    node: ({ id }) => id,
    state: ({ state, awayMs }) => (awayMs === undefined ? state : `${state.toUpperCase()} ${durationText(awayMs)}`),
    rack: ({ rack }) => rack ?? '-',
    replicas: ({ replicas }) => replicas,
    logs: ({ logBytes, diskPercent }) => (diskPercent === undefined && logBytes === 0 ? '-' : sizeText(logBytes)),
    volume: ({ diskPercent }) => (diskPercent === undefined ? '-' : `${diskPercent} %`),
  });
  if (status.moves.length > 0) printMoves(flags, status);
  for (const { found, remedy } of status.obstacles) printLines('', `BLOCKED: ${found}`, `  ${remedy}`);
  for (const { id, state, replicas } of status.brokers) {
    const remove = `"ottla cluster remove ${id}" shows how to remove it`;
    if (state === 'cordoned')
      printLines('', `node ${id} gets no new replicas until "${uncordonCommand(id)}"; ${remove}`);
    else if (state === 'lost' && replicas === 0)
      printLines('', `no partition depends on node ${id}; if it is gone for good, ${remove}`);
  }
  const { manualPartitions, manualTopics } = status;
  if (manualPartitions > 0)
    printLines(
      '',
      `placed by hand, and moved only from lost nodes: ${counted(manualPartitions, 'partition')} of ${topicsText(manualTopics)}`,
    );
}

function headline({ mode, state, summary }: BalancerStatus): string {
  return state === 'off' ? summary : `mode ${mode}, ${state}: ${summary}`;
}

function printMoves(flags: ClientFlags, { moves, morePlanned, state }: BalancerStatus): void {
  const planned = state === 'off' || state === 'paused' || state === 'stopped' ? 'would move' : 'planned';
  printLines('');
  print(flags, moves, {
    topic: ({ topic }) => topic,
    partition: ({ partition }) => partition,
    from: ({ fromId }) => fromId,
    to: ({ toId }) => toId,
    size: ({ sizeBytes }) => sizeText(sizeBytes),
    state: (move) => (move.state === 'planned' ? planned : progressText(move)),
    why: ({ why }) => why,
  });
  if (morePlanned) printLines('more moves follow');
}

function progressText({ state, copiedBytes, sizeBytes }: BalancerMove): string {
  const percent = sizeBytes === 0 ? '' : ` ${Math.min(99, Math.floor((100 * copiedBytes) / sizeBytes))} %`;
  return `${state === 'stalled' ? 'STALLED' : state}${percent}`;
}

/** Prints the state afterwards, because it may differ from what the operator expects: a balancer that is resumed can be off. */
async function change(flags: ClientFlags, task: (admin: Admin) => Promise<void>): Promise<void> {
  const status = await withAdmin(flags, (admin) => task(admin).then(() => admin.balancer.status()));
  const running = status.moves.filter(({ state }) => state !== 'planned').length;
  const goOn = `the copies of ${counted(running, 'replica')} continue; "ottla cluster moves --cancel" cancels them`;
  const isHalted = status.state === 'off' || status.state === 'paused';
  printOutcome(flags, [headline(status), ...(isHalted && running > 0 ? [goOn] : [])], status);
}

async function adopt(topic: string, flags: ClientFlags): Promise<void> {
  const partitions = await withAdmin(flags, (admin) => admin.balancer.adopt(topic));
  const text =
    partitions === 0
      ? `no partition of ${topic} was placed by hand`
      : `the balancer may now move ${counted(partitions, 'more partition')} of ${topic}`;
  printOutcome(flags, text, { topic, partitions });
}
