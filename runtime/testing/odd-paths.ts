/** A file name with the characters that shells, URLs and PostgreSQL interpret. Node.js can load modules below it. */
export const ODD_NAME = '-ë 袋\'"`,%41#?$x!:;*\n';

/** A relative path that also has a backslash, and is too long for a socket and, where the system allows, for PostgreSQL. */
export const ODD_PATH = `${ODD_NAME}\\${`/${'long'.repeat(55)}`.repeat(process.platform === 'linux' ? 5 : 1)}`;
