/**
 * A setup file of the tests: property tests draw their cases from a fixed seed, so a run fails only because of a change.
 * `OTTLA_SEED=7 npm test` tries other cases; a failure prints the seed and the path that repeat it.
 */
import * as fc from 'fast-check';

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.OTTLA_SEED ?? 1) });
