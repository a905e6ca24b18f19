export { createHttpRoutes, type HttpRoutes } from './app.ts';
export type { NodeAccess } from './context.ts';
export { HttpError } from './http-error.ts';
