/**
 * Rule V8. The most block intervals that an idle chain saves for later. So many blocks may follow their parents at
 * once, and n blocks take at least n - EARLY_BLOCKS intervals.
 */
export const EARLY_BLOCKS = 3;
