/** The names and selectors of the chart: beside those of an application, and beside those of 0.6.0. */
import { expect } from 'vitest';
import { chart, manifestsOf } from '../kubernetes/helm.ts';
import { applicationChart, earlierChart, everything, linesOf, namesOf, required, test } from './charts.ts';

const ownService = `
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  annotations: { kafka: '{{ include "ottla.host" .Subcharts.ottla }}:9092' }
`;

/** Without an API server, a dependency must choose its name. This is the choice for a new cluster. */
const named = { nameOverride: 'ottla' };

const intendedDifferences = [
  // They serve IPv6 and Istio.
  /\.ipFamilyPolicy |env\[OTTLA_CONNECT_HOST\]\.value |\.appProtocol /,
  // Additional pods can join, which also changes the hash of the settings.
  /\.OTTLA_JOIN |\.annotations\.ottla\/settings /,
  /^ConfigMap\/[\w-]+\.metadata\.annotations\./,
];

/** The pods read a copy of the ConfigMap, whose name has a hash. */
function comparable(manifests: string): string[] {
  const lines = linesOf(manifests.replace(/-settings-[\da-f]{10}/g, ''));
  return [...new Set(lines)].filter((line) => !intendedDifferences.some((pattern) => pattern.test(line)));
}

test.for([
  ['the required values', required],
  ['all parts', everything],
  ['an annotated account', { ...required, metadata: { dedicated: true }, serviceAccount: { annotations: { a: 'b' } } }],
  ['no CPU request', { ...required, broker: { resources: { requests: { cpu: null } } } }],
] as const)('a release with %s has the names and fields of 0.6.0', async ([, values], { helm, folder }) => {
  const flag = helm.valuesFile(values);

  const before = await helm.must('template', 'shop', await earlierChart(folder), flag);
  const now = await helm.must('template', 'shop', chart, flag);

  expect(namesOf(now)).toContain('StatefulSet/shop');
  expect(comparable(now)).toEqual(comparable(before));
});

test.for([
  ['shop', { fullnameOverride: 'shop' }],
  ['ottla-production', {}],
] as const)(
  'a dependency in the release %s with %j has the names and fields of 0.6.0',
  async ([release, more], { helm, folder }) => {
    const earlier = applicationChart(folder, { values: { ottla: everything }, source: await earlierChart(folder) });
    const present = applicationChart(folder, { values: { ottla: { ...everything, ...more } } });

    const before = await helm.must('template', release, earlier);
    const now = await helm.must('template', release, present);

    expect(namesOf(now)).toContain(`StatefulSet/${release}`);
    expect(comparable(now)).toEqual(comparable(before));
  },
);

test.for([
  ['ottla', {}, 'shop-ottla'],
  ['Job_Queue', { alias: 'Job_Queue' }, 'shop-job-queue'],
] as const)(
  'without an API server, the dependency %s stops until it has a name, and each advice works',
  async ([key, fields, newName], { helm, folder }) => {
    const application = applicationChart(folder, { values: { [key]: required }, dependencies: [fields] });

    const { code, stderr } = await helm.run('template', 'shop', application);
    const [, forInstalled, forNew] = /before 0\.7\.0 .*?set (\S+),.*Otherwise set (\S+),/.exec(stderr) ?? [];
    const namesWith = async (value?: string): Promise<string[]> =>
      namesOf(await helm.must('template', 'shop', application, `--set=${value}`));

    expect(code).not.toBe(0);
    expect(await namesWith(forInstalled)).toContain('StatefulSet/shop');
    expect(await namesWith(forNew)).toContain(`StatefulSet/${newName}`);
    await helm.must('lint', application);
  },
);

