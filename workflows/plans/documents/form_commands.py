"""The command that puts a new version of the official forms in force."""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from difflib import SequenceMatcher
from typing import TYPE_CHECKING, ClassVar, Final

from typing_extensions import override

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text
from saanphaen.workflows.plans.documents.models import Template

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle

YEARS: Final = range(2500, 2700)  # of the Buddhist era
MAX_SOURCE_LENGTH: Final = 100_000


@dataclass(frozen=True, slots=True)
class AddFormVersion(ChangeCommand[None]):
    """Adds a version of the forms, with the fields of `Template`.

    The preview compares it with the version that is in force in its first year.
    """

    kind: ClassVar[str] = "form_version"
    # the action that may need a second administrator's approval
    covers: ClassVar[tuple[str, ...]] = ("forms",)

    # empty for all provinces and clusters
    unit: str
    from_year: int
    to_year: int | None
    # Thai or Arabic
    digits: str
    # the unit in which amounts are printed
    money: str
    font: str
    layout: str
    # the layout of official letters
    letters: str
    # the PDF template
    source: str
    reason: str

    def template(self, now: dt.datetime) -> Template:
        """Return the version as a row that is not saved."""
        fields = asdict(self)
        note = fields.pop("reason")
        return Template(**fields, note=note, at=now)

    @override
    def validate(self, uow: UnitOfWork) -> None:
        from saanphaen.workflows.plans.documents.form_versions import ensure_printable, list_font_families, load_style
        from saanphaen.workflows.plans.documents.official_letters.added_fields import require_known_added_fields
        from saanphaen.workflows.plans.documents.rendering.style import Digits, MoneyUnit

        require_valid(
            unit=self.unit in {"", *provinces(), *clusters()},
            from_year=self.from_year in YEARS,
            to_year=self.to_year is None or self.from_year <= self.to_year < YEARS.stop,
            digits=self.digits in set(Digits),
            money=self.money in set(MoneyUnit),
            font=self.font in list_font_families(uow.session),
            reason=self.reason.strip(),
            **{name: len(getattr(self, name)) <= MAX_SOURCE_LENGTH for name in ("layout", "letters", "source")},
        )
        require_known_added_fields(uow, self.letters)
        ensure_printable(load_style(uow.session, self.template(uow.now)), day_of(uow.now))

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        from saanphaen.workflows.plans.documents.form_versions import (  # the renderers load slowly
            load_style,
            style_in_force,
        )

        old = style_in_force(uow.session, self.unit, self.from_year)
        new = load_style(uow.session, self.template(uow.now))
        scope = (
            CodedValue("area", self.unit or NATION),
            CodedValue("form_years", f"{self.from_year}-{self.to_year or ''}"),
        )
        rows = [
            ApprovalDifference(_field("scope"), (), scope),
            ApprovalDifference(
                _field("digits"), (CodedValue("digits", old.digits),), (CodedValue("digits", new.digits),)
            ),
            ApprovalDifference(
                _field("money"), (CodedValue("money_unit", old.money),), (CodedValue("money_unit", new.money),)
            ),
            ApprovalDifference(_field("font"), _font(old), _font(new)),
            *_changed_lines("layout", old.layout, new.layout),
            *_changed_lines("letters", old.letters, new.letters),
            *_changed_lines("source", old.source, new.source),
        ]
        return [row for row in rows if row.before != row.after]

    @override
    def apply(self, uow: UnitOfWork) -> None:
        from saanphaen.workflows.plans.documents.form_versions import add_version

        add_version(uow.session, self.template(uow.now), actor=uow.actor, now=uow.now)


def _field(name: str) -> tuple[CodedValue, ...]:
    return (CodedValue("form_field", name),)


def _font(style: DocumentStyle) -> tuple[CodedValue, ...]:
    """Name a font with a short hash of each uploaded file, so that a later upload outdates the request."""
    return text(style.font), *(text(hashlib.sha256(file).hexdigest()[:8]) for file in style.font_files)


def _changed_lines(name: str, before: str, after: str) -> Iterator[ApprovalDifference]:
    old = before.splitlines()
    new = after.splitlines()
    for tag, old_start, old_end, start, end in SequenceMatcher(a=old, b=new).get_opcodes():
        if tag != "equal":
            cells = (
                (CodedValue("text", "\n".join(lines)),) if lines else ()
                for lines in (old[old_start:old_end], new[start:end])
            )
            yield ApprovalDifference((*_field(name), CodedValue("line", str(start + 1))), *cells)
