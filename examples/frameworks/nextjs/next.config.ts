export default { output: 'standalone', serverExternalPackages: ['ottla'] };
