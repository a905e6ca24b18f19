/** What `ottla doctor` and the metrics report about metadata that differs, and about stores and directories that are set aside. */
import { type Platform, waitAtMost } from '@ottla/base';
import type { NodeFinding } from '@ottla/broker';
import type { MetadataComparison } from '@ottla/metadata-service';
import { setAsideListMsMax } from '../limits.ts';
import { watchKeptDirectories } from './kept-directories.ts';
import { setAsideStores } from './metadata-repair.ts';

const check = 'metadata copies';

/** Declares the metric of the stores that are set aside, and returns the examination for `ottla doctor`. */
export async function watchMetadataCopy(
  { files, metrics, timers }: Platform,
  directory: string,
  comparison: MetadataComparison | undefined,
): Promise<() => Promise<readonly NodeFinding[]>> {
  let paths = await setAsideStores(files, directory);
  // Only a start adds a store. So a node without any needs no call to its disk, which may hang.
  let reading: Promise<void> | undefined;
  const refresh = async (): Promise<void> => {
    if (paths.length === 0) return;
    // The disk probe reports a failing disk, so the last list stays.
    reading ??= setAsideStores(files, directory)
      .catch(() => paths)
      .then((found) => {
        paths = found;
        reading = undefined;
      });
    await reading;
  };
  metrics.reading(
    {
      name: 'ottla_metadata_stores_set_aside',
      help: 'Metadata stores that this node has replaced because they were damaged or differed from the cluster. They are kept in metadata/set-aside-N until you delete them.',
    },
    (report) => {
      report(paths.length);
      void refresh();
    },
  );
  const examineKept = watchKeptDirectories({ files, timers }, directory);
  return async () => {
    const [kept] = await Promise.all([examineKept(), waitAtMost(timers, setAsideListMsMax, refresh())]);
    const differingMembers = (await comparison?.differingMembers()) ?? [];
    return [...differingMembers.map(differingFinding), ...paths.map(setAsideFinding), ...kept];
  };
}

/** That node has no gRPC port, so the metadata leader reports it. */
function differingFinding({ nodeId, reason }: { readonly nodeId: number; readonly reason: string }): NodeFinding {
  const found = `the metadata of node ${nodeId} differs, so it serves no clients: ${reason}`;
  const remedy =
    'start all voters, so that a majority decides; if they all run, see "ottla manual metadata-that-differs"';
  return { level: 'problem', check, found, remedy };
}

function setAsideFinding(path: string): NodeFinding {
  const found = `it has copied the metadata again, and keeps its damaged or differing store in ${path}`;
  const remedy =
    'the log event metadata.set_aside has the reason; delete that directory if you miss no topics, users or keys';
  return { level: 'warning', check, found, remedy };
}
