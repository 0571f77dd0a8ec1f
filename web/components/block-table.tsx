import type { BlockSummary } from '../../actors/pocket/api/routes/blocks.ts';
import { formatBytes, formatNumber, UNKNOWN } from '../text/format.ts';
import { Address, Height, Hex, Time } from './values.tsx';

export function BlockTable({ blocks }: { blocks: readonly BlockSummary[] }) {
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            <th class="end">Block</th>
            <th>Age</th>
            <th class="end">Transactions</th>
            <th class="end wide">Size</th>
            <th class="end wide">Signers</th>
            <th class="wide">Proposer</th>
            <th class="wide">Hash</th>
          </tr>
        </thead>
        <tbody>
          {blocks.map((one) => (
            <tr key={one.height}>
              <td class="end">
                <Height value={one.height} />
              </td>
              <td>
                <Time atMs={one.timestamp_ms} />
              </td>
              <td class="end number">{one.transactions === null ? UNKNOWN : formatNumber(one.transactions)}</td>
              <td class="end wide number">{one.size_bytes === null ? UNKNOWN : formatBytes(one.size_bytes)}</td>
              <td class="end wide number">
                {one.round > 0 && <span class="tag warn">round {one.round}</span>}{' '}
                {one.missed === null ? 'pending' : formatNumber(one.signers.length)}
              </td>
              <td class="wide">
                <Address value={one.proposer} />
              </td>
              <td class="wide">
                <Hex value={one.hash} what="hash" />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
