/**
 * A Kubernetes control plane on free ports: etcd, API server, controllers and scheduler, with keys, certificates
 * and tokens of its own. It has no machines.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { freePort } from '../../support/ports.ts';
import { sleep, until } from '../../support/wait.ts';
import { KubernetesApi } from './api.ts';
import { Kubectl } from './kubectl.ts';
import type { ProgramName } from './programs.ts';

const local = '127.0.0.1';
const startMsMax = 300_000;
const pollMs = 500;

export class ControlPlane extends Kubectl {
  readonly #bin: string;
  readonly #folder: string;
  readonly #host: string;
  readonly #processes: ChildProcess[] = [];
  #api: KubernetesApi | undefined;

  private constructor(bin: string, folder: string, host: string) {
    super(bin, join(folder, 'kubeconfig'));
    this.#host = host;
    this.#bin = bin;
    this.#folder = folder;
  }

  /** Starts all programs. `bin` is the folder of the programs, and `folder` an empty one for their files. The API server listens on `host`. */
  static async started(bin: string, folder: string, host: string = local): Promise<ControlPlane> {
    const plane = new ControlPlane(bin, folder, host);
    try {
      await plane.#startServers();
      await plane.#startControllers();
      return plane;
    } catch (error) {
      await plane.close();
      throw error;
    }
  }

  get api(): KubernetesApi {
    if (this.#api === undefined) throw new Error('the API server has not started');
    return this.#api;
  }

  get #certificateAuthority(): string {
    return readFileSync(this.#path('apiserver/apiserver.crt'), 'utf8');
  }

  async close(): Promise<void> {
    this.#api?.close();
    for (const child of this.#processes.reverse()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
  }

  async #startServers(): Promise<void> {
    const [etcdPort, etcdPeerPort, port] = [await freePort(), await freePort(), await freePort()];
    const etcd = `http://${local}:${etcdPort}`;
    const etcdPeer = `http://${local}:${etcdPeerPort}`;
    this.#run('etcd', {
      'data-dir': this.#path('etcd'),
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': etcdPeer,
      'initial-advertise-peer-urls': etcdPeer,
      'initial-cluster': `default=${etcdPeer}`,
      'unsafe-no-fsync': true,
    });
    const token = this.#writeCredentials();
    const printed = this.#run('kube-apiserver', {
      'etcd-servers': etcd,
      'bind-address': this.#host,
      'advertise-address': this.#host,
      'secure-port': port,
      // The server makes its certificate here.
      'cert-dir': this.#path('apiserver'),
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': this.#path('accounts.pub'),
      'service-account-signing-key-file': this.#path('accounts.key'),
      'service-cluster-ip-range': '10.96.0.0/16',
      'authorization-mode': 'RBAC',
      'token-auth-file': this.#path('tokens.csv'),
      // The Service `kubernetes` cannot lead to a loopback address.
      'endpoint-reconciler-type': this.#host === local ? 'none' : 'lease',
      'kubelet-preferred-address-types': 'InternalIP',
    });
    await until('the API server has a certificate', () => this.#hasCertificate(printed), startMsMax);
    const api = new KubernetesApi({ host: this.#host, port, certificateAuthority: this.#certificateAuthority, token });
    this.#api = api;
    this.#writeKubeconfig(port, token);
    await until(`the API server is ready: ${printed().slice(-1_000)}`, () => isReady(api), startMsMax);
  }

  async #startControllers(): Promise<void> {
    // The controller manager ends if the API server is not healthy within ten seconds.
    await until('the API server is healthy', () => this.#gets('--raw=/readyz'), startMsMax);
    const common = { kubeconfig: this.kubeconfig, 'leader-elect': false, 'secure-port': 0 };
    const printed = this.#run('kube-controller-manager', {
      ...common,
      // By default, it creates this folder in /usr.
      'flex-volume-plugin-dir': this.#path('volume-plugins'),
      'service-account-private-key-file': this.#path('accounts.key'),
      'root-ca-file': this.#path('apiserver/apiserver.crt'),
    });
    this.#run('kube-scheduler', common);
    await until(
      'the controllers work',
      () => {
        this.#mustRun(printed);
        return this.#gets('serviceaccount/default');
      },
      startMsMax,
    );
  }

  async #gets(object: string): Promise<boolean> {
    await sleep(pollMs);
    return (await this.kubectl('get', object)).code === 0;
  }

  #mustRun(printed: () => string): void {
    const ended = this.#processes.find(({ exitCode }) => exitCode !== null);
    if (ended !== undefined) throw new Error(`${ended.spawnfile} has ended: ${printed().slice(-1_000)}`);
  }

  #run(program: ProgramName, flags: Readonly<Record<string, string | number | boolean>>): () => string {
    const parameters = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const child = spawn(`${this.#bin}${program}`, parameters, { cwd: this.#folder, stdio: ['ignore', 'pipe', 'pipe'] });
    endWithUs(child);
    this.#processes.push(child);
    return gatherOutput(child);
  }

  #hasCertificate(printed: () => string): boolean {
    this.#mustRun(printed);
    try {
      return this.#certificateAuthority !== '';
    } catch {
      return false; // not written yet
    }
  }

  /** Writes the keys of service accounts, and the token of an administrator, which is returned. */
  #writeCredentials(): string {
    mkdirSync(this.#path('apiserver'));
    const { publicKey, privateKey } = generateKeyPairSync('rsa', {
      modulusLength: 2048,
      publicKeyEncoding: { type: 'spki', format: 'pem' },
      privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    });
    const token = randomBytes(16).toString('hex');
    const files = {
      'accounts.pub': publicKey,
      'accounts.key': privateKey,
      'tokens.csv': `${token},admin,1,system:masters\n`,
    };
    for (const [name, content] of Object.entries(files)) writeFileSync(this.#path(name), content, { mode: 0o600 });
    return token;
  }

  #writeKubeconfig(port: number, token: string): void {
    const cluster = {
      server: `https://${this.#host}:${port}`,
      'certificate-authority': this.#path('apiserver/apiserver.crt'),
    };
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'e2e', cluster }],
      users: [{ name: 'admin', user: { token } }],
      contexts: [{ name: 'e2e', context: { cluster: 'e2e', user: 'admin' } }],
      'current-context': 'e2e',
    };
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 });
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }
}

async function isReady(api: KubernetesApi): Promise<boolean> {
  try {
    // The first objects of a server, such as its namespaces, are written after its start.
    await api.get('/api/v1/namespaces/default');
    await api.get('/apis/rbac.authorization.k8s.io/v1/clusterroles/cluster-admin');
    return true;
  } catch {
    return false; // it still starts
  }
}
