export { type AuditFields, AuditLog } from './audit-log.ts';
export { Authenticator } from './authenticator.ts';
export { loginSettingDeclarations, loginSettingProblems, loginSettings } from './login-settings.ts';
export {
  type Authentication,
  type Client,
  type ClientRequest,
  type LoginOptions,
  type LoginResult,
  refused,
  type VerifyToken,
} from './login-types.ts';
export { OpenCalls, type TrackedCall } from './open-calls.ts';
export { Passwords, scramMechanisms } from './passwords.ts';
export {
  anonymous,
  type Caller,
  clusterResource,
  type Operation,
  type Principal,
  type Resource,
  type RightCheck,
} from './principal.ts';
export { SaslExchange } from './sasl-exchange.ts';
export type { TokenSettings } from './token-settings.ts';
