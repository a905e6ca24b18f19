/** Turns the optional peers of the package in the current directory into dependencies, for the image of Connect. */
import { readFileSync, writeFileSync } from 'node:fs';

const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
Object.assign(manifest.dependencies, manifest.peerDependencies);
for (const name of ['peerDependencies', 'peerDependenciesMeta', 'devDependencies', 'workspaces']) delete manifest[name];
writeFileSync('package.json', JSON.stringify(manifest, undefined, 2));
