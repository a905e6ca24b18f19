/** nginx in front of nodes, with its default limits. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ports } from '../node-process.ts';
import { root } from '../processes.ts';
import { until } from '../wait.ts';

interface NginxOptions {
  readonly program: string;
  readonly folder: string;
  readonly port: number;
  /** `host:port` of the node. */
  readonly upstream: string;
  /** More directives for the location. */
  readonly directives?: string;
}

export interface Nginx {
  /** The number of streams that it has ended because of `client_max_body_size`. */
  oversizedStreams(): number;
  close(): Promise<void>;
}

/** For one gRPC port. */
export function startNginx({ upstream, directives = '', ...options }: NginxOptions): Promise<Nginx> {
  const location = `location / { grpc_pass grpc://${upstream}; ${directives} }`;
  return startNginxWith(options, `server { listen 127.0.0.1:${options.port} http2; ${location} }`);
}

/** The manual's configuration for two nodes, on loopback. `ports` are those of the proxy: HTTP, and then gRPC for each node. */
export function serversOfManual(nodes: readonly Ports[], ports: readonly number[]): string {
  const page = readFileSync(`${root}docs/operations/proxy.md`, 'utf8');
  const unused = [...ports];
  return (/```nginx\n([^`]+)/.exec(page)?.[1] ?? '')
    .replace(/listen \d+/g, () => `listen 127.0.0.1:${unused.shift()}`)
    .replace(
      /node-(\d):(\d+)/g,
      (_, id: string, port: string) => `127.0.0.1:${nodes[Number(id) - 1]?.[port === '9095' ? 'http' : 'grpc']}`,
    );
}

/** `servers` is the content of the `http` block. */
export async function startNginxWith(
  { program, folder, port }: Pick<NginxOptions, 'program' | 'folder' | 'port'>,
  servers: string,
): Promise<Nginx> {
  const file = (ending: string): string => join(folder, `nginx-${port}.${ending}`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((use) => `${use}_temp_path ${file(use)};`);
  writeFileSync(
    file('conf'),
    `daemon off;
    master_process off;
    pid ${file('pid')};
    error_log ${file('log')};
    events {}
    http {
      access_log off;
      ${temporary.join(' ')}
      ${servers}
    }`,
  );
  const child = spawn(program, ['-c', file('conf'), '-e', file('log')], { stdio: 'inherit' });
  const exited = once(child, 'exit');
  // It writes this file after it has opened its port.
  await until('nginx starts', () => existsSync(file('pid')) || child.exitCode !== null);
  if (child.exitCode !== null) throw new Error(`nginx did not start: ${readFileSync(file('log'), 'utf8')}`);
  return {
    oversizedStreams: () => readFileSync(file('log'), 'utf8').split('too large').length - 1,
    close: async () => {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
