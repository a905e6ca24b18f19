/** The file through which clients find the node of a data directory. It exists from the end of the node's start until its stop. */
export const nodeAddressPath = 'lock/address.json';

export interface NodeAddressFile {
  readonly grpcBootstrap: string;
  readonly httpUrl: string;
  /** Each call of a client states it, so a node of another cluster that listens on the port refuses the call. Missing up to 0.10.0. */
  readonly clusterIdentity?: string | undefined;
  /** The node's process. The file stays if that is killed. */
  readonly pid: number;
  readonly hostname: string;
  /** The inode of the `lock` folder, which differs in a copy of the directory. */
  readonly lockInode: string;
}
