"""A small wiki that keeps its own SQL database, users and permissions, and uses the Yarrow daemon for live editing.

The daemon calls one URL of this application to authorize users, and to load and store pages. The application calls
the daemon to revoke access. Only Python's standard library is used.
"""

import base64
import hashlib
import hmac
import json
import os
import re
import secrets
import signal
import sqlite3
import subprocess
import sys
import threading
import time
from contextlib import contextmanager
from html import escape
from http.server import BaseHTTPRequestHandler, HTTPServer, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, quote, unquote
from urllib.request import ProxyHandler, Request, build_opener

HERE = Path(__file__).resolve().parent
DATA = Path(os.environ.get("DATA", "wiki-data"))
YARROW = ["node", str(HERE / "../../peer/bin/yarrow.js")]  # With the package installed: ["yarrow"]
SIGNING_KEY = secrets.token_bytes(32)  # The daemon signs its requests with it.
BACKEND_TOKEN = secrets.token_urlsafe(32)  # The daemon accepts it without asking this application.
FORM_BYTES_MAX = 256 * 1024
HOOK_BYTES_MAX = 96 * 1024 * 1024  # A store has the whole page, as Yjs bytes and as Markdown.
REVOKE_ATTEMPTS = 8  # With doubling pauses, they cover about two minutes.

USERS = ["ann", "bob", "cy"]
ROLES = {"owner": "manage", "editor": "write", "guest": "read"}

SCHEMA = """
BEGIN;
CREATE TABLE pages (name TEXT PRIMARY KEY, markdown TEXT NOT NULL, ydoc BLOB);
CREATE TABLE roles (page TEXT, user TEXT, role TEXT NOT NULL, PRIMARY KEY (page, user));
CREATE TABLE contributors (page TEXT, user TEXT, PRIMARY KEY (page, user));
CREATE TABLE sessions (id TEXT PRIMARY KEY, user TEXT NOT NULL);
INSERT INTO pages (name, markdown) VALUES ('welcome', '# Welcome' || char(10, 10) || 'This page comes from the **SQL database**.');
INSERT INTO roles VALUES ('welcome', 'ann', 'owner'), ('welcome', 'bob', 'editor'), ('welcome', 'cy', 'guest');
COMMIT;
"""


def revision_of(markdown, ydoc):
    """Covers only the content, so other columns can change without disturbing a store."""
    return hashlib.sha256(markdown.encode()).hexdigest() + hashlib.sha256(ydoc or b"").hexdigest()


@contextmanager
def database():
    """Yields a connection in a transaction."""
    connection = sqlite3.connect(DATA / "wiki.db")
    connection.create_function("revision_of", 2, revision_of)
    try:
        with connection:
            yield connection
    finally:
        connection.close()


def sql(statement, *parameters):
    with database() as connection:
        return connection.execute(statement, parameters).fetchall()


def user_of(cookies):
    found = re.search(r"(?:^|;\s*)wiki_session=([\w-]+)", cookies or "")
    rows = sql("SELECT user FROM sessions WHERE id = ?", found and found[1])
    return rows[0][0] if rows else None


def role_of(user, page):
    rows = sql("SELECT role FROM roles WHERE page = ? AND user = ?", page, user)
    return rows[0][0] if rows else None


def call_yarrow(path, body=None, content_type="application/json"):
    headers = {"Authorization": f"Bearer {BACKEND_TOKEN}", "Content-Type": content_type}
    request = Request(peer_url.replace("ws", "http", 1) + path, body, headers)
    with build_opener(ProxyHandler({})).open(request, timeout=30) as response:
        return response.read()


def revoke(**selection):
    """Runs in the background, because the daemon calls this application before it answers."""

    def send():
        # The database has changed already, but the user stays connected until this succeeds or the grant expires.
        for attempt in range(REVOKE_ATTEMPTS):
            try:
                return call_yarrow("/revoke", json.dumps(selection).encode())
            except OSError as error:
                print(f"Revoking {selection} failed: {error}", file=sys.stderr)
                time.sleep(2**attempt)

    threading.Thread(target=send, daemon=True).start()


# The hooks. Each returns a status, and optionally a content type, a body and headers.


