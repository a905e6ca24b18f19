/** Waits for the end of preferred elections, so that a client finds the new leaders in its next request. */
import { ErrorCode, outcome, pollUntil, succeeded, type TimePorts } from '@ottla/base';
import { type ElectLeadersReply, type MetadataAccess, type PartitionState, topicByName } from '@ottla/metadata-core';
import { electionCheckMs, electionWaitMsMax } from '../limits.ts';

type Results = ElectLeadersReply['partitions'];

const stillWaiting = outcome(
  ErrorCode.REQUEST_TIMED_OUT,
  'The leader still waits for its followers to get its acknowledged records. The election follows then; see "ottla topic describe".',
);

/** The final results of elections that the metadata has accepted. */
export async function completedElections(
  context: TimePorts & { readonly metadata: Pick<MetadataAccess, 'image'> },
  accepted: Results,
): Promise<Results> {
  const stateOf = (result: Results[number]): PartitionState | undefined =>
    succeeded(result.outcome)
      ? topicByName(context.metadata.image(), result.topic)?.partitions[result.partition]
      : undefined;
  await pollUntil(context, { intervalMs: electionCheckMs, timeoutMs: electionWaitMsMax }, () =>
    accepted.every((result) => stateOf(result)?.electsPreferred !== true),
  );
  return accepted.map((result) => {
    const state = stateOf(result);
    if (state === undefined || state.leader === state.replicas[0]) return result;
    return {
      ...result,
      outcome: state.electsPreferred === true ? stillWaiting : outcome(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE),
    };
  });
}
