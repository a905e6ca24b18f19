/** Web pages follow keys on a cluster of three processes: in Chromium, and by the thousand. */

import { chosenVariants } from '../lib/settings.ts';
import { followsThroughKills, guideWorks } from '../live/in-browser.ts';
import { holdsManyReaders } from '../live/many-readers.ts';
import { withStage } from '../live/stage.ts';

const cases = { guide: guideWorks, kills: followsThroughKills, readers: holdsManyReaders };

/** A case throws at its first problem. */
export async function runLivePages(): Promise<string[]> {
  const names = Object.keys(cases) as (keyof typeof cases)[];
  for (const name of chosenVariants(names, names)) await withStage(cases[name]);
  return [];
}
