export { createHttpRoutes, type HttpRoutes } from './app.ts';
export type {
  ConsoleMount,
  Incoming,
  Listing,
  NodeAccess,
  NodeFacts,
  Page,
  PulledBody,
  ReadRefusal,
  RegistryAccess,
  SignIn,
  SignInProvider,
  TopicAccess,
} from './node-access.ts';
export { restOperations, routeNameOf } from './rest/routes.ts';
export { httpRules } from './route-rules.ts';
