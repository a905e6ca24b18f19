/** The fields of Kubernetes objects that the suite reads. */

export type Labels = Readonly<Record<string, string>>;

export interface ObjectMeta {
  readonly name: string;
  readonly uid: string;
  /** Rises when the specification changes. */
  readonly generation?: number;
  readonly labels?: Labels;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string; readonly scheme: string };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

export interface EnvironmentVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
}

interface ObjectReference {
  readonly name: string;
  readonly optional?: boolean;
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly envFrom?: readonly { readonly configMapRef?: ObjectReference; readonly secretRef?: ObjectReference }[];
  readonly env?: readonly EnvironmentVariable[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly startupProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly lifecycle?: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } };
  readonly securityContext: {
    readonly allowPrivilegeEscalation: boolean;
    readonly readOnlyRootFilesystem: boolean;
    readonly capabilities: { readonly drop: readonly string[] };
  };
  readonly resources: { readonly limits: { readonly memory: string } };
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[];
}

interface KeyToPath {
  readonly key: string;
  readonly path: string;
}

export interface VolumeSource {
  readonly configMap?: { readonly name: string; readonly items?: readonly KeyToPath[] };
  readonly secret?: { readonly secretName: string; readonly items?: readonly KeyToPath[] };
  readonly serviceAccountToken?: { readonly path: string };
}

export interface Volume extends VolumeSource {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly emptyDir?: object;
  readonly projected?: { readonly sources: readonly VolumeSource[] };
}

export interface Pod {
  readonly metadata: ObjectMeta & { readonly labels: Labels };
  readonly spec: {
    readonly nodeName?: string;
    readonly restartPolicy: string;
    readonly hostname: string;
    readonly subdomain: string;
    readonly serviceAccountName: string;
    readonly terminationGracePeriodSeconds: number;
    readonly securityContext: { readonly runAsUser: number; readonly runAsGroup: number; readonly fsGroup: number };
    readonly initContainers?: readonly Container[];
    readonly containers: readonly [Container];
    readonly volumes: readonly Volume[];
  };
}

export interface Service {
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly type: 'ClusterIP' | 'NodePort';
    readonly clusterIP: string;
    readonly publishNotReadyAddresses?: boolean;
    readonly externalTrafficPolicy?: 'Cluster' | 'Local';
    readonly selector: Labels;
    readonly ports: readonly {
      readonly port: number;
      readonly targetPort: string | number;
      readonly nodePort?: number;
    }[];
  };
}

export interface ConfigMap {
  readonly data?: Readonly<Record<string, string>>;
}

/** Whether a selector selects these labels. */
export function selects(selector: Labels, labels: Labels): boolean {
  return Object.entries(selector).every(([name, value]) => labels[name] === value);
}

/** The port of a container with this name or number. */
export function portNamed({ ports = [] }: Container, wanted: string | number): number {
  if (typeof wanted === 'number') return wanted;
  const port = ports.find(({ name }) => name === wanted);
  if (port === undefined) throw new Error(`the container has no port ${wanted}`);
  return port.containerPort;
}
