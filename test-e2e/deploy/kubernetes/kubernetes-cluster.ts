/** A Kubernetes cluster in which pods run: a control plane, three machines and what runs their containers. */
import type { Server } from 'node:net';
import { join } from 'node:path';
import { until } from '../../support/wait.ts';
import { Clients } from './clients.ts';
import { DockerRuntime } from './containers.ts';
import type { ControlPlane } from './control-plane.ts';
import { Kubelet, type LocalPod } from './kubelet.ts';
import { type Machine, registerMachines } from './machines.ts';
import { openNodePorts } from './node-ports.ts';
import type { Service } from './objects.ts';
import { apply, type Image, type Overlay, overlayWith, remove } from './overlays.ts';
import { ProcessRuntime } from './plain-processes.ts';
import { namespace, namespacePath } from './pod-files.ts';
import type { ContainerRuntime } from './runtime.ts';

const rolloutSeconds = 600;

interface OverlayChanges {
  /** As `VARIABLE=value`. */
  readonly settings?: readonly string[];
  /** A step without which the pods do not get ready. */
  readonly whenApplied?: () => Promise<void>;
}

export class KubernetesCluster {
  readonly plane: ControlPlane;
  readonly runtime: ContainerRuntime;
  readonly machines: readonly Machine[];
  readonly kubelet: Kubelet;
  readonly #folder: string;
  /** The ports of the machines. */
  readonly #ports: Server[] = [];

  private constructor(plane: ControlPlane, runtime: ContainerRuntime, machines: readonly Machine[], folder: string) {
    this.plane = plane;
    this.runtime = runtime;
    this.machines = machines;
    this.kubelet = new Kubelet(plane.api, runtime, machines, folder);
    this.#folder = folder;
  }

  /** Pods run as containers if there is an image, otherwise as plain processes. */
  static async started(plane: ControlPlane, folder: string, hasImage: boolean): Promise<KubernetesCluster> {
    // The second number of all loopback addresses: another run on this machine probably has another one.
    const network = 2 + Math.floor(Math.random() * 250);
    const machines = await registerMachines(plane.api, network);
    const runtime = hasImage
      ? await DockerRuntime.started(plane.port, join(folder, 'volumes'))
      : new ProcessRuntime(folder, plane.port, network);
    const cluster = new KubernetesCluster(plane, runtime, machines, folder);
    cluster.kubelet.start();
    return cluster;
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
      await this.openPorts();
      await whenApplied?.();
      await this.rolledOut();
      await use(new Clients(this.kubelet, this.runtime, this.machines));
      await remove(this.plane, path);
    } catch (error) {
      const reasons = this.kubelet.problems.splice(0);
      throw new Error(`${overlay}: ${String(error)}; ${reasons.join('; ')}`, { cause: error });
    } finally {
      this.closePorts();
    }
  }

  /** Opens the ports of the present Services, and no others. Connections stay. */
  async openPorts(): Promise<void> {
    const services = await this.plane.api.list<Service>(`${namespacePath}/services`);
    this.closePorts();
    this.#ports.push(...(await openNodePorts(services, this.machines, this.kubelet)));
  }

  closePorts(): void {
    for (const port of this.#ports.splice(0)) port.close();
  }

  /** Changes the image of an overlay. Resolves when all pods have it. */
  async update(overlay: Overlay, image: Image): Promise<void> {
    await apply(this.plane, overlayWith(this.#folder, overlay, image));
    await this.rolledOut();
  }

  /** Resolves when all pods of all sets are ready. */
  async rolledOut(): Promise<void> {
    const flags = ['--namespace', namespace, `--timeout=${rolloutSeconds}s`];
    const sets = await this.plane.mustKubectl('get', 'statefulsets', '--namespace', namespace, '--output', 'name');
    for (const set of sets.trim().split('\n')) await this.plane.mustKubectl('rollout', 'status', set, ...flags);
  }

  /** Resolves when another pod with this name is ready. */
  replaced({ pod }: LocalPod): Promise<LocalPod> {
    const { name, uid } = pod.metadata;
    return until(
      `${name} is ready again`,
      () => {
        if (this.kubelet.problems.length > 0) throw new Error(`${name} is not ready again`);
        return this.kubelet
          .running()
          .find((one) => one.pod.metadata.name === name && one.pod.metadata.uid !== uid && one.isReady);
      },
      rolloutSeconds * 1000,
    );
  }

  /** Runs `ottla …` in a pod, as the guide does. Returns its output. */
  async ottla(...parameters: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.kubelet.exec('ottla-0', 'ottla', ...parameters);
    if (code !== 0) throw new Error(`ottla ${parameters.join(' ')} ended with ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  async close(): Promise<void> {
    await this.kubelet.close();
    await this.runtime.close();
  }
}
