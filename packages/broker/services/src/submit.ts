import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import type { MetadataAccess, MetadataCommand, ReplyTo } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';

/** Submits a command to the metadata service. An error of the whole command becomes the error of each item. */
export async function submit<Command extends MetadataCommand>(
  metadata: MetadataAccess,
  command: Command,
): Promise<Submitted<ReplyTo<Command>>> {
  const result = await metadata.submit(command);
  if (result.kind === 'committed') return { ok: true, reply: result.reply };
  return failure(specific(result.outcome));
}

/**
 * Replaces UNKNOWN_SERVER_ERROR, on which clients react too strongly, by an error that means that the work was not
 * completed.
 */
function specific(result: ProtocolOutcome): ProtocolOutcome {
  if (result.code !== ErrorCode.UNKNOWN_SERVER_ERROR && result.code !== ErrorCode.NONE) return result;
  return outcome(ErrorCode.REQUEST_TIMED_OUT, result.message);
}
