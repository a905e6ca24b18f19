export type { SchemaRequest } from './candidate.ts';
export { RegistryError } from './registry-error.ts';
export { type DeletedFilter, type RegisteredSchema, RegistryView } from './registry-view.ts';
export { SchemaResolver } from './resolve-schema.ts';
export { schemaMetadataOf } from './schema-metadata.ts';
export type {
  DecodedValue,
  FramedValue,
  RecordFault,
  ResolvedSchema,
  SchemaJobs,
  SchemaWorkers,
  ValidateJob,
} from './schema-workers.ts';
export { SchemasService } from './schemas-service.ts';
