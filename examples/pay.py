"""Checks a recipient, signs a transfer, waits for its block, and finds it among the recipient's deposits.

docs/develop/http.md shows how to compile the two protobuf modules.
"""

import hashlib
import json
import secrets
import sys
import time
from http.client import HTTPException
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from message_pb2 import MessageSend
from transaction_pb2 import Transaction

ACCEPTED = (0, 35, 95)  # stored, already in the mempool, already committed
MAX_FEE = 1_000_000  # uPOKT. The chain charges only the actual cost.
UNKNOWN = "It may still be committed. Look up its hash before you pay again."

if len(sys.argv) != 6:
    sys.exit("Usage: python pay.py NODE_URL UNENCRYPTED_KEY_FILE RECIPIENT UPOKT MEMO")
node, key_file, recipient, amount, memo = sys.argv[1:]


def call(route, body=None, advice=""):
    data = None if body is None else json.dumps(body).encode()
    request = Request(f"{node.rstrip('/')}/v1/{route}", data, {"content-type": "application/json"})
    try:
        with urlopen(request, timeout=60) as response:
            return json.load(response)
    except (OSError, HTTPException, ValueError) as error:
        sys.exit(f"{route}: {error.read().decode() if isinstance(error, HTTPError) else error} {advice}")


def sign_transfer(key, to, health):
    public_key = key.public_key().public_bytes_raw()
    sender = hashlib.sha256(public_key).digest()[:20]
    tx = Transaction(
        nonce=secrets.token_hex(12),
        network_id=health["network_id"],
        valid_until_height=health["height"] + 100,
        memo=memo,
        max_fee=MAX_FEE,
    )
    tx.msg.Pack(MessageSend(from_address=sender, to_address=bytes.fromhex(to), amount=amount))
    signature = key.sign(tx.SerializeToString())
    tx.signature.public_key, tx.signature.signature = public_key, signature
    return tx.SerializeToString()


def commit(raw):
    """Repeats the same bytes, which cannot pay twice. A new signature could."""
    for attempt in range(30):
        result = call("client/broadcast_tx_commit", {"raw_hex_bytes": raw.hex()}, UNKNOWN)
        if "committed" in result:
            return result["committed"]
        if result["code"] not in ACCEPTED:
            sys.exit(f"Rejected with code {result['code']}: {result['message']} {UNKNOWN if attempt else ''}")
        time.sleep(1)
    sys.exit(UNKNOWN)


def deposits(address, from_height):
    request = {"address": address, "from_height": from_height, "direction": "in", "sort": "asc"}
    while True:
        page = call("query/balance_changes", request)
        yield from page["changes"]
        if "next_cursor" not in page:
            return
        request["cursor"] = page["next_cursor"]


seed = json.loads(Path(key_file).read_text()).get("seed") or sys.exit("This example needs an unencrypted key file.")
checked = call("query/recipient", {"text": recipient})
if checked["problem"] is not None:
    sys.exit(f"Nothing was signed: {checked['problem']}.")
to = checked["address"]
raw = sign_transfer(Ed25519PrivateKey.from_private_bytes(bytes.fromhex(seed)), to, call("health"))
tx_hash = hashlib.sha3_256(raw).hexdigest()
print(f"Signed {tx_hash}")  # A real program stores `raw` here, before it sends anything.

committed = commit(raw)
if committed["result_code"] != 0:
    sys.exit(f"Failed with code {committed['result_code']}: {committed['error']}")
print(f"Committed in block {committed['height']} for {committed['cost']['total']} uPOKT")

for change in deposits(to, committed["height"]):
    if change["hash"] == tx_hash:
        print(f"Deposit of {change['amount']} uPOKT with the memo {change['memo']!r}")
