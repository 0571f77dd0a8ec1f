import * as z from 'zod';

/** The finished reports that are kept, besides the totals. */
const KEPT_REPORTS = 200;

const amountSchema = z.string().regex(/^[0-9]+$/);
const reportEntrySchema = z.object({
  session_height: amountSchema,
  service: z.string(),
  application: z.string(),
  servicer: z.string(),
  fisherman: z.string(),
  samples: z.int(),
  answered: z.int(),
  correct: z.int(),
  state: z.enum(['sampling', 'reported', 'proved', 'paid', 'missed', 'fined']),
  /** The pay, or the fine if the state is `fined`. */
  upokt: amountSchema,
  reason: z.string(),
});
/** The progress of one report. */
export type ReportEntry = z.infer<typeof reportEntrySchema>;

/** The content of `history.json`. */
export const historySchema = z.object({
  open: z.array(reportEntrySchema),
  /** Oldest first. */
  finished: z.array(reportEntrySchema),
  /** Of all finished reports. */
  totals: z.object({ reports: z.int(), samples: z.int(), correct: z.int(), paid: amountSchema, fined: amountSchema }),
});
export type History = z.infer<typeof historySchema>;

export const NO_HISTORY: History = {
  open: [],
  finished: [],
  totals: { reports: 0, samples: 0, correct: 0, paid: '0', fined: '0' },
};

export function isFinished({ state }: ReportEntry): boolean {
  return state === 'paid' || state === 'missed' || state === 'fined';
}

/** Adds a finished report, unless a run that crashed has already added it. */
export function withFinished(history: History, entry: ReportEntry): History {
  const { open, finished, totals } = history;
  if (finished.some((one) => keyOf(one) === keyOf(entry))) return history;
  const add = (state: 'paid' | 'fined'): string =>
    String(BigInt(totals[state]) + (entry.state === state ? BigInt(entry.upokt) : 0n));
  return {
    open,
    finished: [...finished, entry].slice(-KEPT_REPORTS),
    totals: {
      reports: totals.reports + 1,
      samples: totals.samples + entry.samples,
      correct: totals.correct + entry.correct,
      paid: add('paid'),
      fined: add('fined'),
    },
  };
}

/** Identifies a report, whether the node or the history describes it. */
export function keyOf(
  report: Pick<ReportEntry, 'fisherman' | 'servicer' | 'application' | 'service'> & { session_height: string | number },
): string {
  const { fisherman, servicer, application, service, session_height } = report;
  return `${fisherman} ${servicer} ${application} ${service} ${session_height}`;
}
