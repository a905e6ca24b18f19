/** What a pod gets from other objects, as a kubelet computes it: environment variables, files and host names. */
import { ApiError, type KubernetesApi } from './api.ts';
import type { ConfigMap, Container, Pod, Service, VolumeSource } from './objects.ts';
import { selects } from './objects.ts';

/** The namespace of all overlays. */
export const namespace = 'ottla';
export const namespacePath: string = `/api/v1/namespaces/${namespace}`;

/** The variables of a container, without those of its image. */
export async function environmentOf(
  api: KubernetesApi,
  { metadata, spec }: Pod,
  container: Container,
  hostIp: string,
): Promise<Record<string, string>> {
  const fields: Readonly<Record<string, string | undefined>> = {
    'metadata.name': metadata.name,
    'metadata.namespace': namespace,
    'spec.nodeName': spec.nodeName,
    'status.hostIP': hostIp,
  };
  const environment: Record<string, string> = {};
  for (const { configMapRef, secretRef } of container.envFrom ?? []) {
    if (configMapRef !== undefined)
      Object.assign(environment, (await api.get<ConfigMap>(`${namespacePath}/configmaps/${configMapRef.name}`)).data);
    if (secretRef !== undefined) Object.assign(environment, await secretData(api, secretRef));
  }
  for (const { name, value = '', valueFrom } of container.env ?? []) {
    const path = valueFrom?.fieldRef.fieldPath ?? '';
    const label = /^metadata\.labels\['(.*)'\]$/.exec(path)?.[1];
    const field = label === undefined ? fields[path] : metadata.labels[label];
    if (valueFrom !== undefined && field === undefined) throw new Error(`${metadata.name} has no field ${path}`);
    environment[name] = field ?? value.replace(/\$\((\w+)\)/g, (text, other: string) => environment[other] ?? text);
  }
  return environment;
}

async function secretData(
  api: KubernetesApi,
  { name, optional = false }: { readonly name: string; readonly optional?: boolean },
): Promise<Record<string, string>> {
  try {
    const { data = {} } = await api.get<ConfigMap>(`${namespacePath}/secrets/${name}`);
    return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, Buffer.from(text, 'base64').toString()]));
  } catch (error) {
    if (optional && error instanceof ApiError && error.status === 404) return {};
    throw error;
  }
}

/** The files of a volume that has no own data. */
export async function filesOf(
  api: KubernetesApi,
  pod: Pod,
  { configMap, secret, serviceAccountToken }: VolumeSource,
): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  const secrets = secret === undefined ? {} : await secretData(api, { name: secret.secretName });
  for (const { key, path } of secret?.items ?? Object.keys(secrets).map((name) => ({ key: name, path: name }))) {
    const text = secrets[key];
    if (text === undefined) throw new Error(`the Secret ${secret?.secretName} has no ${key}`);
    files[path] = text;
  }
  if (configMap !== undefined) {
    const { data = {} } = await api.get<ConfigMap>(`${namespacePath}/configmaps/${configMap.name}`);
    const items = configMap.items ?? Object.keys(data).map((key) => ({ key, path: key }));
    for (const { key, path } of items) files[path] = data[key] ?? '';
  }
  if (serviceAccountToken !== undefined) {
    const { name, uid } = pod.metadata;
    const spec = { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } };
    const path = `${namespacePath}/serviceaccounts/${pod.spec.serviceAccountName}/token`;
    const { status } = await api.post<{ readonly status: { readonly token: string } }>(path, { spec });
    files[serviceAccountToken.path] = status.token;
  }
  return files;
}

/**
 * The names that lead to a pod which is not ready yet. A Service without `publishNotReadyAddresses` has none, unless it
 * is for clients, which come later.
 */
export function hostNamesOf({ metadata, spec }: Pod, services: readonly Service[]): readonly string[] {
  return services
    .filter(({ spec: { selector } }) => selects(selector, metadata.labels))
    .filter(
      ({ spec: { clusterIP, publishNotReadyAddresses } }) => clusterIP !== 'None' || publishNotReadyAddresses === true,
    )
    .flatMap(({ metadata: { name } }) => [name, ...(spec.subdomain === name ? [`${spec.hostname}.${name}`] : [])])
    .flatMap((name) => ['', `.${namespace}`, `.${namespace}.svc`].map((suffix) => `${name}${suffix}`));
}
