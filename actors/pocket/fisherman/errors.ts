export const FISHERMAN_ERRORS = {
  FISHERMAN_ENABLED:
    'fisherman.enabled is true, so the node of this home runs the fisherman. Set it to false to use `potoroo fisherman start`.',
  FISHERMAN_FILE_INVALID:
    'A file in the reports directory is corrupt, or from a newer release. Restore it, or run that release. Otherwise move it aside: reports on its samples cannot be proved.',
} as const;
