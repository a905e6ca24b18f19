/** Reads the zone of this pod's machine from Kubernetes, and writes it into a file for the broker's container. */
import { readFile, writeFile } from 'node:fs/promises';

const { API_SERVER = 'https://kubernetes.default.svc', MACHINE = '', FOLDER = '' } = process.env;
const token = (await readFile(`${FOLDER}/kubernetes/token`, 'utf8')).trim();
const response = await fetch(`${API_SERVER}/api/v1/nodes/${MACHINE}`, {
  headers: { authorization: `Bearer ${token}` },
});
if (!response.ok) throw new Error(`the zone of ${MACHINE} cannot be read: ${response.status} ${await response.text()}`);
const { metadata } = await response.json();
const zone = metadata.labels['topology.kubernetes.io/zone'];
if (zone === undefined) throw new Error(`the machine ${MACHINE} has no label topology.kubernetes.io/zone`);
await writeFile(`${FOLDER}/rack/zone`, `${zone}\n`);
