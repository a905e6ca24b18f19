export { Bodies, hasBody, parsedBytesOf } from './bodies.ts';
export { HttpError, refusalOf } from './http-error.ts';
export { httpBodyBytesMax } from './limits.ts';
export {
  checkConsoleOrigin,
  checkContentType,
  checkHost,
  checkMountedOrigin,
  checkOrigin,
  guardHeaders,
} from './origin.ts';
export { RequestBudget } from './request-budget.ts';
