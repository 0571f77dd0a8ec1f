/** The names of the parameters that hold owners. The page bundles this file, so it imports no codec. */

/** Owns the owners, and signs upgrades, features and DAO transfers. */
export const ACL_OWNER = 'acl_owner';
const OWNER_SUFFIX = '_owner';

/** True for a parameter whose value is an address. */
export function isOwnerParam(name: string): boolean {
  return name.endsWith(OWNER_SUFFIX);
}

/** The parameter that holds this one's owner. The published name of one owner differs from its parameter's. */
export function ownerOf(name: string): string {
  if (isOwnerParam(name)) return ACL_OWNER;
  return name.replace(/_max_pause_blocks$/, '_max_paused_blocks') + OWNER_SUFFIX;
}
