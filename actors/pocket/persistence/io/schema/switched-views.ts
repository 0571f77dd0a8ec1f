/** The views that `database.sql_rows` switches, and the names of their sources without the ending. */
const SOURCES = {
  v_transactions: 'transaction',
  v_account_transactions: 'account_transaction',
  v_balance_changes: 'balance_change',
  v_accounts: 'account',
} as const;

type SwitchedView = keyof typeof SOURCES;
export type ViewSource = 'pages' | 'rows';

/** Defines a view on the source that is in use, so that an upgrade does not take the indexes from its queries. */
export function switchedView(view: SwitchedView): string {
  return `do $$ begin
  if (select state = 'ready' from sql_rows) then ${viewOn(view, 'rows')}
  else ${viewOn(view, 'pages')}
  end if;
end $$;`;
}

/** The statements that switch all of these views to a source. */
export function viewsOn(source: ViewSource): string {
  return (Object.keys(SOURCES) as SwitchedView[]).map((view) => viewOn(view, source)).join(' ');
}

function viewOn(view: SwitchedView, source: ViewSource): string {
  return `create or replace view ${view} as select * from ${SOURCES[view]}_${source};`;
}
