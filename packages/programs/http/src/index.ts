export { createHttpRoutes, type HttpRoutes } from './app.ts';
export { HttpError } from './http-error.ts';
export type { NodeAccess } from './node-access.ts';
