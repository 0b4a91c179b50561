"""A search field for choosing among records, such as people, that are too numerous to list on a page."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Protocol

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.web.core.task_forms.schema import Option
from saanphaen.web.core.task_forms.values import RawInputs, Wrong
from saanphaen.web.core.text.typed_text import clean_text

LONGEST = 100


@dataclass(frozen=True, slots=True)
class Hits:
    """The results of a search. `more` is true if there are further matches that are not listed."""

    options: tuple[Option, ...] = ()
    more: bool = False
    closed: bool = False  # No other query could find anyone else.
    left_out: str = ""  # Explains why a likely match cannot be chosen.


class Records(Protocol):
    """A searchable set of records that knows which of them can be chosen in this field."""

    @property
    def sealed(self) -> str:
        """A token that identifies the selectable records. The page's script sends it with each query."""
        ...

    @property
    def sought(self) -> str:
        """A description of the attributes by which records can be searched."""
        ...

    def find(self, text: str) -> Hits:
        """Return the records that match the text, or the likely choices if the text is empty."""
        ...

    def chosen(self, code: str) -> Option | None:
        """Return the option for a chosen record, or None if that record cannot be chosen."""
        ...


@dataclass(frozen=True, slots=True)
class Lookup:
    """The state of a search field: its query, selection, results and, in `wrong`, a message for the user."""

    records: Records
    text: str = ""
    chosen: Option | None = None
    hits: Hits = Hits()
    wrong: str = ""
    searched: bool = False
    """Whether the form was submitted only to search, so that other errors are not yet reported."""

    @property
    def value(self) -> object:
        """The value of the selected option.

        Raises:
            Wrong: The user still has to choose a record.
        """
        if self.wrong:
            raise Wrong(self.wrong)
        return self.chosen.value if self.chosen else None


def look_up(records: Records, name: str, typed: RawInputs, *, label: str) -> Lookup:
    """Return the state of the named search field from its submitted inputs.

    The input `name` holds the chosen record's code, `name:text` the query, and `name:find` is the search button.
    """
    code = next((code for code in reversed(typed.get(name, ())) if code), "")
    text = clean_text("".join(typed.get(f"{name}:text", ())[:1]))[:LONGEST]
    chosen = records.chosen(code) if code else None
    if f"{name}:find" in typed:
        hits = records.find(text)
        return Lookup(records, text, chosen, hits, describe_hits(hits, text), searched=True)
    if chosen:
        return Lookup(records, chosen.label, chosen)
    hits = records.find(text)
    if code:
        message = _("%(label)s: this choice is not possible here. Choose another.", label=label)
        return Lookup(records, text, None, hits, message)
    if not text:
        return Lookup(records, hits=hits)
    exact_matches = [option for option in hits.options if option.label == text]
    if len(exact_matches) == 1 and not hits.more:
        return Lookup(records, text, exact_matches[0])
    return Lookup(records, text, None, hits, describe_hits(hits, text))


def describe_hits(hits: Hits, text: str) -> str:
    """Return a message about the search results, any unavailable matches and the next step."""
    if hits.left_out:
        return " ".join([hits.left_out, *([_describe_matches(hits, text)] if hits.options else [])])
    return _describe_matches(hits, text)


def _describe_matches(hits: Hits, text: str) -> str:
    if not hits.options and not text:
        return str(
            _("There is nobody else to choose.") if hits.closed else _("Type part of a name, position or office.")
        )
    if not hits.options:
        return str(_("Nothing was found. Try another part of the name, position or office."))
    if hits.more:
        return str(_("There are more than are shown. Choose, or add a name, position or office."))
    count = len(hits.options)
    return str(
        ngettext(
            "%(num)d match found. Choose it if it is right.",
            "%(num)d matches found. Choose the one that is right.",
            count,
        )
    )
