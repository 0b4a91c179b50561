"""A mock OpenID Connect provider on loopback, with code flow, PKCE (RFC 7636) and signed tokens."""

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

from saanphaen.engine import SystemClock
from saanphaen.web.core.config.providers import Provider

CLIENT = "saanphaen"
SECRET = "a secret+of/the%20client:1"


class OpenIdProvider:
    """Signs every visitor in with the claims in `person`. `asked` holds the last authorization request."""

    def __init__(self) -> None:
        self.person: dict[str, Any] = {"sub": "7f3a", "email": "somchai@lampang.go.th", "email_verified": True}
        self.changes: dict[str, Any] = {}  # of the token, against what is right
        self.asked: dict[str, str] = {}
        self.is_down = False
        self.refuses = ""
        self.silent_endpoint = ""  # It never answers, and waits until the client hangs up.
        self.key = ECKey.generate_key("P-256", {"kid": "1", "use": "sig", "alg": "ES256"})
        self.signs_with = self.key
        self._codes: dict[str, dict[str, str]] = {}
        provider = self

        class Answers(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                parts = urlsplit(self.path)
                query = {name: values[0] for name, values in parse_qs(parts.query).items()}
                provider._answer(self, parts.path, query)

            def do_POST(self) -> None:
                sent = self.rfile.read(int(self.headers.get("Content-Length", "0"))).decode()
                provider._answer(self, self.path, {name: values[0] for name, values in parse_qs(sent).items()})

            @override
            def log_message(self, format: str, *args: Any) -> None:
                """Suppress the request log."""

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Answers)
        self.issuer = f"http://127.0.0.1:{self.server.server_port}/realms/office"

    def as_setting(self, **changes: Any) -> Provider:
        """Return the settings with which an installation uses this provider."""
        defaults = {"key": "office", "name": "บัญชีจังหวัดลำปาง", "client_id": CLIENT, "client_secret": SECRET}
        return Provider(**{**defaults, "issuer": self.issuer, **changes})

    def _answer(self, handler: BaseHTTPRequestHandler, path: str, query: dict[str, str]) -> None:
        endpoint = path.removeprefix("/realms/office")
        if endpoint == self.silent_endpoint:
            handler.rfile.read()
        elif self.is_down:
            _send_json(handler, {}, 503)
        elif endpoint == "/.well-known/openid-configuration":
            _send_json(handler, self._discovery_document())
        elif endpoint == "/jwks":
            _send_json(handler, {"keys": [self.key.as_dict(private=False)]})
        elif endpoint == "/authorize":
            self._authorize(handler, query)
        elif endpoint == "/token":
            self._token(handler, query)
        elif endpoint == "/userinfo":
            _send_json(handler, self.person)
        else:
            _send_json(handler, {"signed out": query})

    def _discovery_document(self) -> dict[str, Any]:
        endpoints = {"authorization": "authorize", "token": "token", "userinfo": "userinfo", "end_session": "logout"}
        return {
            "issuer": self.issuer,
            **{f"{name}_endpoint": f"{self.issuer}/{endpoint}" for name, endpoint in endpoints.items()},
            "jwks_uri": f"{self.issuer}/jwks",
            "id_token_signing_alg_values_supported": ["ES256", "none"],
        }

    def _authorize(self, handler: BaseHTTPRequestHandler, query: dict[str, str]) -> None:
        self.asked = query
        assert query["response_type"] == "code"
        assert query["client_id"] == CLIENT
        assert query["code_challenge_method"] == "S256"
        code = secrets.token_urlsafe()
        self._codes[code] = query
        result = {"error": self.refuses} if self.refuses else {"code": code}
        handler.send_response(302)
        handler.send_header("Location", f"{query['redirect_uri']}?{urlencode({**result, 'state': query['state']})}")
        handler.end_headers()

    def _token(self, handler: BaseHTTPRequestHandler, sent: dict[str, str]) -> None:
        # RFC 6749, section 2.3.1: the client form-encodes its ID and its secret before it joins them.
        credentials = base64.b64decode(handler.headers["Authorization"].removeprefix("Basic ")).decode().split(":", 1)
        query = self._codes.pop(sent.get("code", ""), None)  # a code counts once
        proof = hashlib.sha256(sent.get("code_verifier", "").encode()).digest()
        is_right = (
            query is not None
            and [unquote_plus(part) for part in credentials] == [CLIENT, SECRET]
            and sent["redirect_uri"] == query["redirect_uri"]
            and base64.urlsafe_b64encode(proof).decode().rstrip("=") == query["code_challenge"]
        )
        if query is None or not is_right:
            _send_json(handler, {"error": "invalid_grant"}, 400)
            return
        now = int(SystemClock().now().timestamp())
        times = {"iat": now, "exp": now + 300, "auth_time": now}
        claims = {"iss": self.issuer, "aud": CLIENT, "nonce": query["nonce"], **times, **self.person, **self.changes}
        claims = {name: value for name, value in claims.items() if value is not None}
        token = jwt.encode({"alg": "ES256", "kid": "1"}, claims, self.signs_with)
        _send_json(handler, {"access_token": "opaque", "token_type": "Bearer", "id_token": token})


@contextmanager
def open_provider() -> Iterator[OpenIdProvider]:
    """Run a provider on a free loopback port."""
    provider = OpenIdProvider()
    thread = threading.Thread(target=provider.server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True)
    thread.start()
    try:
        yield provider
    finally:
        provider.server.shutdown()
        thread.join(timeout=10)
        provider.server.server_close()


def _send_json(handler: BaseHTTPRequestHandler, payload: Any, status: int = 200) -> None:
    body = json.dumps(payload).encode()
    handler.send_response(status)
    handler.send_header("Content-Type", "application/json")
    handler.send_header("Content-Length", str(len(body)))
    handler.end_headers()
    handler.wfile.write(body)
