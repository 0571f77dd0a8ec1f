"""web3.py as its documentation has it: reads, a batch, and a transfer with its receipt, until standard input ends."""

import sys
import threading

from eth_account import Account
from web3 import Web3

url, mnemonic, to = sys.argv[1:]
w3 = Web3(Web3.HTTPProvider(url))
Account.enable_unaudited_hdwallet_features()
account = Account.from_mnemonic(mnemonic, account_path="m/44'/60'/0'/0/2")
value = Web3.to_wei(0.001, "ether")

over = threading.Event()
threading.Thread(target=lambda: (sys.stdin.read(), over.set()), daemon=True).start()

print("started", flush=True)
count = 0
while count == 0 or not over.is_set():
    before = w3.eth.get_balance(to)
    with w3.batch_requests() as batch:
        batch.add(w3.eth.get_block("latest"))
        batch.add(w3.eth.get_block(0))
        batch.add(w3.eth.get_balance(to))
        latest, first, balance = batch.execute()
    assert latest["number"] >= first["number"] == 0 and balance == before
    transfer = {
        "to": to,
        "value": value,
        "gas": 21_000,
        "gasPrice": w3.eth.gas_price * 2,
        "nonce": w3.eth.get_transaction_count(account.address),
        "chainId": w3.eth.chain_id,
    }
    sent = w3.eth.send_raw_transaction(account.sign_transaction(transfer).raw_transaction)
    assert w3.eth.wait_for_transaction_receipt(sent)["status"] == 1
    assert w3.eth.get_balance(to) == before + value
    count += 1
print(count)
