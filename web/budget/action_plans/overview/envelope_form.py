"""The form that changes an action plan's envelope, which is the budget that the unit can expect."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import object_session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.record_forms import Checkbox, EditForm, Money
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.values import Wrong
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.workflows.core.money import format_baht, is_implausible
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.models import Document


def read_envelope(text: str) -> int:
    """Return the satang of a typed envelope, or raise `Wrong`."""
    satang = parse_baht(text, signed=True)
    if satang is None:
        raise Wrong(str(INVALID_AMOUNT))
    if satang <= 0:
        raise Wrong(_("Enter an amount in baht above zero, such as 250,000,000."))
    return satang


class Envelope(Money[int | None]):
    """A form field for an envelope, which must be an amount above zero that a plan can store."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), parse=read_envelope)

    @override
    def questions(self, value: int | None, stored: int | None, row_name: str, /) -> list[str]:
        """Ask about a missing zero too."""
        if value and stored and is_implausible(stored, value):
            question = _(
                "%(name)s: %(amount)s baht is far below the %(known)s baht on record. Check the number of zeros.",
                name=self.label,
                amount=format_baht(value),
                known=format_baht(stored),
            )
            return [question]
        return super().questions(value, stored, row_name)


class EnvelopeForm(EditForm[Document]):
    """The envelope of a plan's draft."""

    # The inputs are named as in task forms.
    name_prefix = "v:"
    merges = False  # The checkbox confirms this amount, so concurrent edits are not merged.

    envelope = Envelope(_l("Budget envelope (baht)"), required=False)
    final = Checkbox(_l("This is the officially announced amount"))

    @override
    def values_of(self, document: Document, /) -> Mapping[str, object]:
        session = object_session(document)
        assert session is not None
        basis = basis_of(get_working_content(session, document))
        if basis is None:
            return {"envelope": None, "final": False}
        return {"envelope": basis.envelope, "final": not basis.envelope_provisional}

    @override
    def lock(self, uow: UnitOfWork) -> Document:
        return get_writable_plan(uow, self.record.plan_key, lock=True)
