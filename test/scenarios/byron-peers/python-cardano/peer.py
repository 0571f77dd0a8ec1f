"""An old Cardano node on python-cardano's transport and conversations, for loopback only.

  peer.py serve PORT MAGIC FILE COUNT   serves the first COUNT blocks of a block file
  peer.py fetch PORT MAGIC FIRST_HASH   fetches a whole chain, and prints "block HASH" for each block
  peer.py subscribe PORT MAGIC          prints "announced KIND HASH" for each announcement

The package's other modules dial public relays, so they are never imported. Its `config` module has their addresses, and is
replaced by one that holds only the protocol magic.
"""
import hashlib
import io
import sys
import types

import cardano
import cbor
import gevent

command, port, magic, *arguments = sys.argv[1:]
cardano.config = sys.modules["cardano.config"] = types.SimpleNamespace(PROTOCOL_MAGIC=int(magic))

from cardano.node import Message, Node, Worker
from cardano.transport import Transport

ADDRESS = b"127.0.0.1:%d:0" % int(port)
WINDOW = 500


def split(data):
    """Yields the bytes of each CBOR value."""
    stream = io.BytesIO(data)
    while stream.tell() < len(data):
        start = stream.tell()
        cbor.cbor.load(stream)
        yield data[start : stream.tell()]


def header_of(block):
    """[kind, header] of [kind, [header, body, extra]]."""
    return block[:2] + next(split(block[3:]))


def hash_of(header):
    return hashlib.blake2b(header, digest_size=32).digest()


def hash_list(hashes):
    return b"\x9f" + b"".join(map(cbor.dumps, hashes)) + b"\xff"


def start(listeners, opened=(), address=None):
    workers = [type("Opener", (Worker,), {"message_type": code}) for code in opened]
    return Node(Transport(address).endpoint(), workers, listeners)


def serve(file, count):
    with open(file, "rb") as source:
        blocks = list(split(source.read()))[: int(count)]
    position = {hash_of(header_of(block)): i for i, block in enumerate(blocks)}

    def get_headers(_node, conversation):
        while conversation.receive():
            conversation.send(b"\x82\x00\x9f" + header_of(blocks[-1]) + b"\xff")

    def get_blocks(_node, conversation):
        first, last = cbor.loads(conversation.receive())
        for block in blocks[position[first] : position[last] + 1]:
            conversation.send(b"\x82\x00" + block)

    def stream(_node, conversation):
        _, (checkpoints, to, window) = cbor.loads(conversation.receive())
        for block in blocks[max(position.get(one, -1) for one in checkpoints) + 1 : position[to] + 1]:
            if window == 0:
                _, (window,) = cbor.loads(conversation.receive())
            conversation.send(b"\x82\x00" + block)
            window -= 1
        conversation.send(cbor.dumps([2, 0]))

    def subscription(_node, conversation):
        while conversation.receive():
            pass

    listeners = {
        Message.GetHeaders: get_headers,
        Message.GetBlocks: get_blocks,
        Message.Stream: stream,
        Message.Subscribe: subscription,
    }
    start(listeners, address=("127.0.0.1", int(port)))
    print("listening")
    gevent.wait()


def fetch(first_hash):
    first = bytes.fromhex(first_hash)
    node = start({}, [Message.GetHeaders, Message.GetBlocks, Message.Stream])
    headers = node.worker(Message.GetHeaders, ADDRESS).conv
    headers.send(b"\x82" + hash_list([]) + b"\x80")
    tip = hash_of(headers.receive()[3:-1])
    blocks = node.worker(Message.GetBlocks, ADDRESS).conv
    blocks.send(cbor.dumps([first, first]))
    print("block", hash_of(header_of(blocks.receive()[2:])).hex())
    stream = node.worker(Message.Stream, ADDRESS).conv
    stream.send(b"\x82\x00\x83" + hash_list([first]) + cbor.dumps(tip) + cbor.dumps(WINDOW))
    count = 0
    while (message := stream.receive())[1] == 0:
        print("block", hash_of(header_of(message[2:])).hex())
        count += 1
        if count % WINDOW == 0:
            stream.send(cbor.dumps([1, [WINDOW]]))
    print("end")


def subscribe():
    def announcement(_node, conversation):
        header = conversation.receive()[3:-1]
        print("announced", header[1], hash_of(header).hex())

    subscription = start({Message.Headers: announcement}, [Message.Subscribe]).worker(Message.Subscribe, ADDRESS).conv
    subscription.send(cbor.dumps(42))
    print("subscribed")
    while True:
        gevent.sleep(20)
        subscription.send(cbor.dumps(43))


{"serve": serve, "fetch": fetch, "subscribe": subscribe}[command](*arguments)
