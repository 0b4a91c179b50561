"""What the doctor asks the providers of accounts: do they answer, and are they whom the settings name."""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.accounts.models import Account
from web.accounts.provider_client import PATH_BACK, ProviderSilent, described
from web.cli.doctor.findings import Finding, failing, good
from web.cli.doctor.permissions import denied, shown_to_others
from web.core.config.providers import Provider
from web.core.config.settings import Settings


def look(settings: Settings) -> Iterator[Finding]:
    """Read what each provider says of itself (its discovery document)."""
    if not settings.sign_in_providers:
        yield good("providers", _l("No identity provider is set: people sign in with passwords."), configured=False)
    for file in {provider.file for provider in settings.sign_in_providers if provider.file is not None}:
        if found := denied("providers", file) or shown_to_others("providers", file, mode=0o640):
            yield found
    for provider in settings.sign_in_providers:
        yield _look(settings, provider)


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
