"""Identifies the service account of a request, and checks the scope of its route."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import Any, Final, TypeVar

import structlog
from flask import Flask, current_app, g, request
from itsdangerous import BadData, URLSafeSerializer

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.web.api.common.limits import count_request
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.http.signing import SIGN_WITH_SHA_256
from saanphaen.workflows.administration.service_accounts.authentication import (
    TOKEN_PREFIX,
    Caller,
    find_caller,
    hash_service_token,
)

MAX_FAILURES: Final = 600  # per address and minute; a valid token from that address still works
_SCOPES: Final = "saanphaen_scopes"
_PUBLIC: Final = "saanphaen_public"
View = TypeVar("View", bound=Callable[..., Any])
Result = TypeVar("Result")


def requires(*scopes: str) -> Callable[[View], View]:
    """Open a view to accounts with one of these scopes, or to every account if none is given."""

    def mark(view: View) -> View:
        setattr(view, _SCOPES, scopes)
        return view

    return mark


def public(view: View) -> View:
    """Open a view to requests without a token."""
    setattr(view, _PUBLIC, True)
    return view


def install_authentication(app: Flask) -> None:
    """Check every request. A view that has neither `requires` nor `public` is refused."""
    app.before_request(_check_access)


def caller() -> Caller:
    """Return the service account of this request."""
    account: Caller = g.caller
    return account


def transact_as_caller(action: Callable[[UnitOfWork], Result], *, idempotency_key: str | None = None) -> Result:
    """Run one transaction as the service account."""
    return transact(action, actor=caller().actor, idempotency_key=idempotency_key)


def authenticate(token_hash: str) -> Caller:
    """Make the account with this token the caller, and count the request towards its rate limit."""
    g.token_hash = token_hash
    account = reauthenticate()
    structlog.contextvars.bind_contextvars(service_account=account.id)
    count_request(account.actor.id, composition().settings.api_rate_limit)
    return account


def reauthenticate() -> Caller:
    """Look the account up again, since it may be revoked while a request waits."""
    with reading() as read:
        g.caller = find_caller(read.session, g.token_hash, read.now)
    if g.caller is None:
        count_request(f"address:{request.remote_addr}", MAX_FAILURES)
        detail = "The token is missing, wrong, expired or revoked. Send it as a Bearer token or as the Basic password."
        raise ApiProblem(401, "invalid_token", detail, headers={"WWW-Authenticate": 'Bearer realm="Saanphaen"'})
    return caller()


def access_token(expires_at: dt.datetime) -> str:
    """Return a signed, temporary substitute for the caller's token."""
    return _signer().dumps([g.token_hash, int(expires_at.timestamp())])


def _check_access() -> None:
    view = current_app.view_functions.get(request.endpoint or "")
    if view is None or getattr(view, _PUBLIC, False):
        return  # Without a view, Flask goes on to raise 404 or 405.
    account = authenticate(_presented_hash())
    scopes = getattr(view, _SCOPES, None)
    if scopes is None:
        raise NotAuthorized("This route is not open to service accounts.")
    if scopes:
        account.require(*scopes)


def _presented_hash() -> str:
    """Return the hash of the account token behind the request's credentials, or "" if they are unusable."""
    credentials = request.authorization if request.headers.get("Authorization", "").isascii() else None
    if credentials is None or credentials.type not in {"basic", "bearer"}:
        return ""
    token = (credentials.password if credentials.type == "basic" else credentials.token) or ""
    if token.startswith(TOKEN_PREFIX):
        return hash_service_token(token)
    try:
        token_hash, expires = _signer().loads(token)
    except BadData:
        return ""
    return str(token_hash) if composition().engine.clock.now().timestamp() < expires else ""


def _signer() -> URLSafeSerializer:
    return URLSafeSerializer(
        composition().settings.secret_key, salt="api-access-token", signer_kwargs=SIGN_WITH_SHA_256
    )
