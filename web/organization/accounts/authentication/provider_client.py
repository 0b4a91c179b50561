"""Leads people to a provider (OpenID Connect, code flow with PKCE), and reads who has come back; by Authlib."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from functools import cache
from typing import TYPE_CHECKING, Any, Final

from flask import request, session

from web.core.composition import composition
from web.core.config.providers import BY_PROVIDER, HERE, Provider
from web.organization.accounts.authentication.provider_status import trouble_with
from web.organization.accounts.credentials.subject_hashes import display_name
from web.organization.accounts.identities import Visitor
from web.organization.accounts.security_log import warn

if TYPE_CHECKING:
    from web.organization.accounts.authentication.openid_client import Client

PATH_BACK: Final = "/sign-in/back/"  # with the provider's key behind it; providers have to know it
_STATE: Final = "_state_"  # where Authlib keeps in the cookie what it compares
_PROFILE: Final = ("email", "email_verified", "preferred_username", "name")  # all else must be in the signed token
_LONGEST_SUBJECT: Final = 255
_AFRESH: Final = {"prompt": "login", "max_age": 0}


class ProviderSilent(Exception):
    """Expected an answer of the provider, but there was none that could be used."""


class VisitRefused(Exception):
    """Expected somebody whom the provider has proven, but it has not; the message is a code for the log."""


@cache
def _client(provider: Provider) -> Client:
    from web.organization.accounts.authentication.openid_client import client_of

    return client_of(provider)


def provider_named(key: str) -> Provider | None:
    """Return a provider of this installation, None if there is none of that name."""
    return next((each for each in composition().settings.sign_in_providers if each.key == key), None)


def described(provider: Provider) -> Mapping[str, Any]:
    """Return what a provider says of itself (its discovery document).

    Raises:
        ProviderSilent: It does not answer, or not with such a document.
    """
    from web.organization.accounts.authentication.openid_client import FAILS

    try:
        said = _client(provider).load_server_metadata()
    except (*FAILS, ValueError, TypeError, AttributeError) as error:
        raise ProviderSilent(type(error).__name__) from error
    if not said.get("authorization_endpoint") or not said.get("token_endpoint"):
        raise ProviderSilent("no endpoints")
    return said


def _described_now(provider: Provider) -> Mapping[str, Any]:
    """Return what a provider says of itself, after a look whether it answers: the browser is sent there next.

    Raises:
        ProviderSilent: It does not answer.
    """
    if trouble := trouble_with(provider):
        raise ProviderSilent(trouble)
    return described(provider)


def address_back(provider: Provider) -> str:
    """Return the address to which a provider leads people back; it has to know it."""
    return f"{composition().settings.site_url}{PATH_BACK}{provider.key}"


def lead_to(provider: Provider, errand: Mapping[str, Any], *, afresh: bool = False) -> str:
    """Return the address at which the provider asks who somebody is; the errand waits in the cookie until then.

    Args:
        provider: Which one.
        errand: What for, as `errand_of` returns it.
        afresh: Whether the provider has to ask even who has signed in there already.

    Raises:
        ProviderSilent: It does not answer.
    """
    _described_now(provider)
    client, back = _client(provider), address_back(provider)
    made = client.create_authorization_url(back, **(_AFRESH if afresh else {}))
    address: str = made.pop("url")
    for name in [name for name in session if name.startswith(_STATE)]:
        del session[name]  # one at a time: a cookie has little room
    client.save_authorize_data(redirect_uri=back, errand=dict(errand), **made)
    return address


def errand_of(provider: Provider) -> Mapping[str, Any] | None:
    """Return what somebody who comes back was led to the provider for; None where this browser knows nothing of it."""
    kept = _client(provider).framework.get_state_data(session, request.args.get("state", ""))
    return kept["errand"] if kept else None


def read_visitor(provider: Provider) -> Visitor:
    """Return who has come back.

    Raises:
        ProviderSilent: The provider does not answer.
        VisitRefused: It has proven nobody.
    """
    from web.organization.accounts.authentication.openid_client import FAILS, MISFITS, REFUSES

    client = _client(provider)
    try:
        token = client.authorize_access_token(claims_options={"iss": {"essential": True, "value": provider.issuer}})
        claims = token.get("userinfo")
        if not claims:
            raise VisitRefused("no_id_token")
        _check_audience(provider, claims)
        if provider.match_email and "email" not in claims and described(provider).get("userinfo_endpoint"):
            more = client.userinfo(token=token)
            if more.get("sub") == claims["sub"]:
                claims = {**{name: more[name] for name in _PROFILE if name in more}, **claims}
        return _visitor(provider, claims)
    except FAILS as error:
        raise ProviderSilent(type(error).__name__) from error
    except REFUSES as error:
        raise VisitRefused(str(error.error)[:60]) from error
    except MISFITS as error:
        raise VisitRefused(type(error).__name__) from error


def way_out(provider: Provider, back: str) -> str | None:
    """Return the address at which one signs out of the provider, too; None where it has none.

    Raises:
        ProviderSilent: It does not answer.
    """
    if not _described_now(provider).get("end_session_endpoint"):
        return None
    made = _client(provider).create_logout_url(back, client_id=provider.client_id)
    return str(made["url"])


def _check_audience(provider: Provider, claims: Mapping[str, Any]) -> None:
    """Require our client in `aud` (OpenID Connect Core 3.1.3.7). Authlib would accept a matching `azp` instead."""
    audience = claims["aud"]
    if provider.client_id not in (audience if isinstance(audience, list) else [audience]):
        raise VisitRefused("wrong_audience")


def _visitor(provider: Provider, claims: Mapping[str, Any]) -> Visitor:
    subject = str(claims["sub"] or "")
    if not 0 < len(subject) <= _LONGEST_SUBJECT or not subject.isprintable():
        raise VisitRefused("invalid_subject")
    names = (str(claims.get(name) or "") for name in ("email", "preferred_username", "name"))
    email = str(claims.get("email") or "")
    is_verified = claims.get("email_verified") in (True, "true")
    proven, made = claims.get("auth_time"), claims["iat"]
    return Visitor(
        issuer=provider.issuer,
        subject=subject,
        shown=display_name(provider.issuer, subject, *names),
        email=email if is_verified else "",
        has_second_step=_is_trusted(provider, claims),
        proven_ago=dt.timedelta(seconds=int(made) - int(proven)) if proven is not None else None,
    )


def _is_trusted(provider: Provider, claims: Mapping[str, Any]) -> bool:
    """Tell whether the provider has asked for a second step, as far as the installation trusts it with that."""
    if isinstance(provider.second_factor, str):
        return {BY_PROVIDER: True, HERE: False}[provider.second_factor]
    said = [*(claims.get("amr") or ()), claims.get("acr")]
    if not any(said):  # Entra ID v2.0 sends `amr` only as an optional claim
        warn("provider_methods_missing", provider=provider.key)
    return any(method in said for method in provider.second_factor)
