/** The choices that the browser remembers: light or dark, and the time zone. Until the user chooses, the system does. */
import { chooseZone, type Zone, zone } from './time-zone.ts';

const themeKey = 'ottla-theme';
const zoneKey = 'ottla-time-zone';

/** Before the first page is shown. */
export function applyPreferences(): void {
  const theme = stored(themeKey);
  if (theme === 'light' || theme === 'dark') document.documentElement.dataset['theme'] = theme;
  if (stored(zoneKey) === 'UTC') chooseZone('UTC');
}

export function switchTheme(): void {
  const ofSystem = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const theme = (document.documentElement.dataset['theme'] ?? ofSystem) === 'dark' ? 'light' : 'dark';
  document.documentElement.dataset['theme'] = theme;
  store(themeKey, theme);
}

export function switchZone(): Zone {
  chooseZone(zone() === 'UTC' ? 'local' : 'UTC');
  store(zoneKey, zone());
  return zone();
}

function stored(key: string): string | null {
  try {
    return localStorage.getItem(key);
  } catch {
    // The browser refuses storage.
    return null;
  }
}

function store(key: string, value: string): void {
  try {
    localStorage.setItem(key, value);
  } catch {
    // The choice then lasts as long as the page.
  }
}
