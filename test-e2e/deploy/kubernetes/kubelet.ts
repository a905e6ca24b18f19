/**
 * Runs the pods that the scheduler has placed on the machines of the suite, as a kubelet does: volumes, init containers,
 * probes, status, `preStop`, SIGTERM and the grace period. It restarts a container after `crash`. One that ends by itself, or whose
 * liveness probe fails, is a problem, which a restart would hide. Only the pod of a Job may end.
 */
import { join } from 'node:path';
import { type Finished } from '../../support/processes.ts';
import { tooSlow } from '../../support/verdict.ts';
import { sleep, until } from '../../support/wait.ts';
import { ApiError, type KubernetesApi } from './api.ts';
import type { Machine } from './machines.ts';
import { type Container, type Labels, type Pod, type Probe, portNamed, type Service, selects } from './objects.ts';
import { environmentOf, hostNamesOf, namespacePath } from './pod-files.ts';
import { succeeds } from './probe.ts';
import type { ContainerPlan, ContainerRuntime, RunningContainer } from './runtime.ts';
import { PodVolumes } from './volumes.ts';

const pollMs = 500;
const restartMsMax = 300_000;
const pods = `${namespacePath}/pods`;

/** A pod on one of the machines. */
export interface LocalPod {
  readonly pod: Pod;
  readonly machine: Machine;
  container: RunningContainer | undefined;
  isReady: boolean;
  isStopping: boolean;
  restartCount: number;
}

/** The stop of a pod. */
export interface Stop {
  readonly name: string;
  /** Other pods that were not ready at that time. */
  readonly waitingFor: readonly string[];
}

export class Kubelet {
  readonly problems: string[] = [];
  readonly stops: Stop[] = [];
  readonly #api: KubernetesApi;
  readonly #runtime: ContainerRuntime;
  readonly #machines: readonly Machine[];
  readonly #volumes: PodVolumes;
  readonly #pods = new Map<string, LocalPod>();
  /** The ids of pods that have ended. A list may still have them. */
  readonly #ended = new Set<string>();
  #closed = false;
  #watching: Promise<void> = Promise.resolve();

  constructor(api: KubernetesApi, runtime: ContainerRuntime, machines: readonly Machine[], folder: string) {
    this.#api = api;
    this.#runtime = runtime;
    this.#machines = machines;
    this.#volumes = new PodVolumes(api, join(folder, 'volumes'));
  }

  start(): void {
    this.#watching = this.#watch().catch((error: unknown) => {
      this.problems.push(`the pods cannot be watched: ${String(error)}`);
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#watching;
  }

  /** The running pods with these labels. */
  running(selector: Labels = {}): readonly LocalPod[] {
    return [...this.#pods.values()].filter(
      ({ pod, container }) => container !== undefined && selects(selector, pod.metadata.labels),
    );
  }

  /** Runs a command in a pod, as `kubectl exec` does. */
  async exec(name: string, ...command: readonly string[]): Promise<Finished> {
    const container = this.running().find(({ pod }) => pod.metadata.name === name)?.container;
    if (container === undefined) throw new Error(`the pod ${name} does not run`);
    return container.exec(command);
  }

  /** Kills the container of a pod, and starts another one with the same address and volumes. Resolves when that is ready. */
  async crash(name: string): Promise<void> {
    const local = this.running().find(({ pod }) => pod.metadata.name === name);
    const container = local?.container;
    if (local === undefined || container === undefined) throw new Error(`the pod ${name} does not run`);
    Object.assign(local, { container: undefined, isReady: false, restartCount: local.restartCount + 1 });
    await container.remove();
    const services = await this.#api.list<Service>(`${namespacePath}/services`);
    await Promise.race([
      this.#runContainer(local, services, container.address),
      until(`${name} is ready after its restart`, () => local.isReady, restartMsMax),
    ]);
  }

  async #watch(): Promise<void> {
    while (!this.#closed) {
      const found = await this.#api.list<Pod>(pods);
      for (const pod of found)
        if (pod.spec.nodeName !== undefined && !this.#ended.has(pod.metadata.uid)) this.#follow(pod);
      await sleep(pollMs);
    }
  }

