"""The inputs of the page that migrates running plans."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.inputs import Action, ByKey, Code, Flag, Many, Parameter, Query
from saanphaen.web.processes.inputs import ReasonForm

STEP_FIELD_PREFIX: Final = "place:"
DEADLINE_FIELD_PREFIX: Final = "time:"
APPROVAL_FIELD_PREFIX: Final = "approval:"
BASIS_FIELD_PREFIX: Final = "basis:"


class MigrationChoices(Action):
    """The target version, the new place of each step, and the handling of each deadline and approval."""

    to = Parameter(int)
    only = Code()  # the plan whose page has linked here
    places = ByKey(STEP_FIELD_PREFIX)
    times = ByKey(DEADLINE_FIELD_PREFIX)
    approvals = ByKey(APPROVAL_FIELD_PREFIX)
    legal_bases = ByKey(BASIS_FIELD_PREFIX)

    def carried_inputs(self) -> list[tuple[str, object]]:
        """Return the choices as inputs, which the next form must submit again."""
        return [
            *((name, value) for name, value in (("to", self.to), ("only", self.only)) if value),
            *((STEP_FIELD_PREFIX + step, place) for step, place in self.places.items()),
            *((DEADLINE_FIELD_PREFIX + step, choice) for step, choice in self.times.items()),
            *((APPROVAL_FIELD_PREFIX + step, choice) for step, choice in self.approvals.items()),
            *((BASIS_FIELD_PREFIX + step, basis) for step, basis in self.legal_bases.items()),
        ]


class MigrationQuery(MigrationChoices, Query):
    """The choices to preview."""


class MigrationForm(ReasonForm, MigrationChoices):
    """Migrates the ticked plans."""

    chosen_ids = Many(str, name="run")
    shown_ids = Many(str, name="shown")
    includes_unlisted = Flag(name="rest")
    promises = ByKey("promise:")

    def __init__(self) -> None:
        super().__init__()
        self.change("reason", label=_("Reason (kept in each case's history)"))
