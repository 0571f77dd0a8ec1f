import { createRequire } from 'node:module';
import type TS from 'typescript';

// An import would make the build bundle the compiler into dist/node_modules, away from its library files.
const ts: typeof TS = createRequire(import.meta.url)('typescript');

/** Reads the exports of entry modules, with their signatures and doc comments. */
export class Declarations {
  readonly #program: TS.Program;
  readonly #checker: TS.TypeChecker;

  constructor(entries: readonly string[]) {
    const options = { module: ts.ModuleKind.NodeNext, strict: true, lib: ['lib.es2023.d.ts'], types: [] };
    this.#program = ts.createProgram(entries, options);
    this.#checker = this.#program.getTypeChecker();
  }

  /** @param module the path of an entry, or a namespace that it exports */
  exportsOf(module: string | TS.Symbol): Map<string, TS.Symbol> {
    const checker = this.#checker;
    const symbol =
      typeof module === 'string' ? checker.getSymbolAtLocation(this.#program.getSourceFile(module)!)! : module;
    const resolve = (one: TS.Symbol): TS.Symbol =>
      one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one;
    return new Map(checker.getExportsOfModule(symbol).map((one) => [one.name, resolve(one)]));
  }

  /** The public members of a class or an interface, with those that it inherits. */
  membersOf(type: TS.Symbol): TS.Symbol[] {
    return this.#checker.getDeclaredTypeOfSymbol(type).getProperties().filter(isPublic);
  }

  /** The fields of a function's first parameter. An optional one ends with `?`. */
  fieldsOf(callable: TS.Symbol): string[] {
    const fields = this.#checker.getTypeAtLocation(declarationOf(callable).parameters[0]!).getProperties();
    return fields.map(({ name, flags }) => (flags & ts.SymbolFlags.Optional ? `${name}?` : name));
  }

  /** The doc comment, with its tags as sentences. */
  commentOf(symbol: TS.Symbol): string {
    const summary = ts.displayPartsToString(symbol.getDocumentationComment(this.#checker));
    return [summary, ...symbol.getJsDocTags(this.#checker).map(formatTag)].join(' ').trim();
  }
}

export function isCallable({ flags }: TS.Symbol): boolean {
  return (flags & (ts.SymbolFlags.Function | ts.SymbolFlags.Method)) !== 0;
}

/** The class or interface that declares a member. */
export function ownerOf(member: TS.Symbol): string {
  return (member.valueDeclaration!.parent as TS.InterfaceDeclaration).name.text;
}

/** Each parameter as `name: Type` or `name?: Type`. */
export function parametersOf(callable: TS.Symbol): string[] {
  return declarationOf(callable).parameters.map(({ name, questionToken, initializer, type }) => {
    const label = `${textOf(name)}${questionToken || initializer ? '?' : ''}`;
    return type ? `${label}: ${textOf(type)}` : label;
  });
}

/** The type of a property or of a function's result, as the source has it. */
export function typeOf(symbol: TS.Symbol): string {
  return textOf(declarationOf(symbol).type!).replace(/ \| undefined$/, '');
}

function declarationOf(symbol: TS.Symbol): TS.SignatureDeclaration {
  return symbol.valueDeclaration as TS.SignatureDeclaration;
}

function textOf(node: TS.Node): string {
  return node.getText().replace(/\s+/g, ' ');
}

function isPublic({ name, valueDeclaration }: TS.Symbol): boolean {
  const modifiers = ts.getCombinedModifierFlags(valueDeclaration!);
  return !name.startsWith('#') && (modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0;
}

function formatTag(tag: TS.JSDocTagInfo): string {
  const text = ts.displayPartsToString(tag.text).trim().replace(/\.?$/, '.');
  if (tag.name === 'throws') return `Throws ${text.replace(/\b[A-Z]+_[A-Z_*]+/g, '`$&`')}`;
  return tag.name === 'param' ? text.replace(/^\w+/, '`$&`:') : `Returns ${text}`;
}
