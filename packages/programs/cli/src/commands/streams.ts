/** `ottla streams reset`. */
import { resetApplication } from '@ottla/streams';
import type { Command } from 'commander';
import { type ClientFlags, clientCommand, clientOptionsOf, counted, say, withAdmin } from './client-options.ts';
import { consultOtherUses } from './topic-uses.ts';

/** Adds the commands. */
export function addStreamsCommands(program: Command): void {
  const streams = program.command('streams').description('stream applications');
  clientCommand(
    streams
      .command('reset <application>')
      .description('delete the state and the offsets of a stopped application, so that it reads its inputs again'),
  )
    .option('--execute', 'do it; without this, only show what would be deleted')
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
  say(flags, lines, { ...result, ...affected, executed });
}