def authorize(data):
    user = user_of(data.get("cookie"))
    if user is None:
        return (401,)
    role = role_of(user, data.get("name"))
    if role is None:
        return (403,)
    # The history stays hidden, because it has text that was removed from the page.
    return 200, "application/json", json.dumps({"user": user, "access": ROLES[role], "history": False})


def load(data):
    rows = sql("SELECT markdown, ydoc FROM pages WHERE name = ?", data["name"])
    if not rows:
        return 403, "application/json", json.dumps({"refusal": "This page does not exist."})
    [(markdown, ydoc)] = rows
    headers = {"Yarrow-Revision": revision_of(markdown, ydoc)}
    # To replace a page, set its Markdown, clear its Yjs bytes, commit, and call POST /reset/NAME.
    if ydoc:
        return 200, "application/octet-stream", ydoc, headers
    if markdown:
        return 200, "text/markdown; charset=utf-8", markdown, headers
    # Unlike status 204, an empty document replaces any text that the daemon still has under this name.
    return 200, "application/json", json.dumps({"type": "doc", "content": []}), headers


def store(data):
    name = data["name"]
    page = data["content"]["default"], base64.b64decode(data["update"])
    with database() as connection:
        update = "UPDATE pages SET markdown = ?, ydoc = ? WHERE name = ? AND revision_of(markdown, ydoc) = ?"
        if connection.execute(update, (*page, name, data["revision"])).rowcount == 0:
            return (409,)
        connection.executemany("INSERT OR IGNORE INTO contributors VALUES (?, ?)", [(name, u) for u in data["editors"]])
    return 204, "text/plain", b"", {"Yarrow-Revision": revision_of(*page)}


# No hook deletes a row. To delete a page, delete its rows, commit, and call POST /erase/NAME.
HOOKS = {"authorize": authorize, "document.load": load, "document.store": store}


def is_signed(headers, body):
    """Verifies a request according to Standard Webhooks."""
    seconds = headers.get("webhook-timestamp", "")
    if not re.fullmatch(r"[0-9]{1,12}", seconds) or abs(time.time() - int(seconds)) > 300:
        return False
    message = f"{headers.get('webhook-id', '')}.{seconds}.".encode() + body
    expected = b"v1," + base64.b64encode(hmac.digest(SIGNING_KEY, message, "sha256"))
    return any(hmac.compare_digest(expected, given) for given in headers.get("webhook-signature", "").encode().split())


# The pages.


def html(body):
    return 200, "text/html; charset=utf-8", (HERE / "page.html").read_text("utf-8").replace("{body}", body)


def home(user):
    if user is None:
        buttons = "".join(f'<button name="user" value="{name}">{name}</button>' for name in USERS)
        return html(f'<h1>Wiki</h1><form method="post" action="/login">Sign in as {buttons}</form>')
    pages = sql("SELECT page, role FROM roles WHERE user = ? ORDER BY page", user)
    items = "".join(f'<li><a href="/pages/{quote(page)}">{escape(page)}</a> ({role})</li>' for page, role in pages)
    logout = f'<form method="post" action="/logout">{user} <button>Sign out</button></form>'
    return html(f"{logout}<h1>Wiki</h1><ul>{items or '<li>No page is shared with you.</li>'}</ul>")


