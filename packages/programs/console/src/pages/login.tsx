/** The form that opens a session. */
import { type ReactNode, useState } from 'react';
import { type ApiError, messageOf, send } from '../api.ts';
import { loginPath } from '../request.ts';
import { confirmSession, isSessionElsewhere, startSignIn } from '../sign-in.ts';
import { base64Of } from '../text/bytes.ts';
import { sentence } from '../text/format.ts';
import { Field, Form, type Values } from '../ui/fields.tsx';
import { Brand } from '../ui/icon.tsx';
import { Notice } from '../ui/states.tsx';

export function LoginPage({
  refusal,
  hasEnded,
  signInFailure,
}: {
  readonly refusal: ApiError;
  readonly hasEnded: boolean;
  readonly signInFailure: string | undefined;
}): ReactNode {
  const { challenge } = refusal;
  const notice = isSessionElsewhere(refusal) ? sentence(refusal.message) : hasEnded && 'Your session has ended.';
  const [takesPasswords, takesTokens] = [challenge.includes('Basic'), challenge.includes('Bearer')];
  const [usesToken, setUsesToken] = useState(takesTokens && !takesPasswords);
  const [error, setError] = useState(signInFailure && sentence(signInFailure));
  const hasProvider = challenge.includes('OpenID');
  const signIn = (): void => void startSignIn().catch((thrown: unknown) => setError(sentence(messageOf(thrown))));
  const logIn = async (values: Values): Promise<void> => {
    const pair = new TextEncoder().encode(`${values('user').trim()}:${values('password')}`);
    const token = values('token')
      .trim()
      .replace(/^Bearer +/i, '');
    try {
      await send('POST', loginPath, { authorization: usesToken ? `Bearer ${token}` : `Basic ${base64Of(pair)}` });
      await confirmSession();
      // Nothing that an earlier user has seen stays in the page.
      location.reload();
    } catch (thrown) {
      setError(sentence(messageOf(thrown)));
    }
  };
  return (
    <main className="alone">
      <Form className="card login" run={(values) => void logIn(values)}>
        <Brand />
        <h1>Log in</h1>
        {notice !== false && error === undefined && <Notice>{notice}</Notice>}
        {hasProvider && (
          <button type="button" className="primary" onClick={signIn}>
            Log in with single sign-on
          </button>
        )}
        {usesToken ? (
          <Field label="Token" name="token" type="password" required autoFocus />
        ) : (
          <>
            <Field label="User" name="user" autoComplete="username" required autoFocus />
            <Field label="Password" name="password" type="password" autoComplete="current-password" required />
          </>
        )}
        {error !== undefined && <Notice tone="bad">{error}</Notice>}
        <button type="submit" className={hasProvider ? undefined : 'primary'}>
          Log in
        </button>
        {takesPasswords && takesTokens && (
          <button type="button" className="quiet" onClick={() => setUsesToken(!usesToken)}>
            Use a {usesToken ? 'password' : 'token'}
          </button>
        )}
      </Form>
    </main>
  );
}
