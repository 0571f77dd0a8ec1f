/** Programs that were written against a release keep working, so a reference may gain names but never lose one. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { hasCommit } from '../../test/e2e/git.ts';
import { ROOT } from '../../test/support/pages.ts';

const LAST_RELEASE = '5cf04651';
const skip = !hasCommit(ROOT, LAST_RELEASE) && `it needs commit ${LAST_RELEASE} in the Git history`;

const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map((match) => match[1]!);

/** Each command, alone and with each of its options. */
function listCommands(page: string): string[] {
  return page.split(/^## /m).flatMap((section) => {
    const [command] = section.split('\n');
    return [command!, ...captures(section, /^ {2}(?:-\w, )?(--[\w-]+)/gm).map((option) => `${command} ${option}`)];
  });
}

const listCodes = (page: string): string[] => captures(page, /^\| `(\w+)`/gm);

/** Each metric with its type, and with each of its labels. */
function listMetrics(page: string): string[] {
  return [...page.matchAll(/^\| `(\w+)` \| (\w+) \|([^|]*)\|/gm)].flatMap(([, name, type, labels]) => [
    `${name} ${type}`,
    ...captures(labels!, /(\w+)/g).map((label) => `${name} ${label}`),
  ]);
}

/** The path of every route, parameter, field and enum value in a JSON Schema or an OpenAPI document. */
function listFields(json: string): string[] {
  const visit = (node: unknown, path: string): string[] => {
    if (typeof node !== 'object' || node === null) return [];
    if (Array.isArray(node)) return node.flatMap((item) => visit(item, item?.in ? `${path}?${item.name}` : path));
    return Object.entries(node).flatMap(([key, value]) => {
      // An empty string means "not set", and is not a name.
      if (key === 'const' || key === 'enum') return [value].flat().flatMap((one) => (one ? `${path}=${one}` : []));
      // Alternatives may be added, such as null, and do not change the path.
      if (['anyOf', 'oneOf', 'allOf'].includes(key)) return visit(value, path);
      if (!['paths', 'properties'].includes(key)) return visit(value, `${path}.${key}`);
      return Object.entries(value).flatMap(([name, field]) => [`${path}.${name}`, ...visit(field, `${path}.${name}`)]);
    });
  };
  return visit(JSON.parse(json), '');
}

for (const [file, listNames] of Object.entries({
  'docs/reference/cli.md': listCommands,
  'docs/reference/errors.md': listCodes,
  'docs/reference/metrics.md': listMetrics,
  'docs/reference/config.schema.json': listFields,
  'docs/reference/rpc.openapi.json': listFields,
  'deploy/helm/potoroo/values.schema.json': listFields,
})) {
  test(`${file} has every name of the last release`, { skip }, () => {
    const options = { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 24 } as const;
    const released = new Set(listNames(execFileSync('git', ['show', `${LAST_RELEASE}:${file}`], options)));
    assert.ok(released.size > 50, `only ${released.size} names were found`);
    const current = new Set(listNames(readFileSync(join(ROOT, file), 'utf8')));
    assert.deepEqual(
      [...released].filter((name) => !current.has(name)),
      [],
    );
  });
}
