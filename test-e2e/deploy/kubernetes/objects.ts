/** The fields of Kubernetes objects that the suites read. */

/** The namespace of all overlays. */
export const namespace = 'ottla';
export const namespacePath: string = `/api/v1/namespaces/${namespace}`;

export type Labels = Readonly<Record<string, string>>;

export interface ObjectMeta {
  readonly name: string;
  readonly uid: string;
  /** Rises when the specification changes. */
  readonly generation?: number;
  readonly labels?: Labels;
  readonly deletionTimestamp?: string;
}

interface ObjectReference {
  readonly name: string;
}

export interface Container {
  readonly envFrom?: readonly { readonly configMapRef?: ObjectReference }[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
  }[];
}

interface ContainerState {
  readonly running?: object;
  readonly terminated?: { readonly containerID?: string; readonly exitCode: number; readonly reason?: string };
}

export interface ContainerStatus {
  readonly name: string;
  /** As `containerd://ID`. */
  readonly containerID?: string;
  readonly ready: boolean;
  readonly restartCount: number;
  readonly state: ContainerState;
  readonly lastState: ContainerState;
}

export interface Pod {
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly nodeName?: string;
    readonly restartPolicy: string;
    readonly containers: readonly [Container];
  };
  readonly status: {
    readonly podIP?: string;
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

export interface KubernetesNode {
  readonly metadata: ObjectMeta;
  readonly status: { readonly addresses: readonly { readonly type: string; readonly address: string }[] };
}
