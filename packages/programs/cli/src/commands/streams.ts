/** `ottla streams reset`. */
import { counted } from '@ottla/base';
import { resetApplication } from '@ottla/streams';
import type { Command } from 'commander';
import { type ClientFlags, clientCommand, clientOptionsOf, printOutcome, withAdmin } from './client-options.ts';
import { consultOtherUses } from './topic-uses.ts';

export function addStreamsCommands(program: Command): void {
  const streams = program.command('streams').description('manage stream processing applications');
  clientCommand(streams, 'reset <application>')
    .description("delete a stopped application's state and offsets, so that it reads its input topics again")
    .option('--execute', 'reset the application; without this flag, the command only shows what would be deleted')
    .action(reset);
}

async function reset(applicationId: string, flags: ClientFlags & { readonly execute?: boolean }): Promise<void> {
  const executed = flags.execute === true;
  const affected = await withAdmin(flags, (admin) =>
    consultOtherUses(admin, { kind: 'streams', name: applicationId }, flags),
  );
  const result = await resetApplication(applicationId, { ...clientOptionsOf(flags), preview: !executed });
  const lines = [
    ...result.topics.map((topic) => `${executed ? 'deleted' : 'would delete'} topic ${topic}`),
    ...result.inputs.map((topic) => `${executed ? 'will' : 'would'} read ${topic} from its beginning`),
    ...result.cutInputs.map(
      ({ topic, deletedOffsets }) =>
        `INCOMPLETE: ${topic} has lost its first ${counted(deletedOffsets, 'offset')} to retention or a deletion, and the new results ${executed ? 'will' : 'would'} lack those records. If a backup has them, use "ottla topic restore" before the next start`,
    ),
    ...(executed ? [] : ['nothing was changed; add --execute']),
  ];
  printOutcome(flags, lines, { ...result, ...affected, executed });
}
