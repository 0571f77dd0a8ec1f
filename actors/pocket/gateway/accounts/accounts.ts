import { hash } from 'node:crypto';
import { MethodPolicy } from '#actors/pocket/relay/wire/method-policy.ts';
import type { Client, Settings } from '../core/settings.ts';
import { gatewayError } from '../errors.ts';
import { Account } from './account.ts';
import type { UsageLedger } from './core/ledger.ts';

const ID_DIGITS = 16;
const OWN_SETTINGS: Omit<Client, 'application'> = {
  name: '',
  rateKey: '',
  rate: null,
  budget: null,
  methods: new MethodPolicy({ allowed_methods: [], denied_methods: [] }),
  limits: { in_flight: 0, sockets: 0, streams: 0, filters: 0 },
};

export interface AccountsOptions {
  readonly settings: Settings;
  readonly ledger: UsageLedger;
  /** Called for each relay that a servicer has served. */
  onAnswered(service: string, units: number): void;
}

/** The accounts of the API keys that have been used. */
export class Accounts {
  readonly #options: AccountsOptions;
  readonly #byKey = new Map<string | undefined, Account>();
  /** By application. */
  readonly #own = new Map<string, Account>();

  constructor(options: AccountsOptions) {
    this.#options = options;
  }

  get all(): Account[] {
    return [...this.#byKey.values(), ...this.#own.values()];
  }

  /** @param key undefined if the request has none. @throws GATEWAY_KEY_UNKNOWN */
  find(key: string | undefined): Account {
    const known = this.#byKey.get(key);
    if (known !== undefined) return known;
    const client = this.#options.settings.client(key);
    if (client === undefined) throw gatewayError('GATEWAY_KEY_UNKNOWN');
    const account = this.#open(key === undefined ? 'anonymous' : hash('sha256', key).slice(0, ID_DIGITS), client);
    this.#byKey.set(key, account);
    return account;
  }

  /** The account of the relays that the gateway sends for no single client, such as probes. It has no budget. */
  own(application: string): Account {
    const account = this.#own.get(application) ?? this.#open('gateway', { ...OWN_SETTINGS, application });
    this.#own.set(application, account);
    return account;
  }

  /** Call this after a reload. A key that now belongs to another application is revoked too, and gets a new account. */
  reload(): void {
    for (const [key, account] of this.#byKey) {
      const client = this.#options.settings.client(key);
      if (client?.application === account.client.application) {
        account.client = client;
        account.meter.today.name = client.name;
      } else {
        this.#byKey.delete(key);
        account.revoke();
      }
    }
  }

  #open(account: string, client: Client): Account {
    const meter = this.#options.ledger.meter({ account, application: client.application });
    meter.today.name = client.name;
    return new Account(client, meter, this.#options.onAnswered);
  }
}
