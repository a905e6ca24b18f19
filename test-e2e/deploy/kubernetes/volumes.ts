/** The volumes of pods as folders of this machine. */
import { chmodSync, chownSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { KubernetesApi } from './api.ts';
import type { Container, Pod, Volume } from './objects.ts';
import { filesOf, namespacePath } from './pod-files.ts';
import type { Mount } from './runtime.ts';

interface Claim {
  readonly spec: { readonly volumeName: string };
}

export class PodVolumes {
  readonly #api: KubernetesApi;
  readonly #folder: string;

  constructor(api: KubernetesApi, folder: string) {
    this.#api = api;
    this.#folder = folder;
  }

  /** The mounts of a container. Their folders exist, and the files of a claim are those of earlier pods. */
  async mountsOf(pod: Pod, { volumeMounts }: Container): Promise<readonly Mount[]> {
    const mounts: Mount[] = [];
    for (const { name, mountPath, readOnly = false } of volumeMounts) {
      const volume = pod.spec.volumes.find((one) => one.name === name);
      if (volume === undefined) throw new Error(`the pod has no volume ${name}`);
      mounts.push({ folder: await this.#folderOf(pod, volume), path: mountPath, isReadOnly: readOnly });
    }
    return mounts;
  }

  async #folderOf(pod: Pod, volume: Volume): Promise<string> {
    const { fsGroup } = pod.spec.securityContext;
    if (volume.persistentVolumeClaim !== undefined) {
      const { claimName } = volume.persistentVolumeClaim;
      const { spec } = await this.#api.get<Claim>(`${namespacePath}/persistentvolumeclaims/${claimName}`);
      const folder = join(this.#folder, spec.volumeName);
      // A new file system has this directory, which belongs to root.
      if (makeFor(fsGroup, folder)) mkdirSync(join(folder, 'lost+found'), { mode: 0o700 });
      return folder;
    }
    const folder = join(this.#folder, pod.metadata.uid, volume.name);
    makeFor(fsGroup, folder);
    for (const source of [volume, ...(volume.projected?.sources ?? [])])
      for (const [path, content] of Object.entries(await filesOf(this.#api, pod, source))) {
        const file = join(folder, path);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, content);
      }
    return folder;
  }
}

/** Makes a folder that the group of the pod may use. Returns whether it is new. Only root can give it to the group. */
function makeFor(group: number, folder: string): boolean {
  if (existsSync(folder)) return false;
  mkdirSync(folder, { recursive: true });
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(folder, 0, group);
  chmodSync(folder, isRoot ? 0o2775 : 0o777);
  return true;
}
