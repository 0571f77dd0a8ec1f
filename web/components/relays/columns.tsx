import { toHref } from '../../data/route.ts';
import { Deadline } from '../deadline.tsx';
import type { Column } from '../table.tsx';
import { Address, ChainText } from '../values.tsx';

/** The columns that claims, reports and earnings share. */

export const SERVICER: Column<{ servicer: string }> = {
  name: 'Servicer',
  hasLabel: false,
  cell: ({ servicer }) => <Address value={servicer} />,
};

export const SERVICE: Column<{ service: string }> = {
  name: 'Service',
  cell: ({ service }) => <ChainText value={service} />,
};

export const SETTLEMENT: Column<{ proved: boolean; settle_height: number }> = {
  name: 'Settles at block',
  class: 'end',
  cell: ({ proved, settle_height }) => (
    <>
      {proved && <span class="tag up">proved</span>} <Deadline height={settle_height} />
    </>
  ),
};

interface ClaimId {
  readonly servicer: string;
  readonly application: string;
  readonly service: string;
  readonly session_height: number | string;
}

/** A link to the transaction that submitted a claim. */
export function ClaimLink({ servicer, application, service, session_height }: ClaimId) {
  return <a href={toHref('claim', servicer, { application, service, session: String(session_height) })}>claim</a>;
}
