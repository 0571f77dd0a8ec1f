import {
  type FunctionDeclaration,
  getCombinedModifierFlags,
  type InterfaceDeclaration,
  isIdentifier,
  type Node,
} from 'typescript/ast';
import * as ts from 'typescript/sync';

/** Reads the exports of entry modules, with their signatures and doc comments. */
export class Declarations implements Disposable {
  readonly #api = new ts.API();
  readonly #checker: ts.Checker;

  constructor(entries: readonly string[]) {
    const options = { module: ts.ModuleKind.NodeNext, strict: true, lib: ['lib.esnext.d.ts'], types: [] };
    this.#checker = this.#api.createProgram(entries, options).getProject().checker;
  }

  /** Ends the compiler's process. */
  [Symbol.dispose](): void {
    this.#api.close();
  }

  /** @param module the path of an entry, or a namespace that it exports */
  exportsOf(module: string | ts.Symbol): Map<string, ts.Symbol> {
    const checker = this.#checker;
    const symbol = typeof module === 'string' ? checker.getSymbolOfSourceFile(module)! : module;
    const resolve = (one: ts.Symbol): ts.Symbol =>
      one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one;
    // A module's own exports come before those of its `export *`, wherever the compiler puts their files.
    const own = symbol.getExports();
    const rank = (one: ts.Symbol): number => (own.has(one.escapedName) ? 0 : 1);
    const exports = checker.getExportsOfModule(symbol).toSorted((a, b) => rank(a) - rank(b));
    return new Map(exports.map((one) => [one.name, resolve(one)]));
  }

  /** The public members of a class or an interface, with those that it inherits. Not those that a symbol names. */
  membersOf(type: ts.Symbol): ts.Symbol[] {
    return this.#checker.getDeclaredTypeOfSymbol(type).getProperties().filter(isPublic);
  }

  /** The fields of a function's first parameter. An optional one ends with `?`. */
  fieldsOf(callable: ts.Symbol): string[] {
    const fields = this.#checker.getTypeAtLocation(declarationOf(callable).parameters[0]!).getProperties();
    return fields.map(({ name, flags }) => (flags & ts.SymbolFlags.Optional ? `${name}?` : name));
  }

  /** The doc comment, with its tags as sentences. */
  commentOf(symbol: ts.Symbol): string {
    const summary = symbol.getDocumentationComment(this.#checker);
    return [summary, ...symbol.getJsDocTags(this.#checker).map(formatTag)].join(' ').trim();
  }
}

export function isCallable({ flags }: ts.Symbol): boolean {
  return (flags & (ts.SymbolFlags.Function | ts.SymbolFlags.Method)) !== 0;
}

/** The class or interface that declares a member. */
export function ownerOf(member: ts.Symbol): string {
  return (declarationOf(member).parent as InterfaceDeclaration).name.text;
}

/** Each parameter as `name: Type` or `name?: Type`. */
export function parametersOf(callable: ts.Symbol): string[] {
  return declarationOf(callable).parameters.map(({ name, questionToken, initializer, type }) => {
    const label = `${textOf(name)}${questionToken || initializer ? '?' : ''}`;
    return type ? `${label}: ${textOf(type)}` : label;
  });
}

/** The type of a property or of a function's result, as the source has it. */
export function typeOf(symbol: ts.Symbol): string {
  return textOf(declarationOf(symbol).type!).replace(/ \| undefined$/, '');
}

function declarationOf(symbol: ts.Symbol): FunctionDeclaration {
  return symbol.valueDeclaration!.resolve() as FunctionDeclaration;
}

function textOf(node: Node): string {
  return node.getText().replace(/\s+/g, ' ');
}

function isPublic(member: ts.Symbol): boolean {
  const declaration = declarationOf(member);
  const modifiers = getCombinedModifierFlags(declaration);
  return isIdentifier(declaration.name!) && (modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0;
}

function formatTag(tag: ts.JSDocTagInfo): string {
  const text = (tag.text ?? '').trim().replace(/\.?$/, '.');
  if (tag.name === 'throws') return `Throws ${text.replace(/\b[A-Z]+_[A-Z_*]+/g, '`$&`')}`;
  return tag.name === 'param' ? text.replace(/^\w+/, '`$&`:') : `Returns ${text}`;
}
