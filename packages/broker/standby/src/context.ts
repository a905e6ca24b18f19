import { ErrorCode, errorByCode, type Platform, type RpcCallInfo, RpcError, succeeded } from '@ottla/base';
import type { SourceSecurity } from '@ottla/kafka-source';
import {
  type EnterPhase,
  mirrorCoordinator,
  type SitePhase,
  type StandbyChange,
  type StandbyState,
} from '@ottla/metadata-core';
import { type DescribeOwnRoundResponse, peerStandbyService } from '@ottla/rpc';
import type { StandbyParts } from '@ottla/services';
import type { StandbyRules } from './core/judge-point.ts';

/** The dependencies that the whole package shares. A *site* is one of two paired clusters: the primary, or the standby that copies it. */
export interface StandbyContext extends StandbyParts, Omit<Platform, 'clock'> {
  readonly security: SourceSecurity;
  readonly rules: StandbyRules;
  /** A text by which this node recognizes the caller even without its data directory. */
  readonly pairProofFor?: (call: RpcCallInfo) => string;
}

/** An error that a repetition would not change. */
export function refusal(message: string): RpcError {
  return new RpcError('failedPrecondition', message);
}

/** The primary lacks records that this site has copied. The message completes the sentence "The primary has gone backwards:". */
export class DivergenceError extends Error {}

/** This site's state in the pair, including every change that any node has acknowledged. */
export async function currentSite({ metadata }: StandbyContext): Promise<StandbyState> {
  if (!(await metadata.caughtUp())) throw new RpcError('unavailable', 'The metadata has no leader.');
  const { standby } = metadata.image();
  if (standby === undefined) throw refusal('This cluster is not paired; see "ottla standby pair --help".');
  return standby;
}

/** The progress of the current copy, from the broker that coordinates this site. Undefined if it does not respond. */
export async function describeRound({
  metadata,
  peers,
}: StandbyContext): Promise<DescribeOwnRoundResponse | undefined> {
  const coordinator = mirrorCoordinator(metadata.image());
  return coordinator === undefined ? undefined : peers.call(coordinator, peerStandbyService.describeOwnRound, {});
}

/** For `changeSite`: the change applies whatever has happened to the site since it was read. */
export const anyVersion = -1;

/** Commits a change of this site's state. Rejects with an `RpcError` if that fails, or if the state's version is not `version` any more. */
export async function changeSite({ metadata }: StandbyContext, version: number, change: StandbyChange): Promise<void> {
  const result = await metadata.submit({ kind: 'changeStandby', version, change });
  const outcome = result.kind === 'committed' ? result.reply.outcome : result.outcome;
  if (succeeded(outcome)) return;
  const isTransient =
    result.kind !== 'committed' ||
    outcome.code === ErrorCode.INVALID_UPDATE_VERSION ||
    errorByCode(outcome.code)?.retriable === true;
  throw isTransient ? new RpcError('unavailable', outcome.message) : refusal(outcome.message);
}

export function enterPhase(
  context: StandbyContext,
  version: number,
  phase: SitePhase,
  options: Pick<EnterPhase, 'isPlanned' | 'acceptsIncomplete' | 'leaderEpochSum'> = {},
): Promise<void> {
  return changeSite(context, version, { kind: 'enter', phase, nowMs: Math.floor(context.clock.wallMs()), ...options });
}

/** Like `Promise.all`, but it rejects only when no task runs any more. A divergence needs the operator, so no transient error hides it. */
export async function allEnded<Result>(tasks: readonly Promise<Result>[]): Promise<Result[]> {
  for (const result of await Promise.allSettled(tasks))
    if (result.status === 'rejected' && result.reason instanceof DivergenceError) throw result.reason;
  return Promise.all(tasks);
}
