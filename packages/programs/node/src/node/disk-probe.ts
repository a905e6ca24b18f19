import type { FileSystem } from '@ottla/base';

const probeBytes = 512;

/** Overwrites and syncs a small file in the data directory, and one in `metadata/`, which may be a volume of its own. The files stay. */
export async function probeDisk(
  files: FileSystem,
  dataDirectory: string,
  calling: (directory: string) => void,
): Promise<void> {
  for (const directory of [dataDirectory, `${dataDirectory}/metadata`]) {
    calling(directory);
    const file = await files.open(`${directory}/disk-probe.tmp`, 'write');
    try {
      calling(directory);
      await file.write([new Uint8Array(probeBytes)], 0);
      calling(directory);
      await file.sync();
    } finally {
      calling(directory);
      await file.close();
    }
  }
}
