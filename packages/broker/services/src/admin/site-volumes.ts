/** What the brokers of a site have on their volumes. Files that a pair has set aside outlast the pair, so every broker reports them. */
import type { DiskSpace } from '@ottla/admission';
import { type BrokerId, type FileSystem, FileSystemError, type Logger, messageOf } from '@ottla/base';
import { isActive, type MetadataAccess } from '@ottla/metadata-core';
import { type DescribeOwnVolumeResponse, peerStandbyService, type SiteFile } from '@ottla/rpc';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';

export interface SiteVolumesContext {
  readonly metadata: MetadataAccess;
  readonly files: FileSystem;
  readonly logDirectory: string;
  readonly diskSpace: Pick<DiskSpace, 'refusal'>;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
  readonly logger: Logger;
}

export class SiteVolumes {
  /** It is outside of the directories of topics, so only an operator deletes its files. */
  readonly setAsideDirectory: string;
  readonly #context: SiteVolumesContext;

  constructor(context: SiteVolumesContext) {
    this.#context = context;
    this.setAsideDirectory = `${context.logDirectory}/set-aside`;
    context.server.handle(peerStandbyService.describeOwnVolume, async () => ({
      setAsidePaths: await this.#ownPaths(),
      isFull: context.diskSpace.refusal !== undefined,
    }));
  }

  async fullNodes(): Promise<BrokerId[]> {
    return [...(await this.#reports())].flatMap(([id, report]) => (report?.isFull === true ? [id] : []));
  }

  /** For a broker that does not respond, the files that the metadata lists count as present. */
  async setAsideFiles(): Promise<SiteFile[]> {
    const reports = await this.#reports();
    const listed = [...(this.#context.metadata.image().standby?.setAside.values() ?? [])];
    return [...reports].flatMap(([nodeId, report]) => {
      const paths = report?.setAsidePaths ?? listed.filter((range) => range.nodeId === nodeId).map(({ path }) => path);
      return paths.toSorted().map((path) => ({ nodeId, path }));
    });
  }

  async #reports(): Promise<Map<BrokerId, DescribeOwnVolumeResponse | undefined>> {
    const { metadata, peers } = this.#context;
    const brokers = [...metadata.image().brokers.values()].sort((one, other) => one.id - other.id);
    const reports = brokers.map(async (broker) => {
      const { id } = broker;
      return [
        id,
        isActive(broker) ? await peers.call(id, peerStandbyService.describeOwnVolume, {}) : undefined,
      ] as const;
    });
    return new Map(await Promise.all(reports));
  }

  async #ownPaths(): Promise<string[]> {
    const directory = this.setAsideDirectory;
    try {
      const entries = await this.#context.files.list(directory);
      return entries.filter(({ name }) => /^era-.*\.(log|jsonl)$/.test(name)).map(({ name }) => `${directory}/${name}`);
    } catch (error) {
      if (error instanceof FileSystemError && error.code === 'notFound') return [];
      this.#context.logger.warn('standby.set_aside_unreadable', { directory, reason: messageOf(error) });
      // The directory may have files, so it is reported in their place.
      return [directory];
    }
  }
}
