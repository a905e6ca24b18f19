/**
 * Asks the brokers of this cluster (a primary or standby "site") about their volumes: whether they are full, and which files they keep. A
 * failover saves the records that it rolls back in "set-aside" files. These outlast the pairing, so unpaired brokers report them too.
 */
import type { DiskSpace } from '@ottla/admission';
import { type BrokerId, FileSystemError, messageOf, type Timers, wait } from '@ottla/base';
import { isActive } from '@ottla/metadata-core';
import { type DescribeOwnVolumeResponse, type DescribeStandbyResponse, peerStandbyService } from '@ottla/rpc';
import { diskExaminationMsMax } from '../limits.ts';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { ServiceContext } from '../service-context.ts';

export interface SiteVolumesContext extends ServiceContext<'metadata' | 'files' | 'logger'> {
  readonly logDirectory: string;
  readonly keptPaths?: () => Promise<readonly string[]>;
  readonly diskSpace: Pick<DiskSpace, 'refusal'>;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
  readonly timers: Pick<Timers, 'after'>;
}

export class SiteVolumes {
  /** The directory of the set-aside files. It is outside of the topics' directories, so only an operator deletes them. */
  readonly setAsideDirectory: string;
  readonly #context: SiteVolumesContext;

  constructor(context: SiteVolumesContext) {
    this.#context = context;
    this.setAsideDirectory = `${context.logDirectory}/set-aside`;
    context.server.handle(peerStandbyService.describeOwnVolume, async () => ({
      setAsidePaths: await this.#ownPaths(),
      keptPaths: (await context.keptPaths?.()) ?? [],
      isFull: context.diskSpace.refusal !== undefined,
    }));
  }

  async fullNodes(): Promise<BrokerId[]> {
    return [...(await this.#reports())].flatMap(([id, report]) => (report?.isFull === true ? [id] : []));
  }

  /** The kept files of all brokers. For a broker that does not respond, the files that the metadata lists count as present. */
  async files(): Promise<Pick<DescribeStandbyResponse, 'setAsideFiles' | 'keptPaths' | 'unreportedNodeIds'>> {
    const reports = [...(await this.#reports())];
    const listed = [...(this.#context.metadata.image().standby?.setAside.values() ?? [])];
    const setAsideFiles = reports.flatMap(([nodeId, report]) => {
      const paths = report?.setAsidePaths ?? listed.filter((range) => range.nodeId === nodeId).map(({ path }) => path);
      return paths.toSorted().map((path) => ({ nodeId, path }));
    });
    return {
      setAsideFiles,
      keptPaths: reports.flatMap(([nodeId, report]) => report?.keptPaths.map((path) => ({ nodeId, path })) ?? []),
      unreportedNodeIds: reports.filter(([, report]) => report === undefined).map(([nodeId]) => nodeId),
    };
  }

  async #reports(): Promise<Map<BrokerId, DescribeOwnVolumeResponse | undefined>> {
    const { metadata, peers, timers } = this.#context;
    const brokers = [...metadata.image().brokers.values()].sort((one, other) => one.id - other.id);
    const reports = new Map<BrokerId, DescribeOwnVolumeResponse | undefined>(brokers.map(({ id }) => [id, undefined]));
    const ended = new AbortController();
    const calls = brokers.filter(isActive).map(async ({ id }) => {
      reports.set(id, await peers.call(id, peerStandbyService.describeOwnVolume, {}));
    });
    void Promise.all(calls).then(() => ended.abort());
    // The call of a broker to itself has no timeout, and its disk may hang.
    await wait(timers, diskExaminationMsMax, ended.signal);
    return reports;
  }

  async #ownPaths(): Promise<string[]> {
    const directory = this.setAsideDirectory;
    try {
      const entries = await this.#context.files.list(directory);
      return entries.filter(({ name }) => /^era-.*\.(log|jsonl)$/.test(name)).map(({ name }) => `${directory}/${name}`);
    } catch (error) {
      if (error instanceof FileSystemError && error.code === 'notFound') return [];
      this.#context.logger.warn('standby.set_aside_unreadable', { directory, reason: messageOf(error) });
      // The directory may have files, so it is reported instead.
      return [directory];
    }
  }
}
