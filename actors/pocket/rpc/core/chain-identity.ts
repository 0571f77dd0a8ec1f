import type { ChainIdentity } from '#api/chain-identity.ts';
import { toHex } from '#chain/encoding/hex.ts';

/** How the web page presents its chain. Everything here comes from the operator, and stays text or a bitmap. */

export type LogoFormat = 'png' | 'jpg' | 'webp';

/** The first bytes of each format, in hex. SVG is missing, because it can hold scripts. */
const SIGNATURES: Readonly<Record<LogoFormat, RegExp>> = {
  png: /^89504e470d0a1a0a/,
  jpg: /^ffd8ff/,
  webp: /^52494646.{8}57454250/,
};
const SIGNATURE_BYTES = 12;

export function findLogoFormat(bytes: Uint8Array): LogoFormat | undefined {
  const start = toHex(bytes.subarray(0, SIGNATURE_BYTES));
  return (Object.keys(SIGNATURES) as LogoFormat[]).find((format) => SIGNATURES[format].test(start));
}

/** The logo of a chain that has none: the first letter or digit of its name, as SVG. */
export function drawInitial(name: string): string {
  const initial = /[\p{L}\p{N}]/u.exec(name)?.[0] ?? '';
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="8" fill="#17634a"/><text x="16" y="23" fill="#fff" font-family="system-ui, sans-serif" font-size="20" font-weight="700" text-anchor="middle">${initial}</text></svg>`;
}

/** Fills the placeholders of web/index.html in one pass, so that a value is never taken for a placeholder. */
export function fillIndex(template: string, identity: ChainIdentity): string {
  const values = { NAME: identity.name, LOGO: identity.logo, IDENTITY: JSON.stringify(identity) };
  return template.replaceAll(/\bCHAIN_(NAME|LOGO|IDENTITY)\b/g, (_match, key: keyof typeof values) =>
    values[key].replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`),
  );
}
