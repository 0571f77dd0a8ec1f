/**
 * Fails where the product recognises a message by a field's name, as in `'to' in message`. Such a test also catches
 * every later message with that field, and no compiler reports it. Test the type, or ask the message's row.
 */
import { globSync, readFileSync } from 'node:fs';
import { isBinaryExpression, isCallExpression, SyntaxKind } from 'typescript/ast';
import { API } from 'typescript/sync';

const PRODUCT = [
  'actors/pocket',
  'api',
  'chain',
  'cli',
  'keys',
  'load',
  'local-network',
  'nodes',
  'operator/core',
  'operator/io',
  'sdk',
  'web',
];
const TEST = /\.test\.ts$|\/testing\//;
/** It shares no table with the ledger, and does test fields. If nothing is found there, this check is broken. */
const MODEL = 'actors/pocket/utility/testing/model/plain-ledger.ts';
/** Every form of a message has one of these: ours, ibc-go's, and the API's JSON. */
const MESSAGE_TYPE = /^(utility\.Message|ibc\..*\.Msg)/;
const JSON_SIGNERS = ['signer', 'from_addr'];

const files = globSync(PRODUCT.map((directory) => `${directory}/**/*.{ts,tsx}`)).filter(
  (file) => !TEST.test(file) && /' in |hasOwn\(/.test(readFileSync(file, 'utf8')),
);
using api = new API();
const program = api.createProgram([...files, MODEL], api.parseConfigFile('tsconfig.json').options);
const { checker } = program.getProject();

function isMessage(type) {
  if (type.isUnionType()) return type.getTypes().some(isMessage);
  const tag = type.getProperty('$typeName') ?? type.getProperty('type');
  if (tag === undefined) return JSON_SIGNERS.some((name) => type.getProperty(name) !== undefined);
  return MESSAGE_TYPE.test(checker.getTypeOfSymbol(tag).value ?? '');
}

/** The expression that a node tests for a field, if it does. */
function testedBy(node) {
  if (isBinaryExpression(node) && node.operatorToken.kind === SyntaxKind.InKeyword) return node.right;
  return isCallExpression(node) && node.expression.getText() === 'Object.hasOwn' ? node.arguments[0] : undefined;
}

function findFieldTests(file) {
  const source = program.getSourceFile(file);
  const found = [];
  const visit = (node) => {
    const tested = testedBy(node);
    if (tested && isMessage(checker.getTypeAtLocation(tested))) {
      found.push(`${file}:${source.getLineAndCharacterOfPosition(node.getStart()).line + 1}: ${node.getText()}`);
    }
    node.forEachChild(visit);
  };
  visit(source);
  return found;
}

const violations = files.flatMap(findFieldTests);
if (findFieldTests(MODEL).length === 0) violations.push(`nothing was found in ${MODEL}: the sources were not checked`);
for (const violation of violations) console.error(violation);
console.error(`messages recognised by a field's name: ${violations.length}`);
process.exitCode = violations.length > 0 ? 1 : 0;
