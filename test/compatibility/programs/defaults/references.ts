/** Reads defaults from the references that `npm run docs` generates from the code. */
import type { Defaults } from './compare.ts';

type Entry = readonly [name: string, value: string];

const cellsOf = (row: string): string[] =>
  row
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.replaceAll('`', '').trim());

/** The column `default` of each table. A default that follows from other values is known only from its description. */
export function readTables(prefix: string, page: string): Defaults {
  const entries = (page.match(/(?:^\|.*\n)+/gm) ?? []).flatMap((table) => {
    const [head = [], , ...rows] = table.trimEnd().split('\n').map(cellsOf);
    const column = (name: string): number => head.findIndex((title) => title.toLowerCase() === name);
    if (column('default') < 0) return [];
    return rows.map((row): Entry => [prefix + row[0], row[column('default')] || statedIn(row[column('meaning')]!)]);
  });
  return collect(entries);
}

/** The defaults of a command's options and arguments, named by the heading above them. */
export function readHelp(page: string): Defaults {
  const entries = page.split(/^#+ /m).flatMap((section) => {
    const [heading] = section.split('\n');
    // A description continues on lines with a deep indentation.
    const items = section.replace(/\n {7,}/g, ' ').matchAll(/^(?: {2}|\| `) *(?:-\w, )?([\w-]+)(.*)$/gm);
    return [...items].map(([, name, text]): Entry => {
      const stated = /\((?:choices: .*, )?default: (.*)\)/.exec(text!)?.[1];
      return [`command ${heading} ${name}`, stated ?? /\S+ \((?:the )?default\)/.exec(text!)?.[0] ?? ''];
    });
  });
  return collect(entries);
}

function statedIn(description: string): string {
  const sentences = description.replace(/\.$/, '').split('. ');
  return sentences.filter((sentence) => /\bdefault/i.test(sentence)).join('. ');
}

/** Leaves out the entries without a default. A name that has several, as in the cases of a union, keeps all. */
function collect(entries: readonly Entry[]): Defaults {
  const defaults: Record<string, string> = {};
  for (const [name, value] of entries) {
    if (value === '' || value === 'required' || defaults[name] === value) continue;
    defaults[name] = name in defaults ? `${defaults[name]} or ${value}` : value;
  }
  return defaults;
}
