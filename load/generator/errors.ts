export const LOAD_GENERATOR_ERRORS = {
  LOAD_TRANSACTION_FAILED:
    'A transaction of the load failed in its block, so the load stopped. A fee may have risen, or a referendum may have closed. Run it again, or leave that kind out of the mix.',
} as const;
