"""The report on a paste. A remark about empty inputs remains until they are filled in."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.schema import Field
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.pasted.rows import PastedLine

FormInputs = dict[str, Sequence[str]]
CellConverter = Callable[[Field, str], Mapping[str, Sequence[str]]]
"""Converts a cell into the inputs of a field. The result is empty if the cell does not fit the field."""
_MAX_QUOTE_LENGTH: Final = 60  # Enough characters to recognise a long text.


@dataclass(frozen=True, slots=True)
class Remark:
    """One message of the report, with the names of the inputs that the user should fill in."""

    text: str
    about: Sequence[str] = ()

    @property
    def carried(self) -> str:
        """The remark serialised as one line, which the browser sends back with the form."""
        return "\t".join([tidy(self.text), *self.about])


@dataclass(slots=True)
class PasteReport:
    """Collects how many pasted lines were applied, which were not, and what the user should review."""

    count: int = 0
    repeated_count: int = 0  # Lines that were already in a row.
    unreadable_count: int = 0  # Lines that could not be read. A remark gives the reason.
    overflow: list[PastedLine] = field(default_factory=list)  # Lines beyond the row limit.
    unmatched: list[PastedLine] = field(default_factory=list)  # Lines that match none of the fixed rows.
    unlisted_attendees: list[PastedLine] = field(default_factory=list)  # Unmatched names with the default answer.
    refusal: str = ""  # The reason why the whole paste was rejected.
    remarks: list[str] = field(default_factory=list)
    inputs_by_remark: dict[str, Sequence[str]] = field(default_factory=dict)  # The input names for each remark.

    def request_input(self, remark: str, names: Iterable[str]) -> None:
        """Add a remark that disappears once the named inputs are filled in."""
        self.remarks.append(remark)
        self.inputs_by_remark[remark] = [*self.inputs_by_remark.get(remark, ()), *names]

    def report_skipped_titles(self, lines: Iterable[PastedLine]) -> None:
        """Add a remark for each line that was skipped because it is above the headings."""
        texts = (line.text for line in lines if line.text)
        self.remarks += [_("“%(text)s” appears above the headings and was left out.", text=text) for text in texts]

    def report_guessed_column(self, heading: str, form_field: Field) -> None:
        """Add a remark naming the field that received a column with an unknown heading."""
        placeholders = {"heading": shorten_quote(heading), "label": form_field.label}
        message = _(
            "Column “%(heading)s” was taken to mean “%(label)s”. If it does not, undo the paste.", **placeholders
        )
        if message not in self.remarks:
            self.remarks.append(message)

    def report_joined_lines(self, lines: Sequence[PastedLine]) -> None:
        """Add a remark listing the lines that were read as part of the row above them."""
        if lines:
            texts = "”, “".join(shorten_quote(line.text) for line in lines)
            self.remarks.append(_("Read as further paragraphs of the row above them: “%(texts)s”.", texts=texts))


def parse_remarks(text: str) -> list[Remark]:
    """Parse the serialised remarks that the browser sent back with the form."""
    return [
        Remark(message, input_names)
        for message, *input_names in (line.split("\t") for line in text.splitlines())
        if message
    ]


def shorten_quote(text: str) -> str:
    """Return the beginning of a text, in one line."""
    single_line = tidy(text)
    return single_line if len(single_line) <= _MAX_QUOTE_LENGTH else f"{single_line[:_MAX_QUOTE_LENGTH]}…"


def describe_accepted_values(form_field: Field, cell: str = "") -> str:
    """Return a message listing the options that an ambiguous cell may mean, or else all options of the field."""
    # `also` holds the synonyms of an option.
    candidate_labels = [option.label for option in form_field.options if cell in option.also]
    if candidate_labels:
        return str(_("It may mean: %(words)s.", words=", ".join(candidate_labels)))
    labels = ", ".join(option.label for option in form_field.options)
    return str(_("Accepted values: %(words)s.", words=labels)) if labels else ""
