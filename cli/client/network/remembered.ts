import { existsSync, mkdirSync } from 'node:fs';
import { ADDRESS_PREFIX } from '#chain/encoding/address-text.ts';
import { TOKEN_NAME } from '#chain/encoding/token-name.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { useHome } from '../../terminal/home-owner.ts';

const MAX_FILE_BYTES = 2 ** 20;
const FORMATS = { url: /^https?:\/\//i, network_id: /^[!-~]+$/, address_prefix: ADDRESS_PREFIX, token: TOKEN_NAME };

/** What `potoroo network use` has saved in a home. `url` may be a list, as for --node. */
export type RememberedNetwork = Readonly<Record<keyof typeof FORMATS, string>>;

export function isRememberedNetwork(value: unknown): value is RememberedNetwork {
  const fields: Record<string, unknown> = Object(value);
  return Object.entries(FORMATS).every(([key, format]) => typeof fields[key] === 'string' && format.test(fields[key]));
}

/** A home's own node comes first. */
export function usesRememberedNetwork({ rememberedNetwork, config }: HomeLayout): boolean {
  return existsSync(rememberedNetwork) && !existsSync(config);
}

/** Null unless the home uses one. @throws CONFIG_INVALID */
export function readRememberedNetwork(layout: HomeLayout): RememberedNetwork | null {
  if (!usesRememberedNetwork(layout)) return null;
  const file = { name: layout.rememberedNetwork, code: 'CONFIG_INVALID', maxBytes: MAX_FILE_BYTES };
  const network = parseJson(readText(file), file);
  if (isRememberedNetwork(network)) return network;
  throw new CodedError(file.code, `${file.name} is damaged. Replace it with \`potoroo network use URL\``);
}

/** The file is private, because a URL may contain a login. */
export function rememberNetwork({ home, rememberedNetwork }: HomeLayout, network: RememberedNetwork): void {
  useHome(home);
  mkdirSync(home, { recursive: true });
  writeFileAtomically(rememberedNetwork, `${JSON.stringify(network, null, 2)}\n`, 0o600);
}
