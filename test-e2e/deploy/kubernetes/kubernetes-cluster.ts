/** The Kubernetes cluster of `npm run with-kubernetes`. Cases reach it as users do: with `kubectl`, and through the ports of its machines. */

import { spawn } from 'node:child_process';
import { Admin } from '@ottla/admin';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { sleep, until } from '../../support/wait.ts';
import { Clients } from './clients.ts';
import type { Kubectl } from './kubectl.ts';
import { type KubernetesNode, namespace } from './objects.ts';
import { apply, type Image, type Overlay, overlayWith } from './overlays.ts';
import { type PodState, Pods } from './pods.ts';

const waitMsMax = 600_000;
const pollMs = 1_000;

export interface Machine {
  readonly name: string;
  readonly zone: string;
  readonly address: string;
}

interface OverlayChanges {
  /** As `VARIABLE=value`. */
  readonly settings?: readonly string[];
  /** A step without which the pods do not get ready. */
  readonly whenApplied?: () => Promise<void>;
}

interface StatefulSet {
  readonly metadata: { readonly generation: number };
  readonly spec: { readonly replicas: number };
  readonly status: Readonly<Record<'observedGeneration' | 'replicas' | 'readyReplicas' | 'updatedReplicas', number>>;
}

export class KubernetesCluster {
  readonly plane: Kubectl;
  /** Those that take pods. */
  readonly machines: readonly Machine[];
  readonly pods: Pods;
  /** The addresses for the first connection from outside. */
  readonly bootstrap: { readonly kafka: string; readonly grpc: string };
  readonly #folder: string;

  private constructor(plane: Kubectl, machines: readonly Machine[], folder: string) {
    this.plane = plane;
    this.machines = machines;
    this.pods = new Pods(plane);
    this.bootstrap = { kafka: `${machines[0]?.address}:31080`, grpc: `${machines[0]?.address}:31180` };
    this.#folder = folder;
  }

  static async opened(plane: Kubectl, folder: string): Promise<KubernetesCluster> {
    const text = await plane.mustKubectl('get', 'nodes', '--selector=topology.kubernetes.io/zone', '--output=json');
    const machines = (JSON.parse(text) as { readonly items: KubernetesNode[] }).items.map(({ metadata, status }) => ({
      name: metadata.name,
      zone: metadata.labels?.['topology.kubernetes.io/zone'] ?? '',
      address: status.addresses.find(({ type }) => type === 'InternalIP')?.address ?? '',
    }));
    if (machines.length !== 3) throw new Error(`the cases need three machines with zones, not ${machines.length}`);
    return new KubernetesCluster(plane, machines, folder);
  }

  /** Runs `kubectl …` in the namespace. It must succeed. */
  kubectl(...parameters: readonly string[]): Promise<string> {
    return this.plane.mustKubectl('--namespace', namespace, ...parameters);
  }

  /** Runs `ottla …` in a pod, as the guide does. Returns its output. */
  ottla(...parameters: readonly string[]): Promise<string> {
    return this.kubectl('exec', 'ottla-0', '-c', 'ottla', '--', 'ottla', ...parameters);
  }

  /** Applies an overlay, lets `use` work with the running pods, and removes it. */
  async with(
    overlay: Overlay,
    image: Image,
    use: (clients: Clients) => Promise<void>,
    { settings, whenApplied }: OverlayChanges = {},
  ): Promise<void> {
    const path = overlayWith(this.#folder, overlay, image, settings);
    try {
      await apply(this.plane, path);
      await whenApplied?.();
      await this.rolledOut();
      await use(new Clients(this.pods, this.bootstrap));
    } finally {
      await this.plane.kubectl('delete', '-k', path);
      await this.removePodsAndVolumes();
    }
  }

  /** Changes the image of an overlay. Resolves when all pods have it. */
  async update(overlay: Overlay, image: Image): Promise<void> {
    await apply(this.plane, overlayWith(this.#folder, overlay, image));
    await this.rolledOut();
  }

  async removePodsAndVolumes(): Promise<void> {
    await this.kubectl('delete', 'pods,persistentvolumeclaims', '--all');
  }

  /** Like `until`, but it gives up as soon as a container has failed. */
  until<Value>(
    sentence: string,
    read: () => Promise<Value | false | undefined> | Value | false | undefined,
  ): Promise<Value> {
    const check = async (): Promise<Value | false | undefined> => {
      if (this.pods.problems.length > 0) throw new Error(`a pod has failed before this was true: ${sentence}`);
      return (await read()) || sleep(pollMs).then(() => undefined);
    };
    return until(sentence, check, waitMsMax);
  }

  /** Resolves when all pods of all sets are up to date and ready. */
  async rolledOut(): Promise<void> {
    await this.until('all pods are up to date and ready', async () => {
      if (!this.pods.all().every(({ isReady }) => isReady)) return false;
      const text = await this.kubectl('get', 'statefulsets', '--output=json');
      return (JSON.parse(text) as { readonly items: StatefulSet[] }).items.every(
        ({ metadata, spec, status }) =>
          status.observedGeneration === metadata.generation &&
          [status.replicas, status.readyReplicas, status.updatedReplicas].every((count) => count === spec.replicas),
      );
    });
  }

  /** kube-proxy opens a node port some time after its pod is ready. */
  async reachable(): Promise<void> {
    await using admin = new Admin({ bootstrapServers: this.bootstrap.grpc });
    await this.until('the node port is open', () => admin.describeCluster().then(Boolean, () => false));
  }

  /** Resolves when another pod with this name is ready. */
  replaced({ name, uid }: PodState): Promise<PodState> {
    return this.until(`${name} is ready again`, () =>
      this.pods.running().find((one) => one.name === name && one.uid !== uid && one.isReady),
    );
  }

  /** Kills the container of a pod. Resolves when the kubelet has restarted it, and it is ready. */
  async crash(name: string): Promise<void> {
    const before = this.pods.named(name);
    this.pods.kill(name);
    await this.until(`${name} is ready after its restart`, () => {
      const { isReady, restartCount } = this.pods.named(name);
      return isReady && restartCount > before.restartCount;
    });
  }

  /** `use` gets a loopback address whose port 9095 leads to that of the first pod. */
  async withHttpPort(use: (address: string) => Promise<void>): Promise<void> {
    const address = `127.${2 + Math.floor(Math.random() * 250)}.0.1`;
    const [program = '', ...flags] = this.plane.command;
    const forward = spawn(program, [
      ...flags,
      '-n',
      namespace,
      'port-forward',
      '--address',
      address,
      'ottla-0',
      '9095',
    ]);
    endWithUs(forward);
    const printed = gatherOutput(forward);
    try {
      await until('kubectl forwards the port', () => {
        if (forward.exitCode !== null) throw new Error(`kubectl port-forward has exited: ${printed()}`);
        return printed().includes('Forwarding from');
      });
      await use(address);
    } finally {
      forward.kill();
    }
  }
}
