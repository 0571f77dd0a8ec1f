import * as z from 'zod';

/** Each extension has a thread of its own. */
const MAX_EXTENSIONS = 16;

/** It becomes a file name, also where case is ignored, and a metric label. */
export const EXTENSION_NAME = /^[a-z][a-z0-9_-]{0,31}$/;
export const EXTENSION_NAME_RULE = 'up to 32 lower-case letters, digits, - or _, beginning with a letter';

/** The actors of a node, and the other parts that its health reasons name. */
const RESERVED_NAMES = [
  ...['main', 'signer', 'persistence', 'p2p', 'utility', 'consensus', 'checkpointer', 'rpc', 'telemetry'],
  ...['servicer', 'miner', 'gateway', 'fisherman', 'ibc-relayer', 'node', 'supervisor', 'database', 'standby'],
  ...['route', 'validator', 'validators', 'halt', 'protocol', 'clock', 'transactions'],
];

const extensionSchema = z.strictObject({
  name: z
    .string()
    .regex(EXTENSION_NAME, `must be ${EXTENSION_NAME_RULE}`)
    .refine((name) => !RESERVED_NAMES.includes(name), 'is the name of a part of the node: choose another')
    .describe('Name of the actor, and of its directory under `extensions/` in the home'),
  module: z
    .string()
    // The chart's schema would get a pattern, and Helm's regular expressions have no lookahead.
    .refine((path) => /^(?![a-z]+:\/\/).{1,4096}$/.test(path), 'must be the path of a file, not a URL')
    .describe('JavaScript file whose default export is the extension. Relative to the home'),
  config: z
    .record(z.string(), z.unknown(), 'must be an object')
    .default({})
    .describe('Passed to the extension. `potoroo config show` hides its strings'),
});
export type ExtensionConfig = z.infer<typeof extensionSchema>;

export const extensionsSchema = z
  .array(extensionSchema)
  .max(MAX_EXTENSIONS)
  .superRefine((extensions, context) => {
    const names = extensions.map(({ name }) => name);
    const index = names.findIndex((name, position) => names.indexOf(name) < position);
    if (index < 0) return;
    context.addIssue({
      code: 'custom',
      path: [index, 'name'],
      message: 'is used twice: give each extension its own name',
    });
  });
