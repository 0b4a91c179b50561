"""The inputs that several pages of a round share."""

from __future__ import annotations

from dataclasses import fields
from typing import Final

from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.text.typed_text import clean_text, validate_text_length
from saanphaen.workflows.participation.opinions.listing import OpinionFilter, as_id

_MAX_SEARCH_LENGTH: Final = 100


def number_or_zero(text: str) -> int:
    """Return an ID or a count, or 0 for any other text. No row has the ID 0."""
    return as_id(text) or 0


def without_nul(text: str) -> str:
    """Remove the character that the database cannot compare."""
    return text.replace("\0", "")


class RegisterQuery(Query):
    """The page and the filters of a list of opinions. `OpinionFilter` describes them."""

    page = Parameter(str)
    state = Parameter(without_nul, default="")
    way = Parameter(without_nul, default="")
    sector = Parameter(without_nul, default="")
    about = Parameter(without_nul, default="")
    group = Parameter(without_nul, default="")
    disposition = Parameter(without_nul, default="")
    same = Parameter(without_nul, default="")
    only = Parameter(without_nul, default="")
    q = Parameter(lambda text: validate_text_length(clean_text(text), _MAX_SEARCH_LENGTH), default="")

    def criteria(self) -> OpinionFilter:
        """Return the filters that are set."""
        names = (field.name for field in fields(OpinionFilter))
        return OpinionFilter(**{name: value for name in names if (value := getattr(self, name))})


class UndoQuery(Query):
    """The history entries of the sorting that the user has just saved."""

    undo = Code()
