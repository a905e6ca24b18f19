/** The program of a node's worker threads. It runs all tasks of the node's worker pool. */
import { serveTasks } from '@ottla/platform-node';
import {
  compactBatchesTask,
  findRecordTask,
  indexKeysTask,
  listKeysTask,
  listSchemaIdsTask,
  openRecordsTask,
  prepareBatchTask,
  readTimesTask,
  serveRingTask,
} from '@ottla/record-batch';
import { schemaTaskName } from './schemas/schema-task.ts';

serveTasks(
  [
    compactBatchesTask,
    findRecordTask,
    indexKeysTask,
    listKeysTask,
    listSchemaIdsTask,
    openRecordsTask,
    prepareBatchTask,
    readTimesTask,
    serveRingTask,
  ],
  [{ name: schemaTaskName, load: async () => (await import('./schemas/schema-jobs.ts')).loadSchemaJobs() }],
);
