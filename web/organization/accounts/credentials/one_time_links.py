"""One-time links: whoever has one sets the password of an account, once and until it ends; only a hash is kept."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Final
from urllib.parse import urlsplit

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from web.organization.accounts.credentials.readable_codes import clean_code, grouped, new_code
from web.organization.accounts.models import Account, OneTimeLink, are_open

A_WEEK: Final = dt.timedelta(days=7)


class Purpose(StrEnum):
    """What a link is for."""

    INVITATION = "invitation"
    NEW_PASSWORD = "new_password"  # noqa: S105 (a purpose)


class Standing(StrEnum):
    """Whether a link still opens something, and if not, why."""

    OPEN = "open"
    USED = "used"
    REPLACED = "replaced"  # by a newer one, or by a password that was set otherwise
    OVER = "over"
    UNKNOWN = "unknown"  # also of an account that is closed


def new_link(
    session: Session,
    *,
    account_id: int,
    purpose: Purpose,
    now: dt.datetime,
    ends_at: dt.datetime | None = None,
    made_by: int | None = None,
) -> str:
    """Make a link and return its token, which stands nowhere else; earlier links of the purpose open nothing any more.

    Args:
        session: Where.
        account_id: Whose password it sets.
        purpose: What for.
        now: When.
        ends_at: Until when it opens something; a week, unless given.
        made_by: The account of who made it; none for the command and for people who asked for themselves.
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
    """Make a link for each of these accounts, as `new_link` does for one; returns their tokens by account."""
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


def address_of(token: str, site_url: str) -> str:
    """Return the address to hand over.

    The token stands behind a #: browsers keep that part to themselves, so no log and no `Referer` has it.
    """
    return f"{site_url.rstrip('/')}/begin#{token}"


def address_to_type(site_url: str) -> str:
    """Return where a code is typed in, as short as browsers take it: with a port they would ask by http://."""
    address = address_of("", site_url).rstrip("#")
    return address if urlsplit(address).port else address.removeprefix("https://")


def find_link(session: Session, token: str, *, now: dt.datetime) -> tuple[OneTimeLink | None, Standing]:
    """Return the link of a token, and whether it opens something; nothing is used up."""
    query = select(OneTimeLink).join(Account, Account.id == OneTimeLink.account_id)
    found = session.scalars(query.where(OneTimeLink.token_hash == _hash(token), are_open(now))).one_or_none()
    return found, _standing(found, now)


def use_link(session: Session, link_id: int, *, now: dt.datetime) -> bool:
    """Use a link up, and tell whether it still opened something: of two who use it at once one gets in."""
    used = (
        update(OneTimeLink)
        .where(
            OneTimeLink.id == link_id,
            OneTimeLink.used_at.is_(None),
            OneTimeLink.replaced_at.is_(None),
            OneTimeLink.ends_at > now,
            OneTimeLink.account_id.in_(select(Account.id).where(are_open(now))),
        )
        .values(used_at=now)
        .returning(OneTimeLink.id)
    )
    return session.execute(used).first() is not None


def end_links(session: Session, accounts: Collection[int], purpose: Purpose | None = None, *, now: dt.datetime) -> None:
    """End the open links of accounts, of one purpose or all of them."""
    ended = update(OneTimeLink).where(
        OneTimeLink.account_id.in_(accounts),
        OneTimeLink.used_at.is_(None),
        OneTimeLink.replaced_at.is_(None),
    )
    if purpose is not None:
        ended = ended.where(OneTimeLink.purpose == purpose)
    session.execute(ended.values(replaced_at=now))


def _standing(link: OneTimeLink | None, now: dt.datetime) -> Standing:
    if link is None:
        return Standing.UNKNOWN
    if link.used_at is not None:
        return Standing.USED
    if link.replaced_at is not None:
        return Standing.REPLACED
    return Standing.OPEN if link.ends_at > now else Standing.OVER


def _hash(token: str) -> str:
    return hashlib.sha256(clean_code(token).encode(errors="surrogatepass")).hexdigest()
