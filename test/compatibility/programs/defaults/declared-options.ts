/** Finds the options of the libraries in their declarations: whatever a caller may leave out. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Declaration, ParameterDeclaration } from 'typescript/ast';
import * as ts from 'typescript/sync';
import type { Options } from './compare.ts';

const LIBRARIES = ['client', 'light-client', 'actors'];

interface Option {
  readonly name: string;
  /** It is the same in all types that inherit the option. */
  readonly declaration: Declaration | undefined;
}

/** Names look like `client SendOptions.memo`, or like `actors request.lane` where the parameter's type has none. */
export function listDeclaredOptions(checkout: string): Options {
  const { exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  const entryOf = (library: string): string => join(checkout, exports[`./${library}`].types);
  const settings = { module: ts.ModuleKind.NodeNext, strict: true, lib: ['lib.esnext.d.ts'], types: [] };
  using api = new ts.API();
  const { checker } = api.createProgram(LIBRARIES.map(entryOf), settings).getProject();
  const names = new Map<unknown, Set<string>>();
  for (const library of LIBRARIES) {
    const module = checker.getSymbolOfSourceFile(entryOf(library))!;
    for (const { name, declaration } of optionsOfExport(checker, module))
      names.set(declaration, (names.get(declaration) ?? new Set<string>()).add(`${library} ${name}`));
  }
  return [...names.values()].map((aliases) => [...aliases]);
}

/** Of a namespace, a function, or the constructor and the methods of a type. */
function optionsOfExport(checker: ts.Checker, exported: ts.Symbol): Option[] {
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  if (symbol.flags & ts.SymbolFlags.Module)
    return checker.getExportsOfModule(symbol).flatMap((inner) => optionsOfExport(checker, inner));
  const isType = symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface);
  return [symbol, ...(isType ? checker.getDeclaredTypeOfSymbol(symbol).getProperties() : [])].flatMap((callable) => {
    const type = checker.getTypeOfSymbol(callable);
    return [...type.getCallSignatures(), ...type.getConstructSignatures()]
      .flatMap((signature) => signature.getParameters())
      .flatMap((parameter) => optionsOfParameter(checker, callable.name, parameter));
  });
}

/** The optional fields of an object or of a list's items. A parameter without any may itself be optional. */
function optionsOfParameter(checker: ts.Checker, callable: string, parameter: ts.Symbol): Option[] {
  const declaration = parameter.valueDeclaration!.resolve() as ParameterDeclaration;
  const given = checker.getTypeOfSymbol(parameter).getNonNullableType();
  const type = checker.isArrayType(given) ? given.getNumberIndexType()! : given;
  const fields = type.getProperties().filter(({ flags }) => flags & ts.SymbolFlags.Optional);
  if (fields.length === 0)
    return declaration.questionToken ? [{ name: `${callable}.${parameter.name}`, declaration }] : [];
  // The name as it is written, because that of an aliased interface may be internal.
  const owner = /^(?:readonly )?(\w+)(?:<.*>)?(?:\[\])?$/.exec(declaration.type!.getText())?.[1] ?? callable;
  return fields.map(({ name, valueDeclaration }) => ({
    name: `${owner}.${name}`,
    declaration: valueDeclaration?.resolve(),
  }));
}
