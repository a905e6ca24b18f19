/** The values of an installation with the chart of 0.5.0 keep their meaning in an upgrade. No pods run. */
import { expect } from 'vitest';
import { expectOutput } from '../secured-deployment.ts';
import type { ControlPlane } from './control-plane.ts';
import { chart, type Helm, requiredValues } from './helm.ts';

const inNamespace = '--namespace=released';

export async function checkUpgrade(helm: Helm, plane: ControlPlane): Promise<void> {
  const released = await helm.releasedChart('d50174db');
  await plane.api.post('/api/v1/namespaces', { metadata: { name: 'released' } });
  const secret = [inNamespace, 'create', 'secret', 'generic'];
  await plane.mustKubectl(...secret, 'certificates', '--from-literal=ca.pem=none');
  await plane.mustKubectl(...secret, 'events-connect', '--from-literal=OTTLA_SASL_USERNAME=workers');
  const values = helm.valuesFile({
    broker: { storage: { className: 'none' } },
    security: { secret: 'certificates' },
    connect: { enabled: true },
    settings: { 'mirror.secret.key': 'abc', 'log.retension.ms': '1d' },
  });
  await helm.must('install', 'events', released, inNamespace, requiredValues, values);

  // Argo CD renders the chart without reading the installed release.
  await helm.must('template', 'events', chart, requiredValues, values, '--set=allowUnknownSettings=true');
  const upgrade = ['upgrade', 'events', chart, inNamespace];
  for (const flags of [['--reuse-values'], [requiredValues, values]]) {
    const notes = /RETENSION_MS is no setting.*plain HTTP/s;
    expectOutput('helm upgrade', await helm.run(...upgrade, ...flags), 0, notes);
    const workers = await plane.mustKubectl(inNamespace, 'get', 'deployment/events-connect', '--output=json');
    expect
      .soft(workers, 'the protocol or the login of the workers has changed')
      .not.toMatch(/HTTPS|OTTLA_SASL_USERNAME/);
    const configMap = await plane.mustKubectl(inNamespace, 'get', 'configmap/events', '--output=json');
    expect.soft(configMap, 'the secret is still in the ConfigMap').not.toContain('SECRET_KEY');
  }
  for (const [change, advice] of Object.entries({
    'connect.tls=true': 'lacks connect.pem',
    'connect.createUser=true': 'has a login for the workers',
    'settings.num.partitons=3': 'allowUnknownSettings',
  }))
    await helm.expectRefusal(advice, ...upgrade, '--reuse-values', `--set=${change}`);
  await helm.must('uninstall', 'events', inNamespace);
}

/** A release of 0.7.0 that was grown by hand, and whose ConfigMap was edited. */
export async function checkHandMadeChanges(helm: Helm, plane: ControlPlane): Promise<void> {
  const inEdited = '--namespace=edited';
  const get = (object: string, path: string) =>
    plane.mustKubectl(inEdited, 'get', object, `--output=jsonpath={${path}}`);
  const settingsOfPods = async () =>
    get(`configmap/${await get('statefulset/events', '..configMapRef.name')}`, '.data');
  const grown = '--set=metadata.initialVoters=1,metadata.addVotersByHand=true';
  const released = await helm.releasedChart('135b1ef9');
  await helm.must('install', 'events', released, inEdited, '--create-namespace', requiredValues, grown);
  await plane.mustKubectl(inEdited, 'patch', 'configmap/events', '--patch={"data":{"OTTLA_HTTP_API":"on"}}');
  const upgrade = ['upgrade', 'events', chart, inEdited, requiredValues, grown];

  expect(await helm.must(...upgrade)).toMatch(/also get OTTLA_HTTP_API.*members add.*addedVoters=2/s);
  expect(await settingsOfPods()).toContain('"OTTLA_HTTP_API":"on"');
  await helm.must(...upgrade, '--set=settings.http.api=on');
  for (const turn of ['first', 'second']) {
    await helm.must(...upgrade);
    expect(await settingsOfPods(), `the ${turn} upgrade without the setting`).not.toContain('OTTLA_HTTP_API');
  }

  const joining = [...upgrade, '--set=metadata.addVotersByHand=false'];
  await helm.expectRefusal('Set metadata.addedVoters=2', ...joining);
  await helm.must(...joining, '--set=metadata.addedVoters=2');
  expect(await settingsOfPods()).toContain('"OTTLA_MIN_INSYNC_REPLICAS":"2"');
  await helm.must('uninstall', 'events', inEdited);
}