def editor(user, page, role):
    contributors = ", ".join(name for (name,) in sql("SELECT user FROM contributors WHERE page = ? ORDER BY 1", page))
    forms = "".join(
        f'<form method="post"><input type="hidden" name="user" value="{other}">'
        f"{other} ({role_of(other, page) or 'no access'}) "
        + "".join(f'<button name="role" value="{to}">{to}</button>' for to in ["editor", "guest", "none"])
        + "</form>"
        for other in USERS
        if role == "owner" and other != user
    )
    return html(
        f'<p><a href="/">Wiki</a> · {user} ({role}) · <span id="state">connecting</span></p>'
        f'<div id="editor" data-peer="{peer_url}" data-page="{escape(page)}" data-role="{role}"></div>'
        f"<p>Contributors: {escape(contributors) or 'none yet'}</p>{forms}"
        '<script type="module" src="/editor.js"></script>'
    )


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        user = user_of(self.headers["Cookie"])
        page = unquote(self.path.removeprefix("/pages/"))
        if self.path == "/":
            self.respond(*home(user))
        elif self.path == "/editor.js":
            self.respond(200, "text/javascript", (HERE / "dist/editor.js").read_bytes())
        elif role := role_of(user, page):
            self.respond(*editor(user, page, role))
        else:
            self.redirect("/")

    def do_POST(self):
        length = self.headers.get("Content-Length", "0")
        is_hook = self.path == "/hooks/yarrow"
        if not length.isdecimal() or int(length) > (HOOK_BYTES_MAX if is_hook else FORM_BYTES_MAX):
            return self.respond(413)
        body = self.rfile.read(int(length))
        if not is_hook:
            form = dict(parse_qsl(body.decode(errors="replace")))
            return self.submit(form) if self.headers.get("Origin", own_url) == own_url else self.respond(403)
        if not is_signed(self.headers, body):
            return self.respond(400)  # Not 401, which would tell the daemon that the user is refused.
        message = json.loads(body)
        try:
            self.respond(*HOOKS.get(message["type"], lambda _: (204,))(message["data"]))
        except (OSError, sqlite3.Error) as error:
            self.log_error("%s failed: %s", message["type"], error)
            self.respond(503)

    def submit(self, form):
        user = user_of(self.headers["Cookie"])
        page = unquote(self.path.removeprefix("/pages/"))
        if self.path == "/login" and form.get("user") in USERS:  # A real application checks a password here.
            session = secrets.token_urlsafe(32)
            sql("INSERT INTO sessions VALUES (?, ?)", session, form["user"])
            self.redirect("/", {"Set-Cookie": f"wiki_session={session}; Path=/; HttpOnly; SameSite=Lax"})
        elif self.path == "/logout":
            if user:  # Another tab may have signed out already.
                sql("DELETE FROM sessions WHERE user = ?", user)
                revoke(user=user)
            self.redirect("/")
        elif role_of(user, page) == "owner" and form.get("user") in USERS:
            # The database changes first, because the daemon asks again as soon as it gets the revocation.
            if form.get("role") in ROLES:
                sql("INSERT OR REPLACE INTO roles VALUES (?, ?, ?)", page, form["user"], form["role"])
            else:
                sql("DELETE FROM roles WHERE page = ? AND user = ?", page, form["user"])
            revoke(user=form["user"], name=page)
            self.redirect(self.path)
        else:
            self.respond(403)

    def redirect(self, location, headers=None):
        self.respond(303, headers={"Location": location, **(headers or {})})

    def respond(self, status, content_type="text/plain", body=b"", headers=None):
        body = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        for name, value in {"Content-Type": content_type, "Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        pass


class Server(HTTPServer if os.environ.get("WORKERS") == "1" else ThreadingHTTPServer):
    request_queue_size = 128  # The daemon sends up to 100 authorization requests at once.


if __name__ == "__main__":
    DATA.mkdir(parents=True, exist_ok=True)
    with database() as first:
        if not first.execute("SELECT 1 FROM sqlite_master").fetchone():
            first.executescript(SCHEMA)
    server = Server(("127.0.0.1", int(os.environ.get("PORT", "8080"))), Handler)
    own_url = f"http://127.0.0.1:{server.server_port}"
    hook_url = f"{own_url}/hooks/yarrow"
    flags = ["--data", DATA / "yarrow", "--listen", "127.0.0.1:0", "--allow-origin", own_url, "--log-level", "warn"]
    hooks = ["--authorize-url", hook_url, "--load-url", hook_url, "--store-url", hook_url]
    hooks += ["--store-content", "default=markdown"]
    secret = f"whsec_{base64.b64encode(SIGNING_KEY).decode()}"
    environment = {**os.environ, "YARROW_WEBHOOK_SECRET": secret, "YARROW_BACKEND_TOKEN": BACKEND_TOKEN}
    with subprocess.Popen([*YARROW, "serve", *flags, *hooks], env=environment, stdout=subprocess.PIPE) as daemon:
        for stop in [signal.SIGINT, signal.SIGTERM]:
            signal.signal(stop, lambda *_: daemon.terminate())
        peer_url = json.loads(daemon.stdout.readline() or sys.exit("The Yarrow daemon did not start."))["url"]
        threading.Thread(target=server.serve_forever, daemon=True).start()
        print(own_url, flush=True)
    sys.exit(daemon.returncode)
