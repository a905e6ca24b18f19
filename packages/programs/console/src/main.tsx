/** Starts the console. */
import { QueryClientProvider } from '@tanstack/react-query';
import { createRoot } from 'react-dom/client';
import { queries } from './api.ts';
import { App } from './app.tsx';
import { applyTheme, storedTheme } from './theme.ts';
import { ignoreHeldEnter } from './ui/dialog.tsx';

addEventListener('keydown', ignoreHeldEnter, { capture: true });
applyTheme(storedTheme());
createRoot(document.getElementById('root') ?? document.body).render(
  <QueryClientProvider client={queries}>
    <App />
  </QueryClientProvider>,
);
