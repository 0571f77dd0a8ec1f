/** Coded errors of key files. */
export const KEYSTORE_ERRORS = {
  KEY_EXISTS: 'A key file with this name or this key already exists. Key files are never overwritten.',
  KEY_FILE_INVALID: 'The file is not a key file of a known version, or its fields are inconsistent.',
  KEY_FILE_MISSING: 'There is no key file at this path.',
  KEY_FILE_PERMISSIONS:
    'Other users can access a file with a key, a password or another secret, or this user cannot read it. See docs/reference/node.md#permissions-of-keys-and-passwords.',
  KEY_NAME_INVALID: 'A key name must have 1 to 64 letters, digits, dots, dashes or underscores.',
  KEY_PASSWORD_UNREADABLE: 'The password file is too large, or is neither UTF-8 nor UTF-16 with a byte order mark.',
  KEY_PASSWORD_MISSING: 'The key file is encrypted and no password was given, or the password for a new key is empty.',
  KEYS_MISSING: 'The key directory is empty, but at least one key is required.',
  KEY_PASSWORD_WRONG: 'The password does not decrypt the key file.',
  MNEMONIC_INVALID: 'The text is not an English BIP-39 mnemonic. The message says which word to check.',
} as const;
