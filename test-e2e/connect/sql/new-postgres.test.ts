/** The SQL connectors with the newest PostgreSQL, which publishes generated columns. */
import { findNewPostgres } from '../../support/programs/postgres.ts';
import { describeConnectors } from './all-cases.ts';
import { generatedColumnCases } from './generated-column-cases.ts';

describeConnectors('postgres', findNewPostgres, generatedColumnCases);
