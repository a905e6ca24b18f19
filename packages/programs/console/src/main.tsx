/** Starts the console. */
import { QueryClientProvider } from '@tanstack/react-query';
import { createRoot } from 'react-dom/client';
import { messageOf, queries } from './api.ts';
import { App } from './app.tsx';
import { applyPreferences } from './preferences.ts';
import { finishSignIn } from './sign-in.ts';
import { ignoreHeldEnter } from './ui/dialog.tsx';

addEventListener('keydown', ignoreHeldEnter, { capture: true });
applyPreferences();
void finishSignIn()
  .then(() => undefined, messageOf)
  .then((signInFailure) =>
    createRoot(document.getElementById('root') ?? document.body).render(
      <QueryClientProvider client={queries}>
        <App signInFailure={signInFailure} />
      </QueryClientProvider>,
    ),
  );
