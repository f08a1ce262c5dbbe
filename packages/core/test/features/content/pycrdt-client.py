"""Usage: pycrdt-client.py URL KIND. Syncs with a document over WebSocket, and inserts " big" after its first word."""

import sys

from pycrdt import Doc, Text, XmlFragment, create_sync_message, create_update_message, handle_sync_message
from websockets.sync.client import connect

SYNC, STEP_2 = 0, 1


def sync(socket, doc):
    """Returns once the peer has answered, and has therefore committed everything that was sent before."""
    socket.send(create_sync_message(doc))
    while True:
        message = socket.recv(timeout=60)
        if message[0] != SYNC:
            continue
        reply = handle_sync_message(message[1:], doc)
        if reply is not None:
            socket.send(reply)
        if message[1] == STEP_2:
            return


url, kind = sys.argv[1:]
doc = Doc()
root = doc.get("text", type=Text) if kind == "text" else doc.get("default", type=XmlFragment)
with connect(url, proxy=None) as socket:
    sync(socket, doc)
    text = root if kind == "text" else root.children[0].children[0]
    before = doc.get_state()
    text.insert(len("hello"), " big")
    socket.send(create_update_message(doc.get_update(before)))
    sync(socket, doc)
