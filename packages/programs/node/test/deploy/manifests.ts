/** The Kubernetes manifests as a cluster sees them: rendered overlays, and the environment of each pod. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';

const root = fileURLToPath(new URL('../../../../../', import.meta.url));

export type Labels = Readonly<Record<string, string>>;

export interface EnvironmentVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}

export interface Container {
  readonly name: string;
  readonly command?: readonly string[];
  readonly envFrom: readonly { readonly configMapRef?: { readonly name: string } }[];
  readonly env: readonly EnvironmentVariable[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly startupProbe: Probe;
  readonly readinessProbe: Probe;
  readonly livenessProbe: Probe;
}

export interface PodTemplate {
  readonly metadata: { readonly labels: Labels };
  readonly spec: {
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly topologySpreadConstraints?: readonly object[];
  };
}

/** A manifest with the fields that the tests read. Each kind has only some of them. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly labels?: Labels };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec: {
    readonly replicas: number;
    readonly template: PodTemplate;
    readonly selector: Labels;
    readonly publishNotReadyAddresses?: boolean;
    readonly ports: readonly { readonly targetPort: string; readonly nodePort?: number }[];
    readonly podSelector: { readonly matchLabels: Labels };
    readonly ingress: readonly {
      readonly from?: readonly object[];
      readonly ports: readonly { readonly port: string }[];
    }[];
    readonly jobLabel: string;
  };
}

/** A pod of a StatefulSet. */
export interface Pod {
  readonly name: string;
  readonly labels: Labels;
  readonly container: Container;
  /** The variables of the container, with those of the image. */
  readonly environment: Readonly<Record<string, string>>;
}

export const hasKubectl: boolean = spawnSync('kubectl', ['version', '--client'], { env: offline() }).status === 0;

/** Renders an overlay. Connects to no cluster. */
export function render(overlay: string): readonly Manifest[] {
  const text = execFileSync('kubectl', ['kustomize', `${root}deploy/kubernetes/overlays/${overlay}`], {
    encoding: 'utf8',
    env: offline(),
  });
  return parseAllDocuments(text).map((document) => document.toJS() as Manifest);
}

function offline(): NodeJS.ProcessEnv {
  return { ...process.env, KUBECONFIG: '/dev/null' };
}

/** All pods of the StatefulSets. */
export function podsOf(manifests: readonly Manifest[], hostIp = '192.0.2.7'): readonly Pod[] {
  return manifests
    .filter(({ kind }) => kind === 'StatefulSet')
    .flatMap((set) => Array.from({ length: set.spec.replicas }, (_, index) => podOf(manifests, set, index, hostIp)));
}

function podOf(manifests: readonly Manifest[], { metadata, spec }: Manifest, index: number, hostIp: string): Pod {
  const { labels } = spec.template.metadata;
  const container = spec.template.spec.containers[0]!;
  const name = `${metadata.name}-${index}`;
  const fields: Readonly<Record<string, string>> = {
    'metadata.name': name,
    'metadata.namespace': metadata.namespace ?? '',
    "metadata.labels['apps.kubernetes.io/pod-index']": `${index}`,
    'status.hostIP': hostIp,
  };
  const environment = imageEnvironment();
  for (const { configMapRef } of container.envFrom)
    if (configMapRef !== undefined)
      Object.assign(environment, manifests.find((one) => one.metadata.name === configMapRef.name)?.data);
  for (const { name: variable, value = '', valueFrom } of container.env)
    environment[variable] =
      valueFrom === undefined
        ? // Like Kubernetes: only variables that are already defined are replaced.
          value.replace(/\$\((\w+)\)/g, (reference, other: string) => environment[other] ?? reference)
        : (fields[valueFrom.fieldRef.fieldPath] ?? `no field ${valueFrom.fieldRef.fieldPath}`);
  return { name, labels: { ...labels, 'statefulset.kubernetes.io/pod-name': name }, container, environment };
}

/** The `ENV` of the image. */
function imageEnvironment(): Record<string, string> {
  const text = readFileSync(`${root}deploy/docker/Dockerfile`, 'utf8').replaceAll('\\\n', ' ');
  const lines = text.split('\n').filter((line) => line.startsWith('ENV '));
  return Object.fromEntries(
    lines.flatMap((line) => [...line.matchAll(/(\w+)=(\S+)/g)].map(([, name = '', value = '']) => [name, value])),
  );
}

/** Whether a selector selects these labels. */
export function selects(selector: Labels, labels: Labels): boolean {
  return Object.entries(selector).every(([name, value]) => labels[name] === value);
}
