"""The inputs of the pages of a process version."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Draft
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.record_forms import Choice, Form, LongText
from saanphaen.web.core.text.formatting import weekday_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH


class StageQuery(Query):
    """The view and the stage to show, and which of its cases are listed."""

    view = Code()  # "whole" or "diagram"; the default depends on the process
    stage = Code()
    call = Parameter(str)
    step = Code()
    only = Code()
    cases = Code()
    seen = Code()  # the fingerprint of what a polling page shows


class VersionHistoryQuery(Query):
    """The filter and pages of a version's history."""

    state = Parameter(str)
    after = Parameter(str)
    versions_after = Parameter(str)


class RestoreForm(Form):
    """Proposes restoring an earlier version, and asks what becomes of the versions that are approved for later."""

    scheduled: Choice[str] = Choice(_l("What becomes of the scheduled version?"), radio=True)
    reason = LongText(_l("Why?"), limit=MAX_REASON_LENGTH, height=2)

    def __init__(self, scheduled_drafts: Sequence[Draft]) -> None:
        super().__init__()
        self._scheduled_ids = sorted(draft.id for draft in scheduled_drafts)
        # The answer names the drafts, so it does not apply to one that was approved after the page was drawn.
        self._keep = f"keep:{','.join(map(str, self._scheduled_ids))}"
        if not scheduled_drafts:
            self.omit("scheduled")
            return
        dates = (
            _(
                "“%(title)s” is approved for %(day)s.",
                title=translated(draft.title),
                day=weekday_date(draft.effective_at),
            )
            for draft in scheduled_drafts
            if draft.effective_at
        )
        choices = {
            "return": _("Return it to its author as a draft"),
            self._keep: _("Keep it. On its day it replaces the restored version, and may bring back what you now undo"),
        }
        self.change("scheduled", choices=choices, hint=" ".join(dates))

    @property
    def kept_draft_ids(self) -> list[int]:
        """The scheduled drafts that stay approved."""
        return self._scheduled_ids if self._scheduled_ids and self.scheduled == self._keep else []
