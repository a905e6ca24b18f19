/** nginx in front of a gRPC port, with its default limits. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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

export async function startNginx({ program, folder, port, upstream, directives = '' }: NginxOptions): Promise<Nginx> {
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
      server {
        listen 127.0.0.1:${port} http2;
        location / { grpc_pass grpc://${upstream}; ${directives} }
      }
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
