/** `kubectl` with an explicit kubeconfig, so that no suite can reach the user's own cluster. */
import { dirname, join } from 'node:path';
import { type Finished, runToEnd } from '../../support/processes.ts';

export class Kubectl {
  readonly kubeconfig: string;
  /** The start of each command line. */
  readonly command: readonly string[];

  /** `bin` is the folder of the program. */
  constructor(bin: string, kubeconfig: string) {
    this.kubeconfig = kubeconfig;
    this.command = [`${bin}kubectl`, '--kubeconfig', kubeconfig, '--cache-dir', join(dirname(kubeconfig), 'cache')];
  }

  /** Runs `kubectl …` as an administrator. */
  kubectl(...parameters: readonly string[]): Promise<Finished> {
    return runToEnd([...this.command, ...parameters]);
  }

  /** The same, and the command must succeed. Returns its output. */
  async mustKubectl(...parameters: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.kubectl(...parameters);
    if (code !== 0) throw new Error(`kubectl ${parameters.join(' ')} ended with ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  async create(...objects: readonly object[]): Promise<void> {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
    const { code, stderr } = await runToEnd([...this.command, 'create', '--filename=-'], { input });
    if (code !== 0) throw new Error(`kubectl create ended with ${code}: ${stderr}`);
  }
}
