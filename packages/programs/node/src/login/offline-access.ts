/** Providers differ in how a client must ask for a refresh token. The discovery document shows which way applies. Pure. */
import type { ServerMetadata } from 'openid-client';

const offlineScope = 'offline_access';

/** The parameters of an authorization request for these scopes that also asks for a refresh token. */
export function withOfflineAccess(scopes: readonly string[], server: ServerMetadata): Record<string, string> {
  const { scopes_supported: supported = [], authorization_endpoint: endpoint = '' } = server;
  // Keycloak always sends a refresh token. With the scope, that token would outlive a logout at Keycloak, and need a role.
  if (endpoint.endsWith('/protocol/openid-connect/auth')) return { scope: scopes.join(' ') };
  const others = scopes.filter((scope) => scope !== offlineScope);
  // OpenID Connect Core, section 11, wants `prompt=consent` with the scope. Most providers do without it, and Entra then rejects users who
  // may not consent.
  if (supported.includes(offlineScope)) {
    // Duende and OpenIddict show an error page to a client that may not use the scope, so the console could not retry without it.
    const mayAddScope = !endpoint.endsWith('/connect/authorize');
    return { scope: (mayAddScope ? [...others, offlineScope] : scopes).join(' ') };
  }
  // A provider need not list its scopes. If even `profile` is missing, the list says nothing about `offline_access`.
  if (!supported.includes('profile')) return { scope: scopes.join(' ') };
  // Google and GitLab reject the scope. Google has `access_type` instead, and providers ignore parameters that they do not know.
  const parameters = { scope: others.join(' '), access_type: 'offline' };
  // Google sends a refresh token only after its consent page, which it skips from the second sign-in on. The others would only get an extra page.
  return endpoint.endsWith('/o/oauth2/v2/auth') ? { ...parameters, prompt: 'consent' } : parameters;
}
