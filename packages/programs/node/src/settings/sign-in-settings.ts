/** The settings of the console's single sign-on. Its ID tokens are ordinary logins, so its provider is one of the token issuers. */
import { type ResolvedSettings, settingValue, usesSasl } from '@ottla/base';
import { loginSettings, type TokenSettings } from '@ottla/broker';
import { httpSettings } from './http-settings.ts';
import type { NodeSettings } from './node-settings.ts';

const { httpPublicUrl, httpOidcClientId, httpOidcClientSecret, httpOidcIssuer, httpOidcScopes } = httpSettings;

export interface SignInSettings {
  readonly tokens: TokenSettings;
  /** Ends with a slash, because the paths of the console are relative. */
  readonly consoleUrl: string;
  readonly clientId: string;
  /** Empty for a public client. */
  readonly clientSecret: string;
  readonly scopes: readonly string[];
  readonly asksForRefreshToken: boolean;
}

/** Undefined without single sign-on. */
export function signInSettings(resolved: ResolvedSettings): SignInSettings | undefined {
  const clientId = settingValue(resolved, httpOidcClientId);
  const [tokens] = matchingIssuers(resolved);
  if (clientId === '' || tokens === undefined) return undefined;
  return {
    tokens,
    consoleUrl: new URL(settingValue(resolved, httpPublicUrl)).href.replace(/\/*$/, '/'),
    clientId,
    clientSecret: settingValue(resolved, httpOidcClientSecret),
    scopes: [...new Set(['openid', ...settingValue(resolved, httpOidcScopes)])],
    asksForRefreshToken: settingValue(resolved, httpSettings.httpOidcOfflineAccess),
  };
}

/** One sentence for each mistake. */
export function signInProblems({ resolved, security }: NodeSettings): string[] {
  const { name } = httpOidcClientId;
  const clientId = settingValue(resolved, httpOidcClientId);
  if (clientId === '')
    return [httpOidcClientSecret, httpOidcIssuer]
      .filter((one) => settingValue(resolved, one) !== '')
      .map((one) => `${one.name} needs ${name}.`);
  const problems: string[] = [];
  const [issuer, another] = new Set(matchingIssuers(resolved).map((one) => one.issuer));
  if (!usesSasl(security.http))
    problems.push(
      `${name} needs logins on the HTTP port. Set http.security.protocol to SASL_SSL, or to SASL_PLAINTEXT behind a proxy with TLS.`,
    );
  if (!isWebUrl(settingValue(resolved, httpPublicUrl)))
    problems.push(
      `${name} needs the address of the console in ${httpPublicUrl.name}, such as https://ottla.example.com/.`,
    );
  if (issuer === undefined)
    problems.push(
      `${name} needs a token issuer that accepts "${clientId}" in the claim aud. Add it to sasl.oauthbearer.expected.audience of ${settingValue(resolved, httpOidcIssuer) || 'your provider'}.`,
    );
  else if (another !== undefined)
    problems.push(
      `Both ${issuer} and ${another} have the audience "${clientId}". Choose one with ${httpOidcIssuer.name}.`,
    );
  else if (!isWebUrl(issuer)) problems.push(`${name} needs an issuer that is a URL, and "${issuer}" is none.`);
  return problems;
}

function matchingIssuers(resolved: ResolvedSettings): TokenSettings[] {
  const clientId = settingValue(resolved, httpOidcClientId);
  const chosen = settingValue(resolved, httpOidcIssuer);
  return loginSettings(resolved).issuers.filter(
    ({ issuer, audiences, audienceClaim }) =>
      audienceClaim === 'aud' && audiences.includes(clientId) && (chosen === '' || chosen === issuer),
  );
}

function isWebUrl(text: string): boolean {
  return /^https?:\/\/[^?#@]+$/.test(text) && URL.canParse(text);
}
