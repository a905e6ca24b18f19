/** Promotes a mirror: repeats the request to its coordinator until the topics accept writes, or until progress stops. */
import { messageOf, pollUntil } from '@ottla/base';
import { type Duration, durationOption, flagOption, TimedOutError } from '@ottla/client-core';
import { mirrorsService, type PromoteMirrorResponse } from '@ottla/rpc';
import { promotionPollMs, promotionScannedOffsets } from '../limits.ts';
import type { MirrorCalls } from './mirror-calls.ts';
import type { MirrorNotice, MirrorPromotion, PromoteMirrorOptions } from './mirror-types.ts';
import { verifyMirror } from './verify-mirror.ts';

export async function promoteMirror(
  calls: MirrorCalls,
  name: string,
  options: PromoteMirrorOptions<Duration>,
): Promise<MirrorPromotion> {
  const { clock } = calls.platform;
  const request = {
    name,
    topics: options.topics ?? [],
    force: flagOption('force', options.force ?? false),
    ignoreMembers: flagOption('ignoreMembers', options.ignoreMembers ?? false),
    keepOffsets: flagOption('keepOffsets', options.keepOffsets ?? false),
    quietMs: durationOption('quietMs', options.quietMs ?? 5000, 0, Number.MAX_SAFE_INTEGER),
  };
  const noProgressMsMax =
    request.quietMs + durationOption('timeoutMs', options.timeoutMs ?? 90_000, 0, Number.MAX_SAFE_INTEGER);
  let previous: PromoteMirrorResponse | undefined;
  let lastProgressMs = 0;
  return pollUntil(calls.platform, { intervalMs: promotionPollMs }, async () => {
    options.signal?.throwIfAborted();
    const attempt: string = previous?.attempt ?? '';
    const step: PromoteMirrorResponse = await calls.toCoordinator(
      mirrorsService.promoteMirror,
      { ...request, attempt },
      `promote mirror ${name}`,
    );
    if (step.report !== undefined) {
      const report = step.report as MirrorPromotion;
      return { ...report, notices: [...report.notices, ...(await unknownSchemas(calls, name, options))] };
    }
    if (previous === undefined || step.lagRecords < previous.lagRecords || step.begun !== previous.begun)
      lastProgressMs = clock.monotonicMs();
    else if (clock.monotonicMs() - lastProgressMs > noProgressMsMax) throw timeoutOf(step);
    options.onProgress?.(step.waitingFor);
    previous = step;
    return undefined;
  });
}

function timeoutOf({ begun, waitingFor }: PromoteMirrorResponse): TimedOutError {
  const reason = waitingFor.replace(/\.$/, '');
  if (begun)
    return new TimedOutError(
      `the promotion continues in the cluster, but ${reason}. Repeat it before you move the clients`,
      { outcome: 'unknown' },
    );
  return new TimedOutError(
    `nothing was promoted: ${reason}. If the source is lost, --force promotes what has been copied`,
    { outcome: 'definitelyFailed' },
  );
}

/** Records are copied sooner than schemas, so the last ones before a disaster may have a schema that never arrived. */
async function unknownSchemas(
  calls: MirrorCalls,
  name: string,
  { topics, force, signal }: PromoteMirrorOptions<Duration>,
): Promise<MirrorNotice[]> {
  if (force !== true) return [];
  try {
    const status = await calls.status(name);
    if (status.registry === undefined) return [];
    const { partitions } = await verifyMirror(calls, status, {
      topics,
      signal,
      schemasOfLast: promotionScannedOffsets,
    });
    return partitions
      .filter(({ unknownSchemaIds }) => unknownSchemaIds.length > 0)
      .map(({ topic, partition, unknownSchemaIds }) => ({
        kind: 'schema',
        name: topic,
        message: `records of ${topic}-${partition} have schema ids that were not copied: ${unknownSchemaIds.join(', ')}; import these schemas before another one is registered and gets such an id`,
        blocks: true,
      }));
  } catch (error) {
    // The topics are promoted, and the caller must get their report.
    return [
      {
        kind: 'schema',
        name: '',
        message: `the schema ids of the last records were not checked: ${messageOf(error)}`,
        blocks: false,
      },
    ];
  }
}
