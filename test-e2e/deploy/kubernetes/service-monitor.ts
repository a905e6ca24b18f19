/** The part of the Prometheus operator's definition of a ServiceMonitor that the manifests use. */

const string = { type: 'string' };
const labels = { type: 'object', additionalProperties: string };
const duration = {
  type: 'string',
  pattern: '^(0|(([0-9]+)y)?(([0-9]+)w)?(([0-9]+)d)?(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?(([0-9]+)ms)?)$',
};
const secret = { type: 'object', properties: { name: string, key: string } };
const tlsConfig = {
  type: 'object',
  properties: { serverName: string, ca: { type: 'object', properties: { secret } } },
};
const endpoint = {
  type: 'object',
  properties: { port: string, path: string, interval: duration, scheme: string, tlsConfig },
};
const spec = {
  type: 'object',
  required: ['endpoints', 'selector'],
  properties: {
    jobLabel: string,
    endpoints: { type: 'array', items: endpoint },
    selector: { type: 'object', properties: { matchLabels: labels } },
  },
};

export const serviceMonitorDefinition: {
  readonly metadata: { readonly name: string };
  readonly [field: string]: unknown;
} = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'servicemonitors.monitoring.coreos.com' },
  spec: {
    group: 'monitoring.coreos.com',
    names: { kind: 'ServiceMonitor', plural: 'servicemonitors', singular: 'servicemonitor' },
    scope: 'Namespaced',
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', required: ['spec'], properties: { spec } } },
      },
    ],
  },
};
