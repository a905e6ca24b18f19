/** The chart of deploy/helm, as a user renders and installs it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { type Finished, root, runToEnd } from '../../support/processes.ts';
import { releases } from '../../support/programs/earlier-version.ts';
import { namespace } from './objects.ts';

export const chart: string = process.env['OTTLA_E2E_CHART'] ?? `${root}deploy/helm/ottla`;

export const preset = (name: string): string => `--values=${chart}/presets/${name}.yaml`;

/** The required values, as the overlays have them. */
export const requiredValues = '--set=clusterId=kubernetes,image.repository=ottla,image.tag=latest';

export interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: object;
}

export function manifestsOf(text: string): Manifest[] {
  return parseAllDocuments(text).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
}

export class Helm {
  readonly #program: string;
  readonly #folder: string;
  readonly #kubeconfig: string;

  /** If the kubeconfig does not exist, Helm has no cluster. */
  constructor(program: string, folder: string, kubeconfig: string = join(folder, 'kubeconfig')) {
    this.#kubeconfig = kubeconfig;
    this.#program = program;
    this.#folder = folder;
  }

  /** Runs `helm …` without the user's own cluster and settings. */
  run(...parameters: readonly string[]): Promise<Finished> {
    const home = join(this.#folder, 'helm');
    // Variables such as HELM_KUBEAPISERVER would override the kubeconfig.
    const inherited = Object.keys(process.env).filter((name) => name.startsWith('HELM_KUBE'));
    const env = {
      ...Object.fromEntries(inherited.map((name) => [name, ''])),
      KUBECONFIG: this.#kubeconfig,
      HELM_NAMESPACE: namespace,
      HELM_CACHE_HOME: home,
      HELM_CONFIG_HOME: home,
      HELM_DATA_HOME: home,
    };
    return runToEnd([this.#program, ...parameters], { env });
  }

  /** The same, and the command must succeed. Returns its output. */
  async must(...parameters: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...parameters);
    if (code !== 0 || stderr.includes('PodSecurity'))
      throw new Error(`helm ${parameters.join(' ')} ended with ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  /** Expects that the command fails with this advice. */
  async expectRefusal(advice: string, ...parameters: readonly string[]): Promise<void> {
    const { code, stderr } = await this.run(...parameters);
    expect.soft(code, `the exit code of helm ${parameters.join(' ')}`).not.toBe(0);
    expect.soft(stderr, `the advice of helm ${parameters.join(' ')}`).toContain(advice);
  }

  /** Returns the flag for a file with these values. Its numbers have another type than those of `--set`. */
  valuesFile(values: object): string {
    const path = join(this.#folder, 'values.json');
    writeFileSync(path, JSON.stringify(values));
    return `--values=${path}`;
  }

  /** Returns the path of an archive of a release's chart, by default the last one's. */
  async releasedChart(commit: string = releases.at(-1)!.commit): Promise<string> {
    const path = join(this.#folder, 'released.tgz');
    const { code, stderr } = await runToEnd(['git', 'archive', `--output=${path}`, `${commit}:deploy/helm`, 'ottla']);
    if (code !== 0) throw new Error(`the released chart is not in the history: ${stderr}`);
    return path;
  }

  /** Returns the path of an archive of the chart with another version. */
  async packaged(version: string): Promise<string> {
    await this.must('package', chart, '--version', version, '--app-version', version, '--destination', this.#folder);
    return join(this.#folder, `ottla-${version}.tgz`);
  }
}

/** The single values of a document, as lines such as `.spec.ports[kafka].port = 9092`. Items with a name have no order. */
export function fieldsOf(value: unknown, path = ''): string[] {
  if (typeof value !== 'object' || value === null) return [`${path} = ${JSON.stringify(value)}`];
  if (Object.keys(value).length === 0) return [`${path} is empty`];
  if (!Array.isArray(value)) return Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, `${path}.${key}`));
  return value.flatMap((item: { readonly name?: string }, index) => fieldsOf(item, `${path}[${item.name ?? index}]`));
}
