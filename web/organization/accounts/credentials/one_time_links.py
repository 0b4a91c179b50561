"""One-time links, which let their holder set an account's password once before they expire.

Only a hash of each link's token is stored.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final
from urllib.parse import urlsplit

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen.web.organization.accounts.credentials.readable_codes import clean_code, grouped, new_code
from saanphaen.web.organization.accounts.models import Account, OneTimeLink, are_open

A_WEEK: Final = dt.timedelta(days=7)


class Purpose(StrEnum):
    """The purpose of a link."""

    INVITATION = "invitation"
    NEW_PASSWORD = "new_password"  # noqa: S105 (a purpose)


class LinkStatus(StrEnum):
    """Whether a link is still valid, and if not, why."""

    OPEN = "open"
    USED = "used"
    REPLACED = "replaced"  # by a newer link, or ended by a change of the account's security
    SUSPENDED = "suspended"  # until the operator has checked a restored database
    # expired
    OVER = "over"
    UNKNOWN = "unknown"  # also used if the account is closed


def new_link(
    session: Session,
    *,
    account_id: int,
    purpose: Purpose,
    now: dt.datetime,
    ends_at: dt.datetime | None = None,
    made_by: int | None = None,
) -> str:
    """Create a link and return its token, which is not stored. Earlier links with the same purpose are revoked.

    Args:
        session: The database session.
        account_id: The account whose password the link sets.
        purpose: What the link is for.
        now: The current time.
        ends_at: When the link expires. The default is in a week.
        made_by: The account of the link's creator. None for the command line and for self-service requests.
    """
    ends = {account_id: ends_at or now + A_WEEK}
    tokens = new_links(session, [account_id], purpose=purpose, now=now, ends=ends, made_by=made_by)
    return tokens[account_id]


def new_links(
    session: Session,
    accounts: Collection[int],
    *,
    purpose: Purpose,
    now: dt.datetime,
    ends: Mapping[int, dt.datetime],
    made_by: int | None = None,
) -> dict[int, str]:
    """Create a link for each of these accounts, like `new_link`, and return the tokens by account."""
    tokens = {account: grouped(new_code(), "-") for account in accounts}
    end_links(session, accounts, purpose, now=now)
    session.add_all(
        OneTimeLink(
            token_hash=_hash(token),
            account_id=account,
            purpose=purpose,
            created_at=now,
            ends_at=ends[account],
            made_by=made_by,
        )
        for account, token in tokens.items()
    )
    session.flush()
    return tokens


def one_time_link_url(token: str, site_url: str) -> str:
    """Return the URL to give to the user.

    The token is in the fragment. Browsers do not send that part, so it appears in no log or `Referer` header.
    """
    return f"{site_url.rstrip('/')}/begin#{token}"


def code_entry_url(site_url: str) -> str:
    """Return the shortest URL of the page for typing a code.

    A URL with a port keeps its scheme, because browsers would otherwise use http://.
    """
    url = one_time_link_url("", site_url).rstrip("#")
    return url if urlsplit(url).port else url.removeprefix("https://")


def find_link(session: Session, token: str, *, now: dt.datetime) -> tuple[OneTimeLink | None, LinkStatus]:
    """Return the link for a token and its status, without using it up."""
    query = select(OneTimeLink).join(Account, Account.id == OneTimeLink.account_id)
    link = session.scalars(query.where(OneTimeLink.token_hash == _hash(token), are_open(now))).one_or_none()
    return link, _status_of(link, now)


def use_link(session: Session, link_id: int, *, now: dt.datetime) -> bool:
    """Use up a link, and return whether it was still valid. Only one of two concurrent uses succeeds."""
    statement = (
        update(OneTimeLink)
        .where(
            OneTimeLink.id == link_id,
            OneTimeLink.used_at.is_(None),
            OneTimeLink.replaced_at.is_(None),
            OneTimeLink.suspended_at.is_(None),
            OneTimeLink.ends_at > now,
            OneTimeLink.account_id.in_(select(Account.id).where(are_open(now))),
        )
        .values(used_at=now)
        .returning(OneTimeLink.id)
    )
    return session.execute(statement).first() is not None


def end_links(session: Session, accounts: Collection[int], purpose: Purpose | None = None, *, now: dt.datetime) -> None:
    """Revoke the open links of these accounts, optionally only the links with one purpose."""
    statement = update(OneTimeLink).where(
        OneTimeLink.account_id.in_(accounts),
        OneTimeLink.used_at.is_(None),
        OneTimeLink.replaced_at.is_(None),
    )
    if purpose is not None:
        statement = statement.where(OneTimeLink.purpose == purpose)
    session.execute(statement.values(replaced_at=now))


def end_of(link: OneTimeLink) -> dt.datetime:
    """Return when a link expires, or when it stopped working before that."""
    return min(filter(None, (link.ends_at, link.used_at, link.replaced_at, link.suspended_at)))


def _status_of(link: OneTimeLink | None, now: dt.datetime) -> LinkStatus:
    if link is None:
        return LinkStatus.UNKNOWN
    if link.used_at is not None:
        return LinkStatus.USED
    if link.replaced_at is not None:
        return LinkStatus.REPLACED
    if link.ends_at <= now:
        return LinkStatus.OVER
    return LinkStatus.OPEN if link.suspended_at is None else LinkStatus.SUSPENDED


def _hash(token: str) -> str:
    return hashlib.sha256(clean_code(token).encode(errors="surrogatepass")).hexdigest()
