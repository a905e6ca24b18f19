/** Runs pods as containers of a Docker engine on this machine, in a network of their own. */
import { randomBytes } from 'node:crypto';
import type { Server } from 'node:net';
import { type Finished, root, runToEnd } from '../../support/processes.ts';
import { forward } from './forward.ts';
import { HostNames } from './host-names.ts';
import type { ContainerPlan, ContainerRuntime, RunningContainer } from './runtime.ts';

const apiServerName = 'kubernetes.default.svc';

interface Place {
  readonly network: string;
  /** The address of this machine in the network. */
  readonly gateway: string;
  /** Leads from this address to the API server. */
  readonly forwarder: Server;
  readonly port: number;
  readonly folder: string;
}

export class DockerRuntime implements ContainerRuntime {
  readonly title = 'containers';
  readonly #network: string;
  readonly #gateway: string;
  readonly #forwarder: Server;
  readonly #apiServer: string;
  readonly #folder: string;
  readonly #containers = new Set<string>();
  #image = '';
  #relayFlags: readonly string[] = [];
  /** The last number of the address of the newest pod. Lower ones are for init containers. */
  #lastAddress = 9;
  readonly #names = new HostNames();

  private constructor({ network, gateway, forwarder, port, folder }: Place) {
    this.#network = network;
    this.#gateway = gateway;
    this.#forwarder = forwarder;
    this.#apiServer = `https://${apiServerName}:${port}`;
    this.#folder = folder;
  }

  /** `apiPort` is the port of the API server on the loopback interface, and `folder` has all mounts. */
  static async started(apiPort: number, folder: string): Promise<DockerRuntime> {
    const network = `ottla-e2e-${randomBytes(4).toString('hex')}`;
    const addresses = '{{range .IPAM.Config}}{{.Subnet}} {{.Gateway}}{{end}}';
    await docker('network', 'create', network);
    const [subnet = '', gateway = ''] = (await docker('network', 'inspect', network, '--format', addresses)).split(' ');
    // Containers can have chosen addresses only in a network whose addresses were chosen too.
    await docker('network', 'rm', network);
    await docker('network', 'create', '--subnet', subnet, '--gateway', gateway, network);
    const { server, port } = await forward(gateway, 0, () => ({ host: '127.0.0.1', port: apiPort }));
    return new DockerRuntime({ network, gateway, forwarder: server, port, folder });
  }

  runToEnd(plan: ContainerPlan): Promise<Finished> {
    return runToEnd(['docker', 'run', '--rm', ...this.#flagsOf(plan), ...commandOf(plan)]);
  }

  async start(plan: ContainerPlan, kept?: string): Promise<RunningContainer> {
    this.#image = plan.image;
    // Docker would give a pod the address of its predecessor again.
    const address = kept ?? this.#gateway.replace(/\d+$/, String((this.#lastAddress += 1)));
    const id = await docker('run', '--detach', '--ip', address, ...this.#flagsOf(plan), ...commandOf(plan));
    this.#containers.add(id);
    this.#names.add(address, plan.hostNames);
    return {
      address,
      // Without a time limit.
      ended: runToEnd(['docker', 'wait', id], { timeoutMs: 0 }).then(({ code, stdout }) =>
        code === 0 ? Number(stdout) : 128,
      ),
      exec: (command) => runToEnd(['docker', 'exec', id, ...command]),
      terminate: () => docker('kill', '--signal', 'TERM', id),
      remove: () => {
        this.#names.delete(address);
        return this.#remove(id);
      },
      output: async () => {
        const { stdout, stderr } = await runToEnd(['docker', 'logs', id]);
        return stdout + stderr;
      },
    };
  }

  /** Containers that start from now on find this loopback port of the machine on their own loopback. Returns the function that ends this. */
  async relay(port: number): Promise<() => void> {
    const forwarded = await forward(this.#gateway, 0, () => ({ host: '127.0.0.1', port }));
    const target = { host: this.#gateway, port: forwarded.port };
    this.#relayFlags = [
      `--mount=type=bind,source=${root}test-e2e/deploy/kubernetes/loopback-relay.mjs,target=/relay.mjs,readonly`,
      '--env=NODE_OPTIONS=--import=/relay.mjs',
      `--env=E2E_RELAY=${JSON.stringify({ port, target })}`,
    ];
    return () => {
      this.#relayFlags = [];
      forwarded.server.close();
    };
  }

  addressOf(hostName: string): string | undefined {
    return this.#names.addressOf(hostName);
  }

  async close(): Promise<void> {
    this.#forwarder.close();
    await Promise.all([...this.#containers].map((id) => this.#remove(id)));
    await docker('network', 'rm', this.#network);
    if (this.#image === '') return;
    // The user of this process must be able to delete the files of the pods.
    const mount = `type=bind,source=${this.#folder},target=/folder`;
    const change = ['--entrypoint', 'chmod', this.#image, '-R', 'a+rwX', '/folder'];
    await docker('run', '--rm', '--user', '0', '--network', 'none', '--mount', mount, ...change);
  }

  async #remove(id: string): Promise<void> {
    await docker('rm', '--force', '--volumes', id);
    this.#containers.delete(id);
  }

  #flagsOf(plan: ContainerPlan): readonly string[] {
    const { pod, environment, hostNames, mounts, user, isReadOnly, mayGainPrivileges, memoryBytes } = plan;
    return [
      // Kubernetes ignores that of the image.
      '--no-healthcheck',
      ...this.#relayFlags,
      ...['--network', this.#network, '--hostname', pod, '--add-host', `${apiServerName}:${this.#gateway}`],
      ...['--user', `${user.id}:${user.group}`, '--group-add', String(user.supplementaryGroup)],
      ...['--memory', String(memoryBytes), '--memory-swap', String(memoryBytes)],
      ...(isReadOnly ? ['--read-only'] : []),
      ...(mayGainPrivileges ? [] : ['--security-opt', 'no-new-privileges']),
      ...plan.droppedCapabilities.flatMap((capability) => ['--cap-drop', capability]),
      ...hostNames.flatMap((name) => ['--network-alias', name]),
      ...mounts.flatMap((mount) => [
        '--mount',
        `type=bind,source=${mount.folder},target=${mount.path}${mount.isReadOnly ? ',readonly' : ''}`,
      ]),
      ...Object.entries({ API_SERVER: this.#apiServer, ...environment }).flatMap(([name, value]) => [
        '--env',
        `${name}=${value}`,
      ]),
    ];
  }
}

/** The image, and the command if it replaces that of the image. */
function commandOf({ image, command, args }: ContainerPlan): readonly string[] {
  const [program, ...parameters] = command ?? [];
  return [...(program === undefined ? [] : ['--entrypoint', program]), image, ...parameters, ...args];
}

/** Runs `docker …`, which must succeed. Returns its output. */
export async function docker(...parameters: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runToEnd(['docker', ...parameters]);
  if (code !== 0) throw new Error(`docker ${parameters.slice(0, 2).join(' ')} ended with ${code}: ${stderr}${stdout}`);
  return stdout.trim();
}
