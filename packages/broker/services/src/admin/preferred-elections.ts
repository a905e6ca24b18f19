/** Waits for the end of preferred elections, so that a client finds the new leaders in its next request. */
import { ErrorCode, outcome, succeeded, type Timers, wait } from '@ottla/base';
import { type ElectLeadersReply, type MetadataAccess, type PartitionState, topicByName } from '@ottla/metadata-core';
import { electionCheckMs, electionWaitMsMax } from '../limits.ts';

type Results = ElectLeadersReply['partitions'];

const stillWaiting = outcome(
  ErrorCode.REQUEST_TIMED_OUT,
  'The leader still waits for its followers to get its acknowledged records. The election follows then; see "ottla topic describe".',
);

/** The final results of elections that the metadata has accepted. */
export async function completedElections(
  { metadata, timers }: { readonly metadata: Pick<MetadataAccess, 'image'>; readonly timers: Pick<Timers, 'after'> },
  accepted: Results,
): Promise<Results> {
  const stateOf = (result: Results[number]): PartitionState | undefined =>
    succeeded(result.outcome) ? topicByName(metadata.image(), result.topic)?.partitions[result.partition] : undefined;
  for (let waitedMs = 0; waitedMs < electionWaitMsMax; waitedMs += electionCheckMs) {
    if (!accepted.some((result) => stateOf(result)?.electsPreferred === true)) break;
    await wait(timers, electionCheckMs);
  }
  return accepted.map((result) => {
    const state = stateOf(result);
    if (state === undefined || state.leader === state.replicas[0]) return result;
    return {
      ...result,
      outcome: state.electsPreferred === true ? stillWaiting : outcome(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE),
    };
  });
}
