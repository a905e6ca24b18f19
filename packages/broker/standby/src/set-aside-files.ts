/** The files with what only this site had. They are outside of the directories of topics, so only an operator deletes them. */
import type { StandbyContext } from './context.ts';

/** Resolves with the path when the file is durable. A repetition replaces it. */
export async function writeSetAside(
  { files, logDirectory }: StandbyContext,
  name: string,
  parts: AsyncIterable<readonly Uint8Array[]> | Iterable<readonly Uint8Array[]>,
): Promise<string> {
  const directory = `${logDirectory}/set-aside`;
  const path = `${directory}/${name}`;
  const temporary = `${path}.tmp`;
  await files.makeDirectory(directory);
  await files.syncDirectory(logDirectory);
  if ((await files.stat(temporary)) !== undefined) await files.remove(temporary);
  const file = await files.open(temporary, 'create');
  const fill = async (): Promise<void> => {
    let position = 0;
    for await (const chunks of parts) {
      await file.write(chunks, position);
      for (const { length } of chunks) position += length;
    }
    await file.sync();
  };
  try {
    await fill().finally(() => file.close());
  } catch (error) {
    await files.remove(temporary);
    throw error;
  }
  await files.rename(temporary, path);
  await files.syncDirectory(directory);
  return path;
}
