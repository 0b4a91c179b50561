"""Declares and validates the forms of the public site, which have their own markup and need no session."""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.inputs import Action, Button, Code, Parameter
from saanphaen.web.core.text.formatting import number
from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.core.text.typed_text import normalize_line_endings
from saanphaen.workflows.core.places.area_names import names_within
from saanphaen.workflows.core.typed_values.email_lists import read_typed_addresses
from saanphaen.workflows.imports.readers.values.areas import AreaLookup

_MIN_TEXT_LENGTH = 4
_MAX_TEXT_LENGTH = 4_000
_MAX_LINE_LENGTH: Final = 254


class PublicForm(Action):
    """A form with a free text. Its inputs hold what was typed, and its methods collect errors by field."""

    text = Parameter(str)
    form_token = Code()  # the signed ticket

    def __init__(self) -> None:
        self.errors: dict[str, str] = {}

    def valid_text(self) -> str:
        """Return the opinion as it was written."""
        text = normalize_line_endings(self.text or "").strip()
        if len(text) > _MAX_TEXT_LENGTH:
            self.errors["text"] = _(
                "This has %(length)s characters, but the limit is %(most)s. Shorten it, or send it in parts.",
                length=number(len(text)),
                most=number(_MAX_TEXT_LENGTH),
            )
        elif sum(map(str.isprintable, "".join(text.split()))) < _MIN_TEXT_LENGTH:
            short = _("This is too short. Say a little more about what should be done.")
            self.errors["text"] = short if text else _("Write your opinion before you send it.")
        return text


class OpinionForm(PublicForm):
    """An opinion with its sender's optional details."""

    sector = Code()
    area = Code()
    email = Code()
    work_token = Code()  # the proof of work
    may_wait = Button(name="next")  # A late opinion may go to the next round.
    is_used = False  # whether its ticket belongs to a stored opinion, so that the page needs a new one

    def valid_sector(self) -> str:
        """Return the sector that was chosen, if any."""
        return self.sector if self.sector in SECTORS else ""

    def valid_area(self, provinces: tuple[str, ...]) -> str:
        """Return the code of the sub-district or district that was entered."""
        text = self.area
        code = _areas(provinces).in_text(text).area if len(text) <= _MAX_LINE_LENGTH else None
        if code and code.isdecimal():
            return code
        self.errors["area"] = _("We cannot tell which sub-district this is. Add its district, or leave it empty.")
        return ""

    def valid_email(self, *, is_needed: bool = False) -> str:
        """Return the email address that was entered, if there is exactly one."""
        text = self.email.strip()
        addresses = read_typed_addresses(text) if 0 < len(text) <= _MAX_LINE_LENGTH else []
        if len(addresses) == 1:
            return addresses[0]
        if text or is_needed:
            self.errors["email"] = _(
                "Give one email address, such as somchai@example.com. If you have none, leave it empty."
            )
        return ""


@lru_cache(maxsize=128)
def places_in(provinces: tuple[str, ...]) -> list[str]:
    """Return the districts and sub-districts that are suggested while the user types."""
    return names_within(provinces)


@lru_cache(maxsize=16)
def _areas(provinces: tuple[str, ...]) -> AreaLookup:
    return AreaLookup("", provinces)
