"""The form that takes an indicator's baseline (its starting value) from the catalogue of statistics."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.inputs import Button, Code, Parameter
from saanphaen.web.core.record_forms import EditForm, Text
from saanphaen.workflows.plans.content.baselines.catalogue import citation_key
from saanphaen.workflows.plans.content.baselines.commands import lock_baseline
from saanphaen.workflows.plans.content.commands import version_digest
from saanphaen.workflows.plans.content.objects.values import Baseline


class BaselineForm(EditForm[Baseline | None]):
    """A form with a submit button for each value. It replaces only a baseline that the user has seen."""

    value = Text(_l("Baseline"), limit=200, required=False, stored=False)
    uid = Code()  # empty for a new indicator
    return_page = Code(name="page")
    finding_kind = Code(name="kind")
    unlink = Button()
    # the UID of the object below which a new indicator is added
    parent = Parameter(str)

    def __init__(self, plan_key: str, shown: Baseline | None = None) -> None:
        super().__init__(shown)
        self._plan_key = plan_key

    @override
    def state_of(self, baseline: Baseline | None, /) -> object:
        return version_digest(baseline)

    @override
    def lock(self, uow: UnitOfWork) -> Baseline | None:
        return lock_baseline(uow, self._plan_key, self.uid) if self.uid else None

    @override
    def prepare(self, uow: UnitOfWork) -> None:
        """Accept a second click on the same value."""
        stored = self.lock(uow)
        if not (stored and stored.citation and citation_key(stored.citation) == self.value):
            super().prepare(uow)
