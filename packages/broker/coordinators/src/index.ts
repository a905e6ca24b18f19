export * from './groups/group-coordinator.ts';
export * from './groups/group-partition.ts';
export type { GroupMemory } from './groups/group-table.ts';
export * from './groups/messages.ts';
export {
  type ConsumerTimes,
  type GroupSettings,
  groupSettingsDefault,
  type MigrationPolicy,
} from './groups/settings.ts';
export * from './groups/topics-view.ts';
export { groupIdCharsMax } from './limits.ts';
export * from './machine.ts';
