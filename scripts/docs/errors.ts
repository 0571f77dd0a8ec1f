import { findModules, GENERATED, markdownTable } from './modules.ts';

/** Lists every error code, grouped by the module that exports it in a *_ERRORS constant. */
export async function errorsReference(built: string): Promise<string> {
  const sections: string[] = [];
  for (const { directory, exports } of await findModules(built, /errors\.js$/)) {
    for (const [name, codes] of Object.entries(exports)) {
      if (!name.endsWith('_ERRORS')) continue;
      const rows = Object.entries(codes as Record<string, string>).map(([code, text]) => [`\`${code}\``, text]);
      sections.push(`## ${directory}\n\n${markdownTable(['code', 'meaning'], rows)}\n`);
    }
  }
  return `${GENERATED}# Error codes

Every error has a code, a message that says what to do, and optional data. Codes are stable, so scripts can depend on
them. Messages may change.

${sections.join('\n')}`;
}
