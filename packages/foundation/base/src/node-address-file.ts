/** The file through which clients find the node of a data directory. It exists from the end of the node's start until its stop. */
export const nodeAddressPath = 'lock/address.json';

export interface NodeAddressFile {
  readonly grpcBootstrap: string;
  readonly httpUrl: string;
  /** The node's process. The file stays if that is killed. */
  readonly pid: number;
  readonly hostname: string;
  /** The inode of the `lock` folder, which differs in a copy of the directory. */
  readonly lockInode: string;
}
