"""The inputs of the pages of a process version."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.record_forms import Form, LongText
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
    """Proposes restoring an earlier version."""

    reason = LongText(_l("Why?"), limit=MAX_REASON_LENGTH, height=2)
