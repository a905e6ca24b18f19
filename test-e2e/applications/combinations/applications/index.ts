import type { Application } from '../application.ts';
import { connectors } from './connectors.ts';
import { copy } from './copy.ts';
import { events } from './events.ts';
import { group } from './group.ts';
import { locks } from './locks.ts';
import { outbox } from './outbox.ts';
import { queue } from './queue.ts';
import { steps } from './steps.ts';
import { streams } from './streams.ts';

export const applications: readonly Application[] = [
  group,
  copy,
  queue,
  steps,
  events,
  streams,
  connectors,
  locks,
  outbox,
];
