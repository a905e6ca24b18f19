export { createHttpRoutes, type HttpRoutes } from './app.ts';
export { Bodies, hasBody } from './guards/bodies.ts';
export { Budget } from './guards/budget.ts';
export { checkContentType, checkHost, checkOrigin, guardHeaders } from './guards/origin.ts';
export { HttpError, refusalOf } from './http-error.ts';
export type { Incoming, Listing, NodeAccess, NodeFacts, Page, RegistryAccess } from './node-access.ts';
export { httpRules } from './route-rules.ts';
