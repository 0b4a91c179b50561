"""Checks an answer against date limits, the form's conditions and the holiday calendar.

A `scope` holds the variables and answers that the form's expressions can use.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, replace

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.checks import AnswerIssue, Evaluate, RenderText, find_first_issue, warnings_for_field
from saanphaen.web.core.task_forms.date_limits import (
    TODAY,
    Days,
    KnownDay,
    Limit,
    as_local_date,
    holiday_warning,
    limit_violations,
)
from saanphaen.web.core.task_forms.field_tree import FieldNode
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.web.core.text.formatting import long_date


@dataclass(frozen=True, slots=True)
class AnswerChecker:
    """Finds the answers of one form that must be rejected or confirmed by the user."""

    schema: FormSchema
    evaluate: Evaluate
    render_message: RenderText
    today: dt.date
    days: Days

    def check_answer(self, node: FieldNode, value: object, scope: Mapping[str, object]) -> AnswerIssue | None:
        """Return the first issue that rejects an answer, or else all its warnings combined into one."""
        form_field = node.field
        issues = []
        day = as_local_date(value) if form_field.limits or form_field.tells_day_off else None
        if day is not None and day not in form_field.stored_days:
            limits = {
                replace(limit, message=self.render_message(limit.message, scope)): self._reference_day(limit, scope)
                for limit in form_field.limits
            }
            issues += list(limit_violations(limits, node.id, day, label=form_field.label, days=self.days))[:1]
        if condition_issue := find_first_issue(
            form_field.checks, node.id, value, scope, evaluate=self.evaluate, render_text=self.render_message
        ):
            issues.append(condition_issue)
        issues += warnings_for_field(form_field.key, node.id, scope)
        if refusal := next((issue for issue in issues if issue.refuses), None):
            return refusal
        if day is not None and form_field.tells_day_off and (holiday_name := self.days.holiday_name(day)):
            issues.append(holiday_warning(node.id, day, holiday_name))
        if not issues:
            return None
        return AnswerIssue(
            " ".join(issue.message for issue in issues),
            refuses=False,
            fingerprint="".join(issue.fingerprint for issue in issues),
            asks_at_field=any(issue.asks_at_field for issue in issues),
        )

    def _reference_day(self, limit: Limit, scope: Mapping[str, object]) -> KnownDay | None:
        """Return the day from which a limit is counted. If it is unknown (None), the limit does not apply."""
        if limit.known:
            return limit.known
        name = limit.day
        if name == TODAY:
            return KnownDay(self.today, _("today"))
        # A name that begins with "=" is an expression, often the key of another date field.
        if not name.startswith("="):
            return self.days.reference_day(name)
        day = as_local_date(self.evaluate(name[1:], scope))
        if day is None:
            return None
        fields = (form_field for parent in self.schema.walk() for form_field in (parent, *parent.children))
        label = next((form_field.label for form_field in fields if form_field.key == name[1:].strip(" `")), "")
        return KnownDay(day, f"“{label}”" if label else long_date(day))
