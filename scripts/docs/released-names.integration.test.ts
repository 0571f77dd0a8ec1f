/** Programs of the last release keep working, so a reference loses a name only with a step in the changelog. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { dereference } from '#actors/pocket/rpc/testing/dereference.ts';
import { REMOVED_NAMES } from '#test/compatibility/programs/exceptions.ts';
import { hasCommit } from '#test/e2e/git.ts';
import { LATEST_RELEASE } from '#test/e2e/scenarios.ts';
import { ROOT, readPage } from '#test/support/pages.ts';

const LAST_RELEASE = LATEST_RELEASE.commit;
const skip = !hasCommit(ROOT, LAST_RELEASE) && `it needs commit ${LAST_RELEASE} in the Git history`;

const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map((match) => match[1]!);

/** Each command, alone and with each of its options. */
function listCommands(index: string, read: (file: string) => string): string[] {
  const listOptions = (text: string): string[] => captures(text, /^(?: {2}|\| `)(?:-\w, )?(--[\w-]+)/gm);
  const [general = '', ...sets] = index.split('## Shared options')[1]?.split(/^### /m) ?? [];
  const shared = new Map(sets.map((set) => [set.split('\n')[0], set]));
  const pages = captures(index, /\]\((cli\/[\w-]+\.md)\)/g).map((page) => read(`docs/reference/${page}`));
  const sections = [index, ...pages].flatMap((page) => page.split(/^##? (?=potoroo)/m).slice(1));
  return ['potoroo', ...sections].flatMap((section) => {
    const [command] = section.split('\n');
    const linked = captures(section, /\(\.\.\/cli\.md#(\w+)\)/g).map((name) => shared.get(name));
    return [command!, ...listOptions([section, general, ...linked].join('\n')).map((option) => `${command} ${option}`)];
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
      if (['const', 'enum', 'x-extensible-enum'].includes(key))
        return [value].flat().flatMap((one) => (one ? `${path}=${one}` : []));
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
  'docs/reference/rpc.openapi.json': (json: string) => listFields(JSON.stringify(dereference(JSON.parse(json)))),
  'deploy/helm/potoroo/values.schema.json': listFields,
})) {
  test(`${file} has every name of the last release that is not listed as removed`, { skip }, () => {
    const options = { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 24 } as const;
    const readReleased = (path: string): string => execFileSync('git', ['show', `${LAST_RELEASE}:${path}`], options);
    const released = new Set(listNames(readReleased(file), readReleased));
    assert.ok(released.size > 50, `only ${released.size} names were found`);
    const current = new Set(listNames(readPage(file), readPage));
    const listed = REMOVED_NAMES.flatMap((row) => (row.file === file ? row.names : []));
    assert.deepEqual([...released].filter((name) => !current.has(name)).sort(), listed.sort());
  });
}
