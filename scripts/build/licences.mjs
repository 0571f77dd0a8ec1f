/** Collects the notices that the licences of bundled packages require us to redistribute. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Texts for packages that are published without a licence file. packages.json lists the packages for each text. */
const TEXTS = new URL('licence-texts/', import.meta.url);
const KNOWN = Object.entries(JSON.parse(readFileSync(new URL('packages.json', TEXTS), 'utf8')));

const NOTICE_FILE = /^((un)?licen[cs]e|notice|copying)(?!.*\.([cm]?[jt]s|map)$)/i;
/** A block comment or a run of line comments, at the start of a line. */
const COMMENT = /^[ \t]*\/\*[\s\S]*?\*\/|(?:^[ \t]*\/\/.*\n)+/gm;
const LEGAL = /^\s*\/[*/]!|@license|@preserve|\bcopyright\b|\(c\) \d{4}|\b(?:MIT|BSD|ISC|Apache)\b.*\blicen[cs]e/i;
const SEPARATOR = `\n\n${'-'.repeat(80)}\n\n`;

function noticeFiles(root, directory) {
  return readdirSync(join(root, directory), { withFileTypes: true })
    .filter((entry) => entry.isFile() && NOTICE_FILE.test(entry.name))
    .map((entry) => readFileSync(join(root, directory, entry.name), 'utf8'));
}

/**
 * Code that a package copied from elsewhere carries its notice in a comment, or in a licence file of a subdirectory.
 */
function embeddedNotices(root, directory, files) {
  const subdirectories = new Set();
  for (const file of files) {
    for (let above = dirname(file); above !== directory; above = dirname(above)) subdirectories.add(above);
  }
  const comments = files.flatMap((file) => readFileSync(join(root, file), 'utf8').match(COMMENT) ?? []);
  return [
    ...[...subdirectories].flatMap((subdirectory) => noticeFiles(root, subdirectory)),
    ...comments.filter((comment) => LEGAL.test(comment)),
  ];
}

/**
 * @param packages the result of `bundledPackages`
 * @returns the text of LICENSES.txt
 * @throws if a package has no licence file and is not listed in licence-texts/packages.json
 */
export function licences(root, packages) {
  const shared = new Set();
  const entries = [...packages].map(([directory, files]) => {
    const { name, version, license } = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
    const texts = noticeFiles(root, directory);
    if (texts.length === 0) {
      const [file] = KNOWN.find(([, names]) => names.includes(name)) ?? [];
      if (file === undefined) {
        throw new Error(
          `${name} ${version} (${license}) has no licence file. Find its licence text and add the package to scripts/build/licence-texts/packages.json.`,
        );
      }
      shared.add(file);
      texts.push(`The licence text is at the end of this file, under "${file}".`);
    }
    const notices = new Set([...texts, ...embeddedNotices(root, directory, files)].map((text) => text.trim()));
    return [`${name} ${version} (${license})`, ...notices].join('\n\n');
  });
  const appendix = [...shared].map((file) => `${file}\n\n${readFileSync(new URL(file, TEXTS), 'utf8').trim()}`);
  return `${[...entries, ...appendix].join(SEPARATOR)}\n`;
}
