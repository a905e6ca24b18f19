/** Keycloak from Maven, on loopback and with its data in memory. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../ports.ts';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';
import { until } from '../wait.ts';
import { lightJava } from './java.ts';

const version = '26.7.3';
/** The first start also builds the server. */
const timeoutMs = 900_000;

export interface Keycloak {
  readonly url: string;
  /** Calls a path below `/admin/realms`. */
  administer(method: string, path: string, body?: object): Promise<void>;
  close(): Promise<void>;
}

/** The folder of the distribution. */
export async function findKeycloak(): Promise<Found<string>> {
  const home = `${root}.cache/keycloak/${version}`;
  if (!hasProgram('java') || !hasProgram('mvn')) return { missing: 'Keycloak needs java and mvn on the path' };
  if (existsSync(join(home, 'complete'))) return { found: home };
  mkdirSync(home, { recursive: true });
  const archive = join(home, `keycloak-quarkus-dist-${version}.tar.gz`);
  for (const command of [
    [
      'mvn',
      '-q',
      '-B',
      'dependency:copy',
      `-Dartifact=org.keycloak:keycloak-quarkus-dist:${version}:tar.gz`,
      `-DoutputDirectory=${home}`,
    ],
    ['tar', '-xzf', archive, '-C', home, '--strip-components=1'],
  ]) {
    const { code, stdout, stderr } = await runToEnd(command, { timeoutMs });
    if (code !== 0) return { missing: `Keycloak could not be installed: ${(stdout + stderr).trim().split('\n')[0]}` };
  }
  rmSync(archive);
  writeFileSync(join(home, 'complete'), '');
  return { found: home };
}

export async function startKeycloak(home: string): Promise<Keycloak> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const env = {
    ...process.env,
    JAVA_OPTS: lightJava.slice(1).join(' '),
    KC_BOOTSTRAP_ADMIN_USERNAME: 'admin',
    KC_BOOTSTRAP_ADMIN_PASSWORD: 'admin',
    // Keycloak would otherwise connect to the D-Bus of the machine.
    DBUS_SYSTEM_BUS_ADDRESS: `unix:path=${join(home, 'no-bus')}`,
  };
  const flags = ['--http-host=127.0.0.1', `--http-port=${port}`, '--cache=local', '--db=dev-mem', '--log-level=warn'];
  const child = spawn(join(home, 'bin/kc.sh'), ['start-dev', ...flags], { env, stdio: 'inherit' });
  const exited = once(child, 'exit');
  const close = async (): Promise<void> => {
    // kc.sh passes this signal on to Java, which would outlive a killed script.
    child.kill('SIGTERM');
    await exited;
  };
  const isReady = (): Promise<string | undefined> => {
    if (child.exitCode !== null) throw new Error(`Keycloak has exited with code ${child.exitCode}`);
    return adminToken(url).catch(() => undefined);
  };
  await until('Keycloak starts', isReady, timeoutMs).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  const administer: Keycloak['administer'] = async (method, path, body) => {
    const headers = { authorization: `Bearer ${await adminToken(url)}`, 'content-type': 'application/json' };
    const response = await fetch(`${url}/admin/realms${path}`, {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    });
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
  };
  return { url, administer, close };
}

async function adminToken(url: string): Promise<string | undefined> {
  const body = new URLSearchParams({
    grant_type: 'password',
    client_id: 'admin-cli',
    username: 'admin',
    password: 'admin',
  });
  const response = await fetch(`${url}/realms/master/protocol/openid-connect/token`, { method: 'POST', body });
  return ((await response.json()) as { access_token?: string }).access_token;
}
