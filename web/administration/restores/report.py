"""What finishing a restore did, and what the operator must still check."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from enum import StrEnum


class Carried(StrEnum):
    """A kind of decision that is carried over, as the operator reads it."""

    SERVICE_ACCOUNTS = "revoked service accounts"
    ACCOUNTS = "closed accounts"
    DEPARTURES = "departures"
    TERMS = "ended positions and substitutions"
    PASSWORDS = "changed passwords"
    SECOND_FACTORS = "changed second factors and recovery codes"
    EMAIL_ADDRESSES = "changed email addresses"
    IDENTITIES = "unlinked work accounts"
    PASSWORD_LINKS = "used or cancelled password links"  # noqa: S105 (a label)
    ADDRESSES = "removed calendar feeds and notification addresses"
    PERSONAL_LINKS = "revoked or reissued invitation and survey links"
    CERTIFICATES = "withdrawn seal certificates"
    APPROVALS = "actions that need two-person approval again"
    PEOPLE = "anonymised staff"
    NAMES = "other erased names"
    OPINIONS = "withdrawn opinions"
    CONTACTS = "deleted addresses of opinions"
    REDACTIONS = "phrases struck from answers"
    PHONES = "phone numbers in answers that are masked again"
    HIDDEN_OPINIONS = "withheld opinions and changed public texts"
    FILES = "withheld files and withdrawn rulings on files"
    RELEASES = "withdrawn statistics and progress"
    PARTNERSHIPS = "partnerships that are no longer public"
    PHOTOS = "photographs that are no longer public"


@dataclass(slots=True)
class RestoreReport:
    """The outcome of finishing a restore."""

    carried: Counter[Carried] = field(default_factory=Counter)
    is_planned_move: bool = False
    is_complete: bool = True  # whether every decision after the backup is known
    suspended_accounts: list[str] = field(default_factory=list)  # the names of service accounts
    suspended_links: int = 0
    anonymisations: list[str] = field(default_factory=list)  # those that may have covered more spellings
    exchanges: dict[str, list[str]] = field(default_factory=dict)  # the partners on other servers, by plan
    lacks_administrator: bool = False
    has_own_folder: bool = True
