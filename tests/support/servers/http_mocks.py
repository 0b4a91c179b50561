"""Loopback mocks of a proxy, LINE's Messaging API and an OAuth token endpoint."""

from __future__ import annotations

import json
import select
import socket
import threading
import uuid
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
        self.server.mock.requests.append(self)
        if response := self.server.mock.respond(self):
            status, data = response
            content = json.dumps(data).encode()
            self.send_response(status)
            if 300 <= status < 400:
                self.send_header("Location", data)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

    do_POST = do_CONNECT = do_GET  # noqa: N815 (names of http.server)

    def log_message(self, *_arguments):
        """Keep the test output quiet."""


@contextmanager
def serving(server):
    """Run a server in a thread."""
    with server:
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()


class HttpMock:
    """Records requests. Set `response` to a status and a JSON body to override the normal behaviour."""

    def __init__(self):
        self.requests = []
        self.response = None

    @contextmanager
    def running(self, tls=None):
        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls is not None:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.mock, self.port = self, server.server_port
        self.url = f"http://127.0.0.1:{self.port}"
        with serving(server):
            yield self

    @property
    def paths(self):
        return [request.path for request in self.requests]

    def respond(self, request):
        return self.response or self.handle(request)

    def handle(self, _request):
        return 200, {}


class ProxyMock(HttpMock):
    """Tunnels every CONNECT to one loopback port, whatever its target, and answers plain requests itself."""

    def __init__(self, destination, authorization):
        super().__init__()
        self.destination = destination
        self.authorization = authorization

    def handle(self, request):
        if request.headers["Proxy-Authorization"] != self.authorization:
            return 407, {}
        if request.command != "CONNECT":
            return 200, {}
        with socket.create_connection(("127.0.0.1", self.destination)) as upstream, suppress(OSError):
            request.wfile.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            peers = {request.connection: upstream, upstream: request.connection}
            while (ready := select.select(list(peers), [], [], 30)[0]) and (data := ready[0].recv(65_536)):
                peers[ready[0]].sendall(data)
        return None


class LineMock(HttpMock):
    """Enforces the documented token check, text limit, retry key and monthly quota."""

    TOKEN = "channel-t0ken"

    def __init__(self):
        super().__init__()
        self.limit = None
        self.used = 0
        self.texts = []
        self._keys = set()

    @property
    def settings(self):
        return {"line_token": self.TOKEN, "line_secret": "s", "line_api": self.url}

    def handle(self, request):
        if request.headers["Authorization"] != f"Bearer {self.TOKEN}":
            return 401, {"message": "Authentication failed."}
        endpoint = f"{request.command} {request.path.removeprefix('/v2/bot/message/')}"
        if "X-Line-Retry-Key" in request.headers and endpoint != "POST push":
            return 400, {}
        if endpoint == "GET quota":
            return 200, {"type": "none"} if self.limit is None else {"type": "limited", "value": self.limit}
        if endpoint == "GET quota/consumption":
            return 200, {"totalUsage": self.used}
        return self._send(request) if endpoint in {"POST push", "POST reply"} else (404, {})

    def _send(self, request):
        texts = [message["text"] for message in json.loads(request.body)["messages"]]
        fits = all(0 < len(text.encode("utf-16-le")) <= 2 * 5_000 for text in texts)
        if not fits or not 1 <= len(texts) <= 5 or request.headers["Content-Type"] != "application/json":
            return 400, {"message": "The request body has 1 error(s)"}
        if request.path.endswith("push"):
            key = uuid.UUID(request.headers["X-Line-Retry-Key"])
            if key in self._keys:
                return 409, {"message": "The retry key is already accepted"}
            if self.limit is not None and self.used >= self.limit:
                return 429, {"message": "You have reached your monthly limit."}
            self._keys.add(key)
            self.used += 1
        self.texts += texts
        return 200, {}


class TokenMock(HttpMock):
    """Issues long tokens for Microsoft's client credentials grant, and short ones for a refresh token."""

    SECRET = "s3cret~+&= of the client"

    def __init__(self):
        super().__init__()
        self.client_id = str(uuid.uuid4())  # so that no test sees another's cached token
        self.refresh_token = "1//refresh"
        self.rotates = False
        self.valid = []

    def handle(self, request):
        form = dict(parse_qsl(request.body.decode()))
        if (request.command, request.headers["Content-Type"]) != ("POST", "application/x-www-form-urlencoded"):
            return 400, {"error": "invalid_request"}
        if (form.pop("client_id"), secret := form.pop("client_secret")) != (self.client_id, self.SECRET):
            return 401, {"error": "invalid_client", "error_description": f"AADSTS7000215: Invalid secret {secret}"}
        if form == {"grant_type": "client_credentials", "scope": "https://outlook.office365.com/.default"}:
            self.valid.append(uuid.uuid4().hex * 100)
        elif form == {"grant_type": "refresh_token", "refresh_token": self.refresh_token}:
            self.valid.append(f"ya29.{uuid.uuid4().hex}")
        else:
            return 400, {"error": "invalid_grant" if "refresh_token" in form else "invalid_scope"}
        issued = {"token_type": "Bearer", "expires_in": 3599, "access_token": self.valid[-1]}
        if self.rotates:
            issued["refresh_token"] = self.refresh_token = uuid.uuid4().hex
        return 200, issued