test('a dependency leaves the name of the release to the application', async ({ helm, folder }) => {
  const application = applicationChart(folder, {
    values: { ottla: { ...everything, ...named } },
    template: ownService,
  });

  const lines = linesOf(await helm.must('template', 'shop', application));

  expect(lines.filter((line) => /\bshop(?!-ottla)/.test(line))).toEqual([
    'Service/shop.apiVersion = "v1"',
    'Service/shop.kind = "Service"',
    'Service/shop.metadata.name = "shop"',
    'Service/shop.metadata.annotations.kafka = "shop-ottla:9092"',
  ]);
  expect(lines).toContain(
    'StatefulSet/shop-ottla.spec.template.spec.containers[ottla].envFrom[2].secretRef.name = "shop-ottla"',
  );
  expect(lines).toContain('Service/shop-ottla-nodes.metadata.labels.ottla/cluster = "shop-ottla"');
  expect(lines).toContain('ServiceMonitor/shop-ottla.spec.selector.matchLabels.ottla/cluster = "shop-ottla"');
});

test('two aliases share no object, selector or value', async ({ helm, folder }) => {
  const values = {
    events: { ...everything, nameOverride: 'events', broker: { replicas: 5 } },
    Job_Queue: { ...everything, nameOverride: 'job-queue', clusterId: 'jobs' },
  };
  const application = applicationChart(folder, { values, dependencies: [{ alias: 'events' }, { alias: 'Job_Queue' }] });

  const manifests = await helm.must('template', 'shop', application);

  const lines = linesOf(manifests);
  expect(new Set(namesOf(manifests)).size).toBe(manifestsOf(manifests).length);
  expect(lines.filter((line) => line.includes('shop-events') === line.includes('shop-job-queue'))).toEqual([]);
  expect(lines.filter((line) => line.endsWith('instance = "shop"'))).toEqual([]);
  expect(lines).toContain('StatefulSet/shop-events.spec.replicas = 5');
  expect(lines).toContain('StatefulSet/shop-job-queue.spec.replicas = 3');
});

test.for([
  ['shop', { nameOverride: 'events' }, 'shop-events'],
  ['shop', { nameOverride: 'events', fullnameOverride: 'log' }, 'log'],
  ['events', { nameOverride: 'events' }, 'events'],
  ['events-api', { nameOverride: 'events' }, 'events-api-events'],
] as const)('the release %s with %j has the cluster %s', async ([release, names, expected], { helm }) => {
  const manifests = await helm.must('template', release, chart, helm.valuesFile({ ...required, ...names }));

  expect(namesOf(manifests)).toContain(`StatefulSet/${expected}`);
});

test('a name that is too long for a host name is rejected, and the advice works', async ({ helm, folder }) => {
  const template = [
    'template',
    's'.repeat(40),
    applicationChart(folder, { values: { ottla: { ...required, ...named } } }),
  ];

  await expect(helm.must(...template)).rejects.toThrow('Set fullnameOverride');
  expect(namesOf(await helm.must(...template, '--set=ottla.fullnameOverride=log'))).toContain('Service/log');
});

test('enabled: false needs a condition, and then renders nothing', async ({ helm, folder }) => {
  const values = { ottla: { ...required, ...named, enabled: false } };
  const conditional = applicationChart(folder, { values, dependencies: [{ condition: 'ottla.enabled' }] });

  await expect(helm.must('template', 'shop', applicationChart(folder, { values }))).rejects.toThrow(
    'condition: ottla.enabled',
  );
  expect(namesOf(await helm.must('template', 'shop', conditional))).toEqual([]);
});

test('a dependency takes global pull secrets, and accepts other global values and empty keys', async ({
  helm,
  folder,
}) => {
  const global = { imagePullSecrets: ['registry'], domain: 'example.org' };
  const ottla = { ...required, ...named, enabled: true, settings: null, broker: { resources: null, podLabels: null } };

  const lines = linesOf(await helm.must('template', 'shop', applicationChart(folder, { values: { global, ottla } })));

  expect(lines).toContain('StatefulSet/shop-ottla.spec.template.spec.imagePullSecrets[registry].name = "registry"');
});
