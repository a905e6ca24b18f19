/** The configs and modes of subjects and of the whole registry. */

import {
  emptyRegistry,
  type RegistryChange,
  RegistryCode,
  type SubjectConfig,
  type SubjectSettings,
  settingsInEffect,
  subjectNotFound,
  wholeRegistry,
} from '@ottla/metadata-core';
import { RegistryError } from '@ottla/registry';
import { compatibilityLevels } from '@ottla/schema-formats';
import type { Hono } from 'hono';
import type { HttpEnv } from '../context.ts';
import type { RegistryConfigBody } from '../response-types.ts';
import { bodyOf, type Call, flag, isUnused, withoutContext } from './requests.ts';
import { respond } from './responses.ts';

const configNames = ['compatibility', 'compatibilityPolicy', 'normalize', 'validateNewSchemas'] as const;
const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'];
const defaults = settingsInEffect(emptyRegistry, wholeRegistry);

export function addSettingsRoutes(app: Hono<HttpEnv>): void {
  app.get('/config/:subject?', async (c) => {
    const settings = await settingsOf(c);
    if (hasConfig(settings)) return respond(c, configFields(settings));
    throw new RegistryError(RegistryCode.noConfig, `Subject '${subjectIn(c)}' has no config of its own. ${useGlobal}`);
  });
  app.put('/config/:subject?', async (c) => {
    const { mode: _, ...config } = (await change(c, { kind: 'setConfig', ...configIn(c) })).after;
    return respond(c, config);
  });
  app.delete('/config/:subject?', async (c) => {
    // Below the feature level of `validateNewSchemas`, the leader refuses that name.
    const validateNewSchemas = await c.var.node.registry.validatesNewSchemas(c.var.caller, subjectIn(c));
    const unset = configNames.filter((name) => name !== 'validateNewSchemas' || validateNewSchemas !== undefined);
    const { before } = await change(c, { kind: 'setConfig', config: {}, unset });
    if (!hasConfig(before)) throwUnlessWholeRegistry(c);
    return respond(c, configFields(hasConfig(before) ? before : defaults));
  });
  app.get('/mode/:subject?', async (c) => {
    const { mode } = await settingsOf(c);
    if (mode !== undefined) return respond(c, { mode });
    throw new RegistryError(RegistryCode.noMode, `Subject '${subjectIn(c)}' has no mode of its own. ${useGlobal}`);
  });
  app.put('/mode/:subject?', async (c) => {
    const mode = oneOf(bodyOf(c)['mode'], modes, 'mode', RegistryCode.invalidMode);
    await change(c, { kind: 'setMode', mode, force: flag(c, 'force') });
    return respond(c, { mode });
  });
  app.delete('/mode/:subject?', async (c) => {
    const { before } = await change(c, { kind: 'setMode', mode: undefined, force: false });
    if (before.mode === undefined) throwUnlessWholeRegistry(c);
    return respond(c, { mode: before.mode ?? defaults.mode });
  });
}

const useGlobal = 'Add defaultToGlobal=true for the one that applies.';

/** `wholeRegistry` if the path names no subject. */
function subjectIn(c: Call): string {
  return withoutContext(c.req.param('subject') ?? wholeRegistry);
}

async function settingsOf(c: Call): Promise<SubjectSettings> {
  const { own, inEffect } = await c.var.node.registry.settings(c.var.caller, subjectIn(c));
  return subjectIn(c) === wholeRegistry || flag(c, 'defaultToGlobal') ? inEffect : own;
}

async function change(
  c: Call,
  wanted: Extract<RegistryChange, { kind: 'setConfig' | 'setMode' }>,
): Promise<{ readonly before: SubjectSettings; readonly after: SubjectSettings }> {
  const { settings } = await c.var.node.registry.change(c.var.caller, subjectIn(c), wanted);
  return settings ?? { before: {}, after: {} };
}

/** Called if there was no setting to delete. A subject then counts as not found; the whole registry falls back to its defaults. */
function throwUnlessWholeRegistry(c: Call): void {
  const { code, message } = subjectNotFound(subjectIn(c));
  if (subjectIn(c) !== wholeRegistry) throw new RegistryError(code, message);
}

function hasConfig(settings: SubjectSettings): boolean {
  return configNames.some((name) => settings[name] !== undefined);
}

function configFields({
  compatibility,
  compatibilityPolicy,
  normalize,
  validateNewSchemas,
}: SubjectSettings): RegistryConfigBody {
  return { compatibilityLevel: compatibility, compatibilityPolicy, normalize, validateNewSchemas };
}

/** `null` deletes a value. A field that Ottla would ignore is refused, because its sender relies on it. */
function configIn(c: Call): { readonly config: SubjectConfig; readonly unset: (keyof SubjectConfig)[] } {
  const { compatibility, compatibilityLevel, compatibilityPolicy, normalize, validateNewSchemas, ...others } =
    bodyOf(c);
  const other = Object.keys(others).find((name) => !isUnused(others[name]));
  if (other !== undefined) {
    const message = `Ottla has no config "${other.slice(0, 100)}"; it has ${configNames.join(', ')}.`;
    throw new RegistryError(RegistryCode.notPermitted, message);
  }
  const code = RegistryCode.invalidCompatibility;
  for (const [name, value] of Object.entries({ normalize, validateNewSchemas }))
    if (typeof (value ?? false) !== 'boolean') throw new RegistryError(code, `"${name}" must be true or false.`);
  const given = {
    compatibility: compatibilityLevel ?? compatibility,
    compatibilityPolicy,
    normalize,
    validateNewSchemas,
  };
  const unset = configNames.filter((name) => given[name] === null);
  const optional = (name: keyof SubjectConfig, allowed: readonly string[]): string | undefined =>
    given[name] === undefined || given[name] === null ? undefined : oneOf(given[name], allowed, name, code);
  const config = {
    compatibility: optional('compatibility', compatibilityLevels),
    compatibilityPolicy: optional('compatibilityPolicy', ['STRICT', 'LENIENT']),
    normalize: typeof normalize === 'boolean' ? normalize : undefined,
    validateNewSchemas: typeof validateNewSchemas === 'boolean' ? validateNewSchemas : undefined,
  };
  return { config, unset };
}

function oneOf(value: unknown, allowed: readonly string[], name: string, code: RegistryCode): string {
  if (typeof value === 'string' && allowed.includes(value.toUpperCase())) return value.toUpperCase();
  throw new RegistryError(code, `"${name}" must be one of ${allowed.join(', ')}.`);
}
