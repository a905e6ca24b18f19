/** Asks the compiler what source files export. */
import { join } from 'node:path';
import ts from 'typescript';
import { root } from './markdown.ts';

export interface Exported {
  readonly name: string;
  readonly declarations: readonly ts.Declaration[];
}

/** `exportsOf` takes one of these paths. */
export function readExports(paths: readonly string[]): {
  checker: ts.TypeChecker;
  exportsOf: (path: string) => Exported[];
} {
  const options = { module: ts.ModuleKind.NodeNext, customConditions: ['@ottla/source'], noLib: true, types: [] };
  const host = ts.createCompilerHost(options, true);
  // The types of npm packages are not needed, and would take most of the time.
  host.fileExists = (path) => !/\.d\.[cm]?ts$/.test(path) && ts.sys.fileExists(path);
  const files = paths.map((path) => join(root, path));
  const program = ts.createProgram(files, options, host);
  const checker = program.getTypeChecker();
  const exportsOf = (path: string): Exported[] => {
    const file = program.getSourceFile(join(root, path));
    const module = file && checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`${path} is not a module`);
    return checker.getExportsOfModule(module).map((symbol) => {
      const { declarations = [] } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      return { name: symbol.name, declarations };
    });
  };
  return { checker, exportsOf };
}
