export { createHttpRoutes, type HttpRoutes } from './app.ts';
export { Bodies, hasBody } from './guards/bodies.ts';
export { checkContentType, checkHost, checkOrigin, guardHeaders } from './guards/origin.ts';
export { HttpError, refusalOf } from './http-error.ts';
export type { NodeAccess } from './node-access.ts';
export { httpRules } from './route-rules.ts';