  /** Starts a new pod, and stops one that was deleted. */
  #follow(pod: Pod): void {
    const { uid, name, deletionTimestamp } = pod.metadata;
    const known = this.#pods.get(uid);
    const fail = (error: unknown): void => {
      if (!this.#closed) this.problems.push(`${name}: ${error instanceof Error ? error.message : String(error)}`);
    };
    if (known === undefined) {
      const machine = this.#machines.find((one) => one.name === pod.spec.nodeName);
      if (machine === undefined) throw new Error(`${name} is on the unknown machine ${pod.spec.nodeName}`);
      const local = { pod, machine, container: undefined, isReady: false, isStopping: false, restartCount: 0 };
      if (pod.spec.restartPolicy === 'Never') this.#runJob(local).catch(fail);
      else {
        this.#pods.set(uid, local);
        this.#run(local).catch(fail);
      }
    } else if (deletionTimestamp !== undefined && !known.isStopping) {
      known.isStopping = true;
      const others = [...this.#pods.values()].filter((one) => one !== known && !one.isReady);
      this.stops.push({ name, waitingFor: others.map((one) => one.pod.metadata.name) });
      this.#stop(known, pod.metadata.deletionGracePeriodSeconds ?? 0).catch(fail);
    }
  }

  /** The API server deletes a pod that has ended without the help of its kubelet. */
  async #runJob(local: LocalPod): Promise<void> {
    const { spec, metadata } = local.pod;
    this.#ended.add(metadata.uid);
    const { code, stdout, stderr } = await this.#runtime.runToEnd(await this.#planOf(local, spec.containers[0], []));
    await this.#api.patch(`${pods}/${metadata.name}/status`, {
      status: { phase: code === 0 ? 'Succeeded' : 'Failed' },
    });
    if (code !== 0) throw new Error(`it ended with ${code}: ${stdout}${stderr}`);
    console.log(stdout.trimEnd().replace(/^/gm, `  ${metadata.name}: `));
  }

  async #run(local: LocalPod): Promise<void> {
    const { spec } = local.pod;
    const services = await this.#api.list<Service>(`${namespacePath}/services`);
    for (const init of spec.initContainers ?? []) {
      const { code, stdout, stderr } = await this.#runtime.runToEnd(await this.#planOf(local, init, services));
      if (code !== 0) throw new Error(`the init container ${init.name} ended with ${code}: ${stdout}${stderr}`);
    }
    await this.#runContainer(local, services);
  }

  /** Resolves when the container is stopped or replaced. */
  async #runContainer(local: LocalPod, services: readonly Service[], address?: string): Promise<void> {
    const { spec, metadata } = local.pod;
    const [container] = spec.containers;
    const running = await this.#runtime.start(await this.#planOf(local, container, services), address);
    const startedMs = performance.now();
    local.container = running;
    void running.ended.then(async (code) => {
      if (local.container === running && !local.isStopping && !this.#closed)
        this.problems.push(`${metadata.name} ended with ${code}: ${(await running.output()).slice(-2_000)}`);
    });
    await this.#report(local);
    await this.#probe(local, container.startupProbe, (isSuccess) => !isSuccess);
    if (local.isStopping) return;
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    console.log(`  ${metadata.name} at ${running.address} has started after ${seconds} s`);
    void this.#probe(local, container.livenessProbe, (isSuccess, failures) => {
      if (failures === container.livenessProbe?.failureThreshold)
        this.problems.push(`${metadata.name} would be restarted: its liveness probe fails`);
      return isSuccess || failures < (container.livenessProbe?.failureThreshold ?? 0);
    });
    await this.#probe(local, container.readinessProbe, async (isSuccess, failures) => {
      const isReady = isSuccess || (local.isReady && failures < (container.readinessProbe?.failureThreshold ?? 1));
      if (isReady !== local.isReady) {
        local.isReady = isReady;
        await this.#report(local);
      }
      return true;
    });
  }

  /** Repeats a probe until the pod stops or `goesOn` is false. */
  async #probe(
    local: LocalPod,
    probe: Probe | undefined,
    goesOn: (isSuccess: boolean, failures: number) => boolean | Promise<boolean>,
  ): Promise<void> {
    const { pod, container } = local;
    if (probe === undefined || container === undefined) return;
    const port = portNamed(pod.spec.containers[0], probe.httpGet.port);
    let failures = 0;
    while (!local.isStopping && !this.#closed) {
      const isSuccess = await succeeds(probe, container.address, port);
      if (local.container !== container) return;
      failures = isSuccess ? 0 : failures + 1;
      if (!(await goesOn(isSuccess, failures))) return;
      await sleep(probe.periodSeconds * 1000);
    }
  }

  async #stop(local: LocalPod, graceSeconds: number): Promise<void> {
    const { metadata, spec } = local.pod;
    const startedMs = performance.now();
    const elapsedMs = (): number => performance.now() - startedMs;
    await until(`${metadata.name} has a container`, () => local.container !== undefined, graceSeconds * 1000);
    const container = local.container!;
    const command = spec.containers[0].lifecycle?.preStop.exec.command;
    const before = command && (await container.exec(command));
    if (before !== undefined && before.code !== 0)
      this.problems.push(`${metadata.name}: preStop ended with ${before.code}: ${before.stderr}`);
    await container.terminate();
    const graceMs = graceSeconds * 1000;
    // A pod that takes three times its grace period hangs.
    const code = await Promise.race([container.ended, sleep(3 * graceMs - elapsedMs())]);
    const seconds = (elapsedMs() / 1000).toFixed(1);
    if (elapsedMs() > graceMs) this.problems.push(...tooSlow(`${metadata.name} needed ${seconds} s to end`));
    if (code !== 0)
      this.problems.push(
        `${metadata.name} ${code === undefined ? 'still runs' : `ended with ${code}`} ${seconds} s after its deletion: ${(await container.output()).slice(-2_000)}`,
      );
    console.log(`  ${metadata.name} ended ${seconds} s after its deletion`);
    await container.remove();
    this.#pods.delete(metadata.uid);
    this.#ended.add(metadata.uid);
    const options = { apiVersion: 'v1', kind: 'DeleteOptions', gracePeriodSeconds: 0 };
    await this.#api.delete(`${pods}/${metadata.name}`, { ...options, preconditions: { uid: metadata.uid } });
  }

  async #planOf(local: LocalPod, container: Container, services: readonly Service[]): Promise<ContainerPlan> {
    const { pod, machine } = local;
    const { securityContext, resources, image, command, args = [] } = container;
    const { runAsUser, runAsGroup, fsGroup } = pod.spec.securityContext;
    return {
      pod: pod.metadata.name,
      image,
      command,
      args,
      environment: await environmentOf(this.#api, pod, container, machine.address),
      hostNames: hostNamesOf(pod, services),
      mounts: await this.#volumes.mountsOf(pod, container),
      user: { id: runAsUser, group: runAsGroup, supplementaryGroup: fsGroup },
      isReadOnly: securityContext.readOnlyRootFilesystem,
      mayGainPrivileges: securityContext.allowPrivilegeEscalation,
      droppedCapabilities: securityContext.capabilities.drop,
      memoryBytes: bytesOf(resources.limits.memory),
    };
  }

  /** Writes the status of a pod. It may have been deleted already. */
  async #report({ pod, machine, container, isReady, restartCount }: LocalPod): Promise<void> {
    const now = new Date().toISOString().replace(/\.\d+/, '');
    const address = container?.address;
    const conditions = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'].map((type) => {
      const isTrue = isReady || !type.endsWith('Ready');
      return { type, status: isTrue ? 'True' : 'False', lastTransitionTime: now };
    });
    const [{ name, image }] = pod.spec.containers;
    const state = { running: { startedAt: now } };
    const containerStatus = { name, image, imageID: image, ready: isReady, started: isReady, restartCount, state };
    const status = {
      phase: 'Running',
      hostIP: machine.address,
      hostIPs: [{ ip: machine.address }],
      podIP: address,
      podIPs: [{ ip: address }],
      startTime: now,
      conditions,
      containerStatuses: [containerStatus],
    };
    const { uid } = pod.metadata;
    await this.#api
      .patch(`${pods}/${pod.metadata.name}/status`, { metadata: { uid }, status })
      .catch((error: unknown) => {
        if (!(error instanceof ApiError && [404, 409].includes(error.status))) throw error;
      });
  }
}

/** `1Gi` and `128Mi` in bytes. */
function bytesOf(quantity: string): number {
  const [, number = '', unit = ''] = /^(\d+)([MG]i)$/.exec(quantity) ?? [];
  if (number === '') throw new Error(`${quantity} is no number of MiB or GiB`);
  return Number(number) * 1024 ** (unit === 'Gi' ? 3 : 2);
}
