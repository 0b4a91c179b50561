"""The inputs of the page that migrates running plans."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from typing_extensions import override

from saanphaen.web.core.composition import Reading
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


class MigrationQuery(MigrationChoices, Query):
    """The choices to preview."""


class PreviewPageQuery(Query):
    """The last plan of the preview's previous page."""

    after = Parameter(int)


class MigrationForm(ReasonForm, MigrationChoices):
    """Migrates the ticked plans, or previews the choices again."""

    chosen_ids = Many(str, name="run")
    shown_ids = Many(str, name="shown")
    includes_unlisted = Flag(name="rest")
    promises = ByKey("promise:")
    previewed_plan = Code(name="previewed")  # the ID of the migration plan that the page showed
    only_previews = Flag(name="preview")

    def __init__(self) -> None:
        super().__init__()
        self.change("reason", label=_("Reason (kept in each case's history)"))

    @override
    def check(self, read: Reading, /) -> None:
        if not self.only_previews:
            super().check(read)


class UndoAction(Action):
    """The batch whose migration is withdrawn."""

    batch = Parameter(int)
