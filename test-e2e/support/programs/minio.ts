/** MinIO as an S3 server in a child process, by default on the loopback interface: with TLS from a CA of its own, a KMS key, and a versioned bucket. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CreateBucketCommand, PutBucketVersioningCommand, S3Client } from '@aws-sdk/client-s3';
import type { ObjectStore } from '@ottla/base';
import { openObjectStore } from '@ottla/object-stores';
import { nodeObjectStoreTools } from '@ottla/platform-node';
import {
  createAuthority,
  issueCertificate,
  type KeyedCertificate,
} from '../../../packages/programs/node/src/security/certificates.ts';
import { endWithUs, gatherOutput } from '../node-process.ts';
import { freePort } from '../ports.ts';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';
import { until } from '../wait.ts';

const version = '2025.01.20';
const startMsMax = 120_000;
const dayMs = 86_400_000;
const credentials = { accessKeyId: 'test-key', secretAccessKey: 'test-secret' };

/** The program `minio`, which is installed into `.cache/` at its first use. */
export async function findMinio(): Promise<Found<string>> {
  const folder = join(root, '.cache', 'minio');
  const found = join(folder, 'bin', 'minio');
  if (!existsSync(found) && hasProgram('micromamba'))
    await runToEnd(['micromamba', 'create', '-y', '-p', folder, '-c', 'conda-forge', `minio-server=${version}`]);
  return existsSync(found) ? { found } : { missing: 'MinIO could not be installed with micromamba' };
}

export class Minio {
  readonly bucket = 'backups';
  readonly kmsKey = 'backup-key';
  /** The variables of a node or of `ottla restore`. With them and an endpoint, the AWS SDK asks nobody else. */
  readonly env: Readonly<Record<string, string>> = {
    OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID: credentials.accessKeyId,
    OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  /** It is removed with the server, and may be used for other files. */
  readonly folder: string = mkdtempSync(join(tmpdir(), 'ottla-minio-'));
  readonly caFile: string = join(this.folder, 'ca.pem');
  readonly host: string;
  readonly port: number;
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
  readonly client: S3Client;
  #server: ChildProcess | undefined;

  private constructor(host: string, port: number, ca: string, { certificate, key }: KeyedCertificate) {
    this.host = host;
    this.port = port;
    this.tls = { ca, cert: certificate, key };
    this.client = new S3Client({
      endpoint: `https://${host}:${port}`,
      region: 'us-east-1',
      credentials: { ...credentials },
      forcePathStyle: true,
      defaultsMode: 'standard',
      requestHandler: { httpsAgent: { ca } },
    });
  }

  /** Resolves when the bucket exists. */
  static async started(program: string, host: string = '127.0.0.1'): Promise<Minio> {
    process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
    const validity = { notBefore: new Date(Date.now() - dayMs), notAfter: new Date(Date.now() + dayMs) };
    const authority = await createAuthority(validity);
    const own = await issueCertificate(authority, { ...validity, commonName: 'minio', hosts: [host] });
    const minio = new Minio(host, await freePort(), authority.certificate, own);
    try {
      await minio.#start(program);
      return minio;
    } catch (error) {
      await minio.close();
      throw error;
    }
  }

  /** `port` may be that of a proxy. */
  url(prefix: string, port: number = this.port): string {
    return `s3://${this.bucket}/${prefix}?endpoint=https://${this.host}:${port}&ca-file=${this.caFile}`;
  }

  open(url: string): Promise<ObjectStore> {
    return openObjectStore({ url, ...credentials, ...nodeObjectStoreTools });
  }

  async close(): Promise<void> {
    this.client.destroy();
    if (this.#server?.kill('SIGKILL') === true) await once(this.#server, 'close');
    rmSync(this.folder, { recursive: true, force: true });
  }

  async #start(program: string): Promise<void> {
    const { folder, tls, bucket: Bucket } = this;
    writeFileSync(this.caFile, tls.ca);
    writeFileSync(join(folder, 'public.crt'), tls.cert);
    writeFileSync(join(folder, 'private.key'), tls.key);
    const env = {
      HOME: folder,
      MINIO_ROOT_USER: credentials.accessKeyId,
      MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
      MINIO_KMS_SECRET_KEY: `${this.kmsKey}:${randomBytes(32).toString('base64')}`,
      MINIO_BROWSER: 'off',
      // It would ask its makers for a newer version.
      MINIO_UPDATE: 'off',
    };
    const flags = ['--quiet', '--address', `${this.host}:${this.port}`, '--certs-dir', folder];
    const server = spawn(program, ['server', ...flags, join(folder, 'objects')], { env });
    this.#server = server;
    endWithUs(server);
    const printed = gatherOutput(server);
    await until(
      'MinIO has a bucket',
      () => {
        if (server.exitCode !== null) throw new Error(`MinIO has ended: ${printed().slice(-2000)}`);
        return this.client.send(new CreateBucketCommand({ Bucket })).then(
          () => true,
          () => false,
        );
      },
      startMsMax,
    );
    await this.client.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }));
  }
}
