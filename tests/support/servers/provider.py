"""A provider of accounts on loopback, as OpenID Connect Core 1.0 and RFC 7636 say: code flow, PKCE, signed tokens."""

from __future__ import annotations

import base64
import hashlib
import json
import secrets
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, unquote_plus, urlencode, urlsplit

from joserfc import jwt
from joserfc.jwk import ECKey
from typing_extensions import override

from engine import SystemClock
from web.core.config.providers import Provider

CLIENT, SECRET = "saanphaen", "a secret+of/the%20client:1"


class OpenIdProvider:
    """Signs whoever comes in as `person`, whose claims a test sets; `asked` is what it was asked last."""

    def __init__(self) -> None:
        self.person: dict[str, Any] = {"sub": "7f3a", "email": "somchai@lampang.go.th", "email_verified": True}
        self.changes: dict[str, Any] = {}  # of the token, against what is right
        self.asked: dict[str, str] = {}
        self.is_down = False
        self.refuses = ""
        self.key = ECKey.generate_key("P-256", {"kid": "1", "use": "sig", "alg": "ES256"})
        self.signs_with = self.key
        self._codes: dict[str, dict[str, str]] = {}
        provider = self

        class Answers(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                parts = urlsplit(self.path)
                asked = {name: values[0] for name, values in parse_qs(parts.query).items()}
                provider._answer(self, parts.path, asked)

            def do_POST(self) -> None:
                sent = self.rfile.read(int(self.headers.get("Content-Length", "0"))).decode()
                provider._answer(self, self.path, {name: values[0] for name, values in parse_qs(sent).items()})

            @override
            def log_message(self, format: str, *args: Any) -> None:
                """Say nothing."""

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Answers)
        self.issuer = f"http://127.0.0.1:{self.server.server_port}/realms/office"

    def as_setting(self, **changes: Any) -> Provider:
        """Return how an installation names it."""
        given = {"key": "office", "name": "บัญชีจังหวัดลำปาง", "client_id": CLIENT, "client_secret": SECRET}
        return Provider(**{**given, "issuer": self.issuer, **changes})

    def _answer(self, line: BaseHTTPRequestHandler, path: str, asked: dict[str, str]) -> None:
        room = path.removeprefix("/realms/office")
        if self.is_down:
            _say(line, {}, 503)
        elif room == "/.well-known/openid-configuration":
            _say(line, self._described())
        elif room == "/jwks":
            _say(line, {"keys": [self.key.as_dict(private=False)]})
        elif room == "/authorize":
            self._authorize(line, asked)
        elif room == "/token":
            self._token(line, asked)
        elif room == "/userinfo":
            _say(line, self.person)
        else:
            _say(line, {"signed out": asked})

    def _described(self) -> dict[str, Any]:
        rooms = {"authorization": "authorize", "token": "token", "userinfo": "userinfo", "end_session": "logout"}
        return {
            "issuer": self.issuer,
            **{f"{name}_endpoint": f"{self.issuer}/{room}" for name, room in rooms.items()},
            "jwks_uri": f"{self.issuer}/jwks",
            "id_token_signing_alg_values_supported": ["ES256", "none"],
        }

    def _authorize(self, line: BaseHTTPRequestHandler, asked: dict[str, str]) -> None:
        self.asked = asked
        assert asked["response_type"] == "code"
        assert asked["client_id"] == CLIENT
        assert asked["code_challenge_method"] == "S256"
        code = secrets.token_urlsafe()
        self._codes[code] = asked
        said = {"error": self.refuses} if self.refuses else {"code": code}
        line.send_response(302)
        line.send_header("Location", f"{asked['redirect_uri']}?{urlencode({**said, 'state': asked['state']})}")
        line.end_headers()

    def _token(self, line: BaseHTTPRequestHandler, sent: dict[str, str]) -> None:
        # RFC 6749, section 2.3.1: the client form-encodes its ID and its secret before it joins them.
        credentials = base64.b64decode(line.headers["Authorization"].removeprefix("Basic ")).decode().split(":", 1)
        asked = self._codes.pop(sent.get("code", ""), None)  # a code counts once
        proof = hashlib.sha256(sent.get("code_verifier", "").encode()).digest()
        is_right = (
            asked is not None
            and [unquote_plus(part) for part in credentials] == [CLIENT, SECRET]
            and sent["redirect_uri"] == asked["redirect_uri"]
            and base64.urlsafe_b64encode(proof).decode().rstrip("=") == asked["code_challenge"]
        )
        if asked is None or not is_right:
            _say(line, {"error": "invalid_grant"}, 400)
            return
        now = int(SystemClock().now().timestamp())
        times = {"iat": now, "exp": now + 300, "auth_time": now}
        claims = {"iss": self.issuer, "aud": CLIENT, "nonce": asked["nonce"], **times, **self.person, **self.changes}
        claims = {name: value for name, value in claims.items() if value is not None}
        token = jwt.encode({"alg": "ES256", "kid": "1"}, claims, self.signs_with)
        _say(line, {"access_token": "opaque", "token_type": "Bearer", "id_token": token})


@contextmanager
def open_provider() -> Iterator[OpenIdProvider]:
    """Let a provider answer on a free port of this machine."""
    provider = OpenIdProvider()
    thread = threading.Thread(target=provider.server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True)
    thread.start()
    try:
        yield provider
    finally:
        provider.server.shutdown()
        thread.join(timeout=10)
        provider.server.server_close()


def _say(line: BaseHTTPRequestHandler, said: Any, status: int = 200) -> None:
    body = json.dumps(said).encode()
    line.send_response(status)
    line.send_header("Content-Type", "application/json")
    line.send_header("Content-Length", str(len(body)))
    line.end_headers()
    line.wfile.write(body)
