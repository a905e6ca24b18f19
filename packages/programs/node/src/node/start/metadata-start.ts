/** The steps of a node's start from its closed metadata store to metadata that the cluster has confirmed. */
import type { Platform } from '@ottla/base';
import { IdentityError, type Removal } from '@ottla/metadata-service';
import { NodeError } from '../../node-error.ts';
import type { NodeTls } from '../../security/node-tls.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';
import { hearsPeers } from '../../settings/peer-port.ts';
import type { NodeIdentity } from '../identity/identity.ts';
import { afterRefusal } from '../identity/identity-errors.ts';
import {
  joinCluster,
  joiningReason,
  knownHostOf,
  mustBeSingleHost,
  type NodeMetadata,
  startMetadata,
} from '../metadata.ts';
import { differsText, replaceDamagedStore, replaceForkedStore } from '../metadata-repair.ts';
import { removedText } from '../not-ready-text.ts';
import { RestartNeeded } from '../restart-needed.ts';
import type { StartWatch } from '../start-watch.ts';
import type { Undo } from '../undo.ts';

interface StartContext {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly settings: NodeSettings;
  /** Ends a node that must not act as this member. */
  readonly halt: (error: NodeError) => void;
  readonly watch: StartWatch;
  readonly made: NodeMetadata;
  readonly hostSecret?: string | undefined;
  readonly tls?: NodeTls | undefined;
  readonly onFailure: (error: Error) => void;
}

/** Starts the metadata and joins the cluster. If the start is cancelled, all its work has ended when `undo` has run. */
export async function startAndJoin(platform: Platform, context: StartContext, undo: Undo): Promise<void> {
  const { directory, identity, settings, watch, made } = context;
  const { service, identityLoop, log } = made;
  const started = startMetadata(made, directory);
  undo.add(async () => {
    await service.stop();
    await started.catch(() => undefined);
  });
  await watch
    .waitFor(() => identityLoop.waitingFor ?? 'the metadata is being opened', started)
    .catch(async (error: unknown) => {
      if (error instanceof IdentityError) throw await afterRefusal(platform, context, error);
      await replaceDamagedStore(platform, context, error);
    });
  if (context.hostSecret !== undefined) mustBeSingleHost(made, directory);
  context.tls?.followHosts((id) => knownHostOf(made, id));
  const removed = (removal: Removal): void => {
    // A node with a new log may still be added again.
    if (identity.initialised) watch.giveUp(new NodeError('removed', removedText(removal, made.self)));
  };
  const refused = (error: IdentityError): void => void afterRefusal(platform, context, error).then(context.halt);
  if (hearsPeers(settings)) identityLoop.watch({ refused, removed });
  undo.add(() => {
    identityLoop.close();
    made.address.stop();
    made.peerChecks.stop();
    made.comparison?.stop();
    return Promise.resolve();
  });
  await joinWithEqualMetadata(platform, context);
  undo.add(() => service.handOver());
  await watch.waitFor(
    () => 'the cluster is being told the new address of this node',
    made.address.publish(() => log.node.membership, service.quorum),
  );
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
      else made.identityLoop.noteDispute();
    });
  });
  const accepted = joinCluster(service, context, { platform, watch }).then(async () => {
    await comparison?.untilAccepted();
    return undefined;
  });
  const waitingFor = (): string =>
    comparison?.difference === undefined
      ? joiningReason(made, !identity.initialised)
      : `${differsText(comparison.difference)}; start all voters, or see "ottla manual metadata-that-differs"`;
  const reason = await watch.waitFor(waitingFor, Promise.race([accepted, overruled]));
  hasJoined = reason === undefined;
  if (reason === undefined) return;
  // Ends the attempts of `joinCluster`.
  watch.giveUp(new RestartNeeded(differsText(reason)));
  await replaceForkedStore(platform, context, reason);
}
