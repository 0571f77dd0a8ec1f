/** Finds the error codes in a source file. It reads only the syntax, because checking types takes far longer. */
import * as ts from 'typescript/ast';

/** Codes reach `CodedError` through helpers and tables, so every string of this form counts as one. */
const SEVERAL_WORDS = /^[A-Z][A-Z0-9]*(_[A-Z0-9]+)+$/;
const CAPITALS = /^[A-Z][A-Z0-9_]+$/;
/** A code that is printed without an error, as in `error CODE: advice`. */
const PRINTED = /^(?:error )?([A-Z_]+): /;
/** Such as `${prefix}_MALFORMED`, with a star for each variable part. */
const COMPOSED = /^(\*_[A-Z_]+|[A-Z_]+_\*)$/;
const EQUALITY = /^[!=]==$/;

/** The last name of an expression: `code` for `error.code`. */
const nameOf = (node) => (node?.name ?? node)?.text;
const calleeOf = (node) => (ts.isCallOrNewExpression(node) ? nameOf(node.expression) : undefined);
const keysOf = (object) => object.properties.flatMap(({ name }) => (CAPITALS.test(name?.text) ? [name] : []));

/** What a string is compared with, if anything. */
function comparedWith(node) {
  const { parent } = node;
  if (ts.isCaseClause(parent)) return parent.parent.parent.expression;
  if (!ts.isBinaryExpression(parent) || !EQUALITY.test(parent.operatorToken.getText())) return undefined;
  return parent.left === node ? parent.right : parent.left;
}

function kindOfString(node) {
  const { parent, text } = node;
  const callee = calleeOf(parent);
  if (['startsWith', 'endsWith'].includes(callee) && nameOf(parent.expression.expression) === 'code') {
    return /^[A-Z_]+$/.test(text) ? callee : undefined;
  }
  if (callee === 'CodedError' && parent.arguments[0] === node) return 'thrown';
  if (callee === 'hasCode' || callee === 'orNull') return 'compared';
  if (!CAPITALS.test(text)) return undefined;
  const other = comparedWith(node);
  const property = ts.isPropertyAssignment(parent) ? parent : undefined;
  if (!SEVERAL_WORDS.test(text) && nameOf(other ?? property) !== 'code') return undefined;
  // An array is a set to test against, unless it pairs the code with an HTTP status.
  const isInSet = ts.isArrayLiteralExpression(parent) && !/^\d{3}\b/.test(parent.elements[0].text);
  return other || isInSet || ts.isLiteralTypeNode(parent) ? 'compared' : 'thrown';
}

/** The name of the constant, if this object is a list of codes as the reference reads it. */
function listNameOf(object, file) {
  const name = nameOf(ts.findAncestor(object, ts.isVariableDeclaration));
  return file.endsWith('errors.ts') && name?.endsWith('_ERRORS') ? name : undefined;
}

/**
 * Every mention of a code, as `{ kind, code, place }`. The kinds are `listed` (with its `list`), `thrown`, `printed`,
 * `composed`, `compared`, `startsWith`, `endsWith`, and `key` (with all `keys` of its object).
 */
export function scan(api, file, text) {
  if (!/['`}][A-Z_]{2}|[A-Z]{2}:|Code/.test(text)) return [];
  using parsed = api.createSourceFile(file, text);
  const source = parsed.sourceFile;
  const mentions = [];
  const add = (node, kind, code, rest) => {
    if (kind === undefined || code === undefined) return;
    const { line } = source.getLineAndCharacterOfPosition(node.getStart());
    mentions.push({ kind, code, place: `${file}:${line + 1}`, ...rest });
  };
  const visit = (node) => {
    if (ts.isStringLiteralLikeNode(node)) add(node, kindOfString(node), node.text);
    if (ts.isTemplateExpression(node)) {
      const pattern = [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join('*');
      if (COMPOSED.test(pattern) || kindOfString(node) === 'thrown') add(node, 'composed', pattern);
      add(node, 'printed', PRINTED.exec(pattern)?.[1]);
    }
    if (ts.isObjectLiteralExpression(node)) {
      const [list, keys] = [listNameOf(node, file), keysOf(node).map(nameOf)];
      for (const key of keysOf(node)) add(key, list ? 'listed' : 'key', key.text, { list, keys });
    }
    node.forEachChild(visit);
  };
  visit(source);
  return mentions;
}
