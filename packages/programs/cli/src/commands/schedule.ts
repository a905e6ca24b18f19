/** `ottla schedule set, list, delete`. */
import type { Command } from 'commander';
import { duration } from '../input/typed-values.ts';
import { durationText } from '../output/duration-text.ts';
import { printJson } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, printList, printOutcome, withAdmin } from './client-options.ts';

interface SetFlags extends ClientFlags {
  readonly cron?: string;
  readonly timeZone?: string;
  readonly every?: number;
  readonly key?: string;
  readonly value?: string;
  readonly skipIfUnfinished?: boolean;
}

export function addScheduleCommands(program: Command): void {
  const schedule = program
    .command('schedule')
    .description('manage schedules, which make the cluster write records at set times');
  clientCommand(schedule, 'set <topic> <name>')
    .description('create or replace a schedule')
    .option(
      '--cron <expression>',
      'a cron expression with five fields, such as "30 2 * * 1-5", or six fields with the seconds first',
    )
    .option('--time-zone <name>', 'the time zone for --cron, such as Europe/Berlin (default: UTC)')
    .option('--every <duration>', 'run at this interval, such as 15m, instead of using --cron', duration(1_000, 1))
    .option('--key <text>', 'the key of each record')
    .option('--value <text>', 'the value of each record; use JSON if ottla/queue workers read it')
    .option('--skip-if-unfinished', 'make a queue skip a run while an earlier run is unfinished')
    .action(set);
  clientCommand(schedule, 'list [topic]').description('list the schedules with their next run times').action(list);
  clientCommand(schedule, 'delete <topic> <name>').description('delete a schedule').action(remove);
}

async function set(topic: string, name: string, flags: SetFlags): Promise<void> {
  const { cron, timeZone, every: everyMs, key, value, skipIfUnfinished } = flags;
  if ((cron === undefined) === (everyMs === undefined)) throw new UsageError('give either --cron or --every');
  const nextRun = await withAdmin(flags, (admin) =>
    admin.schedules.put({ topic, name, cron, timeZone, everyMs, key, value, skipIfUnfinished }),
  );
  printOutcome(flags, `schedule ${name} of ${topic} runs next at ${nextRun.toISOString()}`, { topic, name, nextRun });
}

async function list(topic: string | undefined, flags: ClientFlags): Promise<void> {
  const schedules = await withAdmin(flags, async (admin) => {
    const found = await admin.schedules.list(topic);
    // A misspelled topic must not look like one without schedules.
    if (found.length === 0 && topic !== undefined) await admin.describeTopics([topic]);
    return found;
  });
  const textOf = (bytes: Uint8Array | undefined): string | null =>
    bytes === undefined ? null : new TextDecoder().decode(bytes);
  if (flags.json === true)
    printJson(schedules.map((one) => ({ ...one, key: textOf(one.key), value: textOf(one.value) })));
  else
    printList(flags, schedules, 'there are no schedules', {
      topic: (one) => one.topic,
      name: ({ name }) => name,
      times: ({ cron, timeZone, everyMs = 0 }) =>
        cron === undefined ? `every ${durationText(everyMs, Infinity)}` : `${cron} (${timeZone})`,
      'next run': ({ nextRun }) => nextRun.toISOString(),
      'last run': ({ lastRun }) => lastRun?.toISOString() ?? '-',
    });
}

async function remove(topic: string, name: string, flags: ClientFlags): Promise<void> {
  if (!(await withAdmin(flags, (admin) => admin.schedules.delete(topic, name))))
    throw new Error(`topic ${topic} has no schedule ${name}; "ottla schedule list" shows all`);
  printOutcome(flags, `deleted schedule ${name} of ${topic}`, { topic, name, deleted: true });
}
