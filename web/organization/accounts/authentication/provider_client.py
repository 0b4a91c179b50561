"""Redirects users to an OpenID Connect provider (code flow with PKCE), and identifies them when they return."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from functools import cache
from typing import TYPE_CHECKING, Any, Final

from flask import session

from saanphaen.web.core.composition import composition
from saanphaen.web.core.config.providers import SECOND_FACTOR_BY_PROVIDER, SECOND_FACTOR_LOCAL, Provider
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED
from saanphaen.web.organization.accounts.authentication.provider_status import failure_code, provider_failure
from saanphaen.web.organization.accounts.credentials.subject_hashes import display_name
from saanphaen.web.organization.accounts.identities import Visitor
from saanphaen.web.organization.accounts.security_log import log_security_warning

if TYPE_CHECKING:
    from saanphaen.web.organization.accounts.authentication.openid_client import Client

CALLBACK_PATH: Final = "/sign-in/back/"  # followed by the provider's key; must be registered with the provider
_STATE: Final = "_state_"  # the prefix of Authlib's state entries in the session cookie
# Other claims must be in the signed token.
_PROFILE: Final = ("email", "email_verified", "preferred_username", "name")
_MAX_SUBJECT_LENGTH: Final = 255
_FORCE_LOGIN: Final = {"prompt": "login", "max_age": 0}


class CallbackQuery(Query):
    """The attempt to which a provider responds."""

    state = Code()


class ProviderSilent(Exception):
    """Expected a usable response from the provider, but there was none; the message is a code for the log."""

    @property
    def certificate_problem(self) -> str:
        """OpenSSL's reason if the provider's certificate was rejected, and otherwise an empty text."""
        code, _space, reason = str(self).partition(" ")
        return reason if code == CERTIFICATE_REJECTED else ""


class VisitRefused(Exception):
    """Expected the provider to authenticate the user, but it did not; the message is a code for the log."""


@cache
def _client(provider: Provider) -> Client:
    from saanphaen.web.organization.accounts.authentication.openid_client import client_of

    return client_of(provider)


def provider_named(key: str) -> Provider | None:
    """Return the configured provider with this key, or None."""
    return next((provider for provider in composition().settings.sign_in_providers if provider.key == key), None)


def discovery_document(provider: Provider) -> Mapping[str, Any]:
    """Return a provider's discovery document.

    Raises:
        ProviderSilent: The provider does not respond with a valid document.
    """
    from saanphaen.web.organization.accounts.authentication.openid_client import CONNECTION_ERRORS

    try:
        metadata = _client(provider).load_server_metadata()
    except (*CONNECTION_ERRORS, ValueError, TypeError, AttributeError) as error:
        raise ProviderSilent(failure_code(error)) from error
    if not metadata.get("authorization_endpoint") or not metadata.get("token_endpoint"):
        raise ProviderSilent("no endpoints")
    return metadata


def _discovery_document_if_reachable(provider: Provider) -> Mapping[str, Any]:
    """Check that a provider responds now, because the browser goes there next, and return its discovery document.

    Raises:
        ProviderSilent: The provider does not respond.
    """
    if trouble := provider_failure(provider):
        raise ProviderSilent(trouble)
    return discovery_document(provider)


def callback_url_of(provider: Provider) -> str:
    """Return the URL to which a provider redirects users. It must be registered with the provider."""
    return f"{composition().settings.site_url}{CALLBACK_PATH}{provider.key}"


def begin_authorization(provider: Provider, intent: Mapping[str, Any], *, force_login: bool = False) -> str:
    """Return the provider's sign-in URL, and save the purpose of the visit in the session cookie.

    Args:
        provider: The identity provider.
        intent: The purpose of the visit, which `saved_intent` returns afterwards.
        force_login: Whether the provider must authenticate even a user who is already signed in there.

    Raises:
        ProviderSilent: The provider does not respond.
    """
    _discovery_document_if_reachable(provider)
    client = _client(provider)
    redirect_uri = callback_url_of(provider)
    authorization = client.create_authorization_url(redirect_uri, **(_FORCE_LOGIN if force_login else {}))
    url: str = authorization.pop("url")
    for name in [name for name in session if name.startswith(_STATE)]:
        del session[name]  # Keep only one attempt, because a cookie's size is limited.
    # Authlib keeps the extra argument `errand` with its state, from which `saved_intent` reads it.
    client.save_authorize_data(redirect_uri=redirect_uri, errand=dict(intent), **authorization)
    return url


def saved_intent(provider: Provider) -> Mapping[str, Any] | None:
    """Return why the returning user was sent to the provider, or None if this browser has no such attempt."""
    state = _client(provider).framework.get_state_data(session, CallbackQuery().state)
    return state["errand"] if state else None


def read_visitor(provider: Provider) -> Visitor:
    """Return the identity of the user who has returned from the provider.

    Raises:
        ProviderSilent: The provider does not answer.
        VisitRefused: The provider has not authenticated the user.
    """
    from saanphaen.web.organization.accounts.authentication.openid_client import (
        CONNECTION_ERRORS,
        INVALID_RESPONSE_ERRORS,
        REFUSAL_ERROR,
    )

    client = _client(provider)
    try:
        token = client.authorize_access_token(claims_options={"iss": {"essential": True, "value": provider.issuer}})
        claims = token.get("userinfo")
        if not claims:
            raise VisitRefused("no_id_token")
        _check_audience(provider, claims)
        if provider.match_email and "email" not in claims and discovery_document(provider).get("userinfo_endpoint"):
            userinfo = client.userinfo(token=token)
            if userinfo.get("sub") == claims["sub"]:
                claims = {**{name: userinfo[name] for name in _PROFILE if name in userinfo}, **claims}
        return _visitor(provider, claims)
    except CONNECTION_ERRORS as error:
        raise ProviderSilent(failure_code(error)) from error
    except REFUSAL_ERROR as error:
        raise VisitRefused(str(error.error)[:60]) from error
    except INVALID_RESPONSE_ERRORS as error:
        raise VisitRefused(type(error).__name__) from error


def provider_logout_url(provider: Provider, return_url: str) -> str | None:
    """Return the URL that signs the user out of the provider, or None if the provider has none.

    Raises:
        ProviderSilent: The provider does not respond.
    """
    if not _discovery_document_if_reachable(provider).get("end_session_endpoint"):
        return None
    logout = _client(provider).create_logout_url(return_url, client_id=provider.client_id)
    return str(logout["url"])


def _check_audience(provider: Provider, claims: Mapping[str, Any]) -> None:
    """Require our client in `aud` (OpenID Connect Core 3.1.3.7). Authlib would accept a matching `azp` instead."""
    audience = claims["aud"]
    if provider.client_id not in (audience if isinstance(audience, list) else [audience]):
        raise VisitRefused("wrong_audience")


def _visitor(provider: Provider, claims: Mapping[str, Any]) -> Visitor:
    subject = str(claims["sub"] or "")
    if not 0 < len(subject) <= _MAX_SUBJECT_LENGTH or not subject.isprintable():
        raise VisitRefused("invalid_subject")
    names = (str(claims.get(name) or "") for name in ("email", "preferred_username", "name"))
    email = str(claims.get("email") or "")
    is_verified = claims.get("email_verified") in (True, "true")
    authenticated_at = claims.get("auth_time")
    issued_at = claims["iat"]
    return Visitor(
        issuer=provider.issuer,
        subject=subject,
        display_name=display_name(provider.issuer, subject, *names),
        email=email if is_verified else "",
        has_second_factor=_has_trusted_second_factor(provider, claims),
        authenticated_ago=dt.timedelta(seconds=int(issued_at) - int(authenticated_at))
        if authenticated_at is not None
        else None,
    )


def _has_trusted_second_factor(provider: Provider, claims: Mapping[str, Any]) -> bool:
    """Return whether the provider checked a second factor in a way that the installation trusts."""
    if isinstance(provider.second_factor, str):
        return {SECOND_FACTOR_BY_PROVIDER: True, SECOND_FACTOR_LOCAL: False}[provider.second_factor]
    reported_methods = [*(claims.get("amr") or ()), claims.get("acr")]
    if not any(reported_methods):  # Entra ID v2.0 sends `amr` only as an optional claim
        log_security_warning("provider_methods_missing", provider=provider.key)
    return any(method in reported_methods for method in provider.second_factor)
