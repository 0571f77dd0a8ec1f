export const FISHERMAN_ERRORS = {
  FISHERMAN_ENABLED:
    'fisherman.enabled is true, so the node of this home runs the fisherman. Set it to false to use `potoroo fisherman start`.',
  FISHERMAN_FILE_INVALID: 'A file in the reports directory is corrupt. Restore it from a backup, or delete it.',
} as const;
