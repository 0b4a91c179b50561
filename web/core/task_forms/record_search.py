"""A field that searches among records, as people are, of which there are more than a page could list."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Protocol

from flask_babel import gettext as _
from flask_babel import ngettext

from web.core.task_forms.schema import Option
from web.core.task_forms.values import Raw, Wrong, clean_text

LONGEST = 100


@dataclass(frozen=True, slots=True)
class Hits:
    """What was found; `more` tells that other words would show more."""

    options: tuple[Option, ...] = ()
    more: bool = False
    closed: bool = False  # there is nobody else whom other words could show
    left_out: str = ""  # what was meant perhaps and cannot be chosen, with the reason


class Records(Protocol):
    """Knows the records, and which of them can be chosen here."""

    @property
    def sealed(self) -> str:
        """Which records can be chosen, as the page's script sends it along with what is typed."""
        ...

    @property
    def sought(self) -> str:
        """By what they are found, in words."""
        ...

    def find(self, text: str) -> Hits:
        """Return the records that have what was typed; before anything is typed, the likely ones."""
        ...

    def chosen(self, code: str) -> Option | None:
        """Return a record that was chosen, None where it cannot be."""
        ...


@dataclass(frozen=True, slots=True)
class Lookup:
    """Where a search stands: what is typed, what is chosen, what there is to choose from, and what is still to do."""

    records: Records
    text: str = ""
    chosen: Option | None = None
    hits: Hits = Hits()
    wrong: str = ""
    searched: bool = False
    """The page was sent for searching only: nothing else is wrong with it yet."""

    @property
    def value(self) -> object:
        """The value of what was chosen.

        Raises:
            Wrong: Something is still to be chosen.
        """
        if self.wrong:
            raise Wrong(self.wrong)
        return self.chosen.value if self.chosen else None


def look_up(records: Records, name: str, typed: Raw, *, label: str) -> Lookup:
    """Return where the search of a field of this name stands, from what its inputs sent."""
    code = next((code for code in reversed(typed.get(name, ())) if code), "")
    text = clean_text("".join(typed.get(f"{name}:text", ())[:1]))[:LONGEST]
    chosen = records.chosen(code) if code else None
    if f"{name}:find" in typed:
        hits = records.find(text)
        return Lookup(records, text, chosen, hits, said(hits, text), searched=True)
    if chosen:
        return Lookup(records, chosen.label, chosen)
    hits = records.find(text)
    if code:
        wrong = _("%(label)s: this choice is not possible here. Choose another.", label=label)
        return Lookup(records, text, None, hits, wrong)
    if not text:
        return Lookup(records, hits=hits)
    meant = [option for option in hits.options if option.label == text]
    if len(meant) == 1 and not hits.more:
        return Lookup(records, text, meant[0])
    return Lookup(records, text, None, hits, said(hits, text))


def said(hits: Hits, text: str) -> str:
    """Return in words what was found by a text, what could not be chosen, and what to do now."""
    if hits.left_out:
        return " ".join([hits.left_out, *([_found(hits, text)] if hits.options else [])])
    return _found(hits, text)


def _found(hits: Hits, text: str) -> str:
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
