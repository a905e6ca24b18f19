export { forEachParallel, SerialQueue } from '@ottla/base';
