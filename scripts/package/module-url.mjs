/** Replaces `import.meta.url` in `dist/`. CommonJS has none: neither our copy in that format, nor a bundle that a user makes. */
import { pathToFileURL } from 'node:url';

const { url = pathToFileURL(__filename).href } = import.meta;

export { url as 'import.meta.url' };
