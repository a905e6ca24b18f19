/** What the project of each framework installs beside Ottla. */

const typescript = { typescript: '6.0.3', '@types/node': '26.6.13' };
const tailwindForVite = { tailwindcss: '4.3.5', '@tailwindcss/vite': '4.3.5' };

export const packages = {
  nextjs: {
    next: '16.5.3',
    react: '19.3.1',
    'react-dom': '19.3.1',
    '@types/react': '19.3.4',
    tailwindcss: '4.3.5',
    '@tailwindcss/postcss': '4.3.5',
    ...typescript,
  },
  nuxt: { nuxt: '4.7.1', ...tailwindForVite },
  sveltekit: {
    '@sveltejs/kit': '3.7.0',
    '@sveltejs/adapter-node': '6.0.6',
    '@sveltejs/vite-plugin-svelte': '7.4.0',
    svelte: '5.65.0',
    vite: '8.4.6',
    ...tailwindForVite,
    ...typescript,
  },
  nestjs: {
    '@nestjs/cli': '12.1.0',
    '@nestjs/common': '12.8.0',
    '@nestjs/core': '12.8.0',
    '@nestjs/platform-express': '12.8.0',
    'reflect-metadata': '0.2.2',
    rxjs: '7.8.2',
    ...typescript,
  },
} as const;
