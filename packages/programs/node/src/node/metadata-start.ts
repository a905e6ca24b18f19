/** The steps of a node's start from its closed metadata store to metadata that the cluster has confirmed. */
import type { Platform } from '@ottla/base';
import type { NodeTls } from '../security/node-tls.ts';
import { logSoleInitialVoter } from './cluster-warnings.ts';
import { duplicateError } from './copied-directory.ts';
import type { NodeIdentity } from './identity.ts';
import {
  joinCluster,
  joiningReason,
  knownHostOf,
  mustBeSingleHost,
  type NodeMetadata,
  openingReason,
  startMetadata,
} from './metadata.ts';
import { differsText, RestartNeeded, replaceDamagedStore, replaceForkedStore } from './metadata-repair.ts';
import type { StartWatch } from './start-watch.ts';
import type { Undo } from './undo.ts';

interface StartContext {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly watch: StartWatch;
  readonly made: NodeMetadata;
  readonly hostSecret?: string | undefined;
  readonly tls?: NodeTls | undefined;
  readonly onFailure: (error: Error) => void;
}

/** Starts the metadata and joins the cluster. If the start is cancelled, all its work has ended when `undo` has run. */
export async function startAndJoin(platform: Platform, context: StartContext, undo: Undo): Promise<void> {
  const { directory, watch, made, onFailure } = context;
  const { service, removalCheck, duplicateCheck, voterGate, join } = made;
  const started = startMetadata(made, directory);
  undo.add(async () => {
    await service.stop();
    await started.catch(() => undefined);
  });
  await watch
    .waitFor(() => openingReason(made), started)
    .catch((error: unknown) => replaceDamagedStore(platform, context, error));
  if (context.hostSecret !== undefined) mustBeSingleHost(made, directory);
  context.tls?.followHosts((id) => knownHostOf(made, id));
  removalCheck?.begin();
  const stopAsCopy = (error: Error): void => {
    watch.giveUp(error);
    onFailure(error);
  };
  duplicateCheck?.begin((address) => stopAsCopy(duplicateError(made.self.nodeId, address)));
  voterGate?.begin(stopAsCopy);
  join?.begin();
  undo.add(() => {
    removalCheck?.stop();
    duplicateCheck?.stop();
    voterGate?.stop();
    join?.stop();
    made.peerChecks.stop();
    made.comparison?.stop();
    return Promise.resolve();
  });
  await joinWithEqualMetadata(platform, context);
  undo.add(() => service.handOver());
  logSoleInitialVoter(platform.logger, made.self, made.log.node.status().membership);
}

/** No log is opened and no client is served before this resolves. A difference that shows later leads back here, by a restart. */
async function joinWithEqualMetadata(platform: Platform, context: StartContext): Promise<void> {
  const { watch, made, identity, onFailure } = context;
  const { service, comparison } = made;
  let hasJoined = false;
  const overruled = new Promise<string>((resolve) => {
    comparison?.begin((reason, mayCopy) => {
      if (hasJoined) onFailure(new RestartNeeded(differsText(reason)));
      else if (mayCopy) resolve(reason);
      else made.voterGate?.noteDispute();
    });
  });
  const accepted = joinCluster(service, context, { platform, watch }).then(async () => {
    await comparison?.untilAccepted();
    return undefined;
  });
  const waitingFor = (): string =>
    comparison?.difference === undefined
      ? joiningReason(made, !identity.initialised)
      : `${differsText(comparison.difference)}; start all voters, or see "Metadata that differs" in the runbook`;
  const reason = await watch.waitFor(waitingFor, Promise.race([accepted, overruled]));
  hasJoined = reason === undefined;
  if (reason === undefined) return;
  // Ends the attempts of `joinCluster`.
  watch.giveUp(new RestartNeeded(differsText(reason)));
  await replaceForkedStore(platform, context, reason);
}
