"""What a paste leaves to look at; a remark about empty inputs lasts until they are filled in."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.schema import Field
from workflows.core.thai import tidy
from workflows.imports.readers.pasted import Line

Typed = dict[str, Sequence[str]]
Written = Callable[[Field, str], Mapping[str, Sequence[str]]]
"""Answers what the inputs of a field hold for a cell; nothing where it does not fit."""
_QUOTED: Final = 60  # letters by which a long text is known


@dataclass(frozen=True, slots=True)
class Remark:
    """One line of the report, and the names of the inputs that it asks to fill in."""

    text: str
    about: Sequence[str] = ()

    @property
    def carried(self) -> str:
        """The line in which it goes along with the form."""
        return "\t".join([tidy(self.text), *self.about])


@dataclass(slots=True)
class Put:
    """How many lines went into rows, which into none, and what is to be looked at."""

    count: int = 0
    repeated: int = 0  # stood in a row already
    unread: int = 0  # a remark says why
    left: list[Line] = field(default_factory=list)  # for which there is no room
    strangers: list[Line] = field(default_factory=list)  # name nobody of a list with fixed rows
    came: list[Line] = field(default_factory=list)  # those of them that give the usual answer: only who they are
    refusal: str = ""  # why nothing was put anywhere
    remarks: list[str] = field(default_factory=list)
    about: dict[str, Sequence[str]] = field(default_factory=dict)  # by remark

    def ask(self, remark: str, names: Iterable[str]) -> None:
        """Add a remark that is settled once these inputs are filled in."""
        self.remarks.append(remark)
        self.about[remark] = [*self.about.get(remark, ()), *names]

    def leave_out_titles(self, lines: Iterable[Line]) -> None:
        """Say of lines above the headings that they went nowhere."""
        texts = (line.text for line in lines if line.text)
        self.remarks += [_("“%(text)s” appears above the headings and was left out.", text=text) for text in texts]

    def tell_guessed(self, heading: str, entry: Field) -> None:
        """Say into which field a column went whose heading is not known."""
        facts = {"heading": short(heading), "label": entry.label}
        told = _("Column “%(heading)s” was taken to mean “%(label)s”. If it does not, undo the paste.", **facts)
        self.remarks += [] if told in self.remarks else [told]

    def tell_joined(self, lines: Sequence[Line]) -> None:
        """Say which lines were read as part of the row above them."""
        if lines:
            texts = "”, “".join(short(line.text) for line in lines)
            self.remarks.append(_("Read as further paragraphs of the row above them: “%(texts)s”.", texts=texts))


def read_carried(text: str) -> list[Remark]:
    """Return the remarks that a form has brought along."""
    return [Remark(words, about) for words, *about in (line.split("\t") for line in text.splitlines()) if words]


def short(text: str) -> str:
    """Return the beginning of a text, in one line."""
    plain = tidy(text)
    return plain if len(plain) <= _QUOTED else f"{plain[:_QUOTED]}…"


def accepted_words(entry: Field, cell: str = "") -> str:
    """Say which words a choice takes, or between which of them a cell does not decide."""
    meant = [one.label for one in entry.options if cell in one.also]
    if meant:
        return str(_("It may mean: %(words)s.", words=", ".join(meant)))
    words = ", ".join(one.label for one in entry.options)
    return str(_("Accepted values: %(words)s.", words=words)) if words else ""
