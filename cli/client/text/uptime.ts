/** Rounds down, so that only a validator that has missed nothing shows 100 %. @param share from 0 to 1 */
export function formatUptime(share: number): string {
  return `${Math.floor(Math.round(share * 1e9) / 1e6) / 10} %`;
}
