"""What the doctor asks the providers of accounts: do they answer, and are they whom the settings name."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from urllib.parse import urlsplit

from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.cli.doctor.findings import Finding, failing, good, warning
from web.cli.doctor.permissions import denied, shown_to_others
from web.core.config.providers import Provider
from web.core.config.settings import Settings
from web.organization.accounts.authentication.provider_client import PATH_BACK, ProviderSilent, described
from web.organization.accounts.credentials import auth_time, subject_hashes
from web.organization.accounts.models import Account


def look(settings: Settings) -> Iterator[Finding]:
    """Read what each provider says of itself (its discovery document)."""
    if not settings.sign_in_providers:
        yield good("providers", _l("No identity provider is set: people sign in with passwords."), configured=False)
    for file in {provider.file for provider in settings.sign_in_providers if provider.file is not None}:
        if found := denied("providers", file) or shown_to_others("providers", file, mode=0o640):
            yield found
    for provider in settings.sign_in_providers:
        yield _look(settings, provider)


def single_sign_on(session: Session, settings: Settings) -> Iterator[Finding]:
    """Report claims that a provider may omit, and links that are not hashed or cannot be used."""
    for provider in settings.sign_in_providers:
        if not auth_time.is_required(session, provider):
            words = _l(
                "%(name)s may confirm an identity without proof of a new sign-in. Have it send `auth_time`, then set"
                " `require_auth_time = true`.",
                name=provider.name,
            )
            yield warning("provider_auth_time", words, provider=provider.key)
        if urlsplit(provider.issuer).hostname == "login.microsoftonline.com" and isinstance(
            provider.second_factor, tuple
        ):
            words = _l(
                "%(name)s reports its second factor only if the app registration has the optional claim `amr`."
                " Without it, the second factor is checked here.",
                name=provider.name,
            )
            yield good("provider_amr", words, provider=provider.key)
    if count := len(subject_hashes.unprotected_links(session)):
        words = _l("Some linked accounts hold a citizen number. Run `saanphaen db upgrade` with the secret key set.")
        yield warning("account_links", words, count=count)
    if count := subject_hashes.count_unusable_links(session, replace(settings, previous_key="")):
        words = _l(
            "Some linked accounts depend on an earlier key. Set it as SAANPHAEN_PREVIOUS_KEY and run"
            " `saanphaen db upgrade`. If it is lost, invite these users again."
        )
        yield failing("account_links", words, count=count)


def emergency_account(session: Session, settings: Settings) -> Finding:
    """Look whether somebody could still sign in while no provider answers."""
    account = session.scalars(select(Account).where(Account.login == settings.emergency_account)).one_or_none()
    told = {"name": settings.emergency_account}
    if account is None or account.disabled_at is not None or not account.password_hash:
        words = _l("The emergency account %(name)s has no password or does not exist: `saanphaen users` helps.", **told)
        return failing("emergency_account", words)
    return good("emergency_account", _l("The emergency account %(name)s has a password.", **told))


def _look(settings: Settings, provider: Provider) -> Finding:
    back = settings.site_url + PATH_BACK + provider.key
    told = {"name": provider.name, "issuer": provider.issuer}
    try:
        said = described(provider)
    except ProviderSilent as error:
        words = _l("%(name)s is not responding: %(issuer)s/.well-known/openid-configuration cannot be read.", **told)
        return failing("providers", words, provider=provider.key, kind=str(error))
    if said.get("issuer") != provider.issuer:
        words = _l(
            "%(name)s reports its issuer as %(said)s: use that value in the settings.", said=said.get("issuer"), **told
        )
        return failing("providers", words, provider=provider.key)
    words = _l("%(name)s is responding. Its redirect URL must be %(back)s.", back=back, **told)
    return good("providers", words, provider=provider.key, back=back)
