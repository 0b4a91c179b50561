"""The part of an upgrade that needs the settings, which migrations cannot read."""

from __future__ import annotations

from contextlib import closing

from saanphaen.engine import ProcessEngine
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials import auth_time, subject_hashes


def upgrade_sign_in(settings: Settings, *, from_revision: str | None = None) -> None:
    """Bring the data for single sign-on up to date. Running it again does no harm.

    This records which identity providers may omit the `auth_time` claim, and hashes the citizen numbers in linked
    accounts.

    Raises:
        DatabaseUnavailable: The database is not at the newest revision.
    """
    is_older = from_revision is not None and from_revision < auth_time.REQUIRED_SINCE
    with closing(ProcessEngine.open(settings.database_url)) as engine, engine.unit_of_work() as uow:
        auth_time.record_exceptions(uow.session, settings.sign_in_providers, all_are_older=is_older)
        subject_hashes.protect_links(uow.session, settings)
