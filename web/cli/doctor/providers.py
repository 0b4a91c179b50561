"""Checks that the identity providers respond and match their settings."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from urllib.parse import urlsplit

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.cli.doctor.findings import DoctorFinding, failing, good, warning
from saanphaen.web.cli.doctor.permissions import check_access, check_secret_mode
from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.certificates import describe_certificate_problem
from saanphaen.web.organization.accounts.authentication.provider_client import (
    CALLBACK_PATH,
    ProviderSilent,
    discovery_document,
)
from saanphaen.web.organization.accounts.credentials import auth_time, subject_hashes
from saanphaen.web.organization.accounts.models import Account


def check_providers(settings: Settings) -> Iterator[DoctorFinding]:
    """Check each provider's secret file and discovery document."""
    if not settings.sign_in_providers:
        yield good("providers", _l("No identity provider is set: people sign in with passwords."), configured=False)
    for file in {provider.file for provider in settings.sign_in_providers if provider.file is not None}:
        if finding := check_access("providers", file) or check_secret_mode("providers", file, mode=0o640):
            yield finding
    for provider in settings.sign_in_providers:
        yield _check_discovery(settings, provider)


def single_sign_on(session: Session, settings: Settings) -> Iterator[DoctorFinding]:
    """Report token claims that a provider may omit, and problems with linked accounts.

    A link ties a user to their ID at a provider. An ID that is a citizen number must be stored as a keyed hash.
    """
    for provider in settings.sign_in_providers:
        if not auth_time.is_required(session, provider):
            message = _l(
                "%(name)s may confirm an identity without proof of a new sign-in. Have it send `auth_time`, then set"
                " `require_auth_time = true`.",
                name=provider.name,
            )
            yield warning("provider_auth_time", message, provider=provider.key)
        is_microsoft = urlsplit(provider.issuer).hostname == "login.microsoftonline.com"
        if is_microsoft and isinstance(provider.second_factor, tuple):
            message = _l(
                "%(name)s reports its second factor only if the app registration has the optional claim `amr`."
                " Without it, the second factor is checked here.",
                name=provider.name,
            )
            yield good("provider_amr", message, provider=provider.key)
    if count := len(subject_hashes.unprotected_links(session)):
        message = _l("Some linked accounts hold a citizen number. Run `saanphaen db upgrade` with the secret key set.")
        yield warning("account_links", message, count=count)
    if count := subject_hashes.count_unusable_links(session, replace(settings, previous_key="")):
        message = _l(
            "Some linked accounts depend on an earlier key. Set it as SAANPHAEN_PREVIOUS_KEY and run"
            " `saanphaen db upgrade`. If it is lost, invite these users again."
        )
        yield failing("account_links", message, count=count)


def emergency_account(session: Session, settings: Settings) -> DoctorFinding:
    """Check that the emergency account can sign in when no provider responds."""
    account = session.scalars(select(Account).where(Account.login == settings.emergency_account)).one_or_none()
    placeholders = {"name": settings.emergency_account}
    if account is None or account.disabled_at is not None or not account.password_hash:
        message = _l(
            "The emergency account %(name)s has no password or does not exist: `saanphaen users` helps.", **placeholders
        )
        return failing("emergency_account", message)
    return good("emergency_account", _l("The emergency account %(name)s has a password.", **placeholders))


def _check_discovery(settings: Settings, provider: Provider) -> DoctorFinding:
    redirect_url = settings.site_url + CALLBACK_PATH + provider.key
    placeholders = {"name": provider.name, "issuer": provider.issuer}
    try:
        discovery = discovery_document(provider)
    except ProviderSilent as error:
        message = _l(
            "%(name)s is not responding: %(issuer)s/.well-known/openid-configuration cannot be read.", **placeholders
        )
        if error.certificate_problem:
            why = LazyString(describe_certificate_problem, error.certificate_problem)
            message = _l("%(name)s cannot be used at %(issuer)s. %(why)s", why=why, **placeholders)
        return failing("providers", message, provider=provider.key, kind=str(error))
    if discovery.get("issuer") != provider.issuer:
        message = _l(
            "%(name)s reports its issuer as %(said)s: use that value in the settings.",
            said=discovery.get("issuer"),
            **placeholders,
        )
        return failing("providers", message, provider=provider.key)
    message = _l("%(name)s is responding. Its redirect URL must be %(back)s.", back=redirect_url, **placeholders)
    return good("providers", message, provider=provider.key, back=redirect_url)
