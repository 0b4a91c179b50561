"""Describes effects, which are the changes to a plan that the answers to opinions promised.

These texts are in the reader's language. Report files use the same Thai, from
`workflows.participation.documents.opinion_answers`. An effect is lost if a later edition does not contain it.
"""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectState, EffectStatus
from saanphaen.workflows.participation.opinions.answers.report import AnswerRow
from saanphaen.workflows.plans.states import EffectKind

NO_TOPIC: Final = _l("Opinions on the draft plan")
EFFECTS: Final = {
    EffectKind.CHANGED: _l("Changed in the draft plan"),
    EffectKind.PROJECT: _l("Covered by a project"),
    EffectKind.BOOK: _l("Changed in the plan book"),
    EffectKind.OBSERVATION: _l("Promised for next year's plan"),
}
_LINE_LABELS: Final = {
    "ชื่อ": _l("Name"),
    "ข้อความ": _l("Text"),
    "งบประมาณ": _l("Budget"),
    "กิจกรรม": _l("Activities"),
    "ตัวชี้วัด": _l("Indicator"),
    "วัตถุประสงค์": _l("Objectives"),
    "เหตุผล": _l("Reason"),
    "ผลผลิต": _l("Project output"),
    "ผลลัพธ์": _l("Project outcome"),
    "กลุ่มเป้าหมาย": _l("Target group"),
    "ปีที่ดำเนินการ": _l("Implementation years"),
    "พื้นที่": _l("Area"),
    "หน่วยงาน": _l("Offices"),
    "ลำดับความเร่งด่วน": _l("Urgency ranking"),
    "หน่วยวัด": _l("Unit of measure"),
    "วิธีคำนวณ": _l("How it is computed"),
    "แหล่งข้อมูล": _l("Data source"),
    "ค่าฐาน": _l("Baseline"),
    "งบประมาณปี": _l("Budget"),
    "ค่าเป้าหมายปี": _l("Target values"),
}


def line_label(thai_label: str) -> str:
    """Translate the label of a changed line, which may end in a B.E. year."""
    name, _space, year = thai_label.partition(" ")
    if language() == "th" or name not in _LINE_LABELS:
        return thai_label
    return f"{_LINE_LABELS[name]} {format_year(year or None)}".strip()


def status_lines(row: AnswerRow, status: EffectStatus) -> list[str]:
    """Describe the status of an effect. A lost effect also gets the reason, and what the edition says instead."""
    if status.is_approved:
        plan = _("the final plan") if row.has_skipped_review else _("the plan as approved")
    else:
        plan = _("draft edition %(number)s", number=status.edition)
    lines = [_describe_state(status.state, plan).strip()]
    if status.needs_reason:
        lines.append(_("The planners have not given a reason yet."))
    elif status.loss_hash:
        lines.append(_("Reason: %(reason)s", reason=status.reason))
    for change in status.lines:
        promised, current = (f"“{text}”" if text else _("no such entry") for text in (change.was, change.now))
        lines.append(
            _("%(label)s: promised %(was)s, now %(now)s", label=line_label(change.label), was=promised, now=current)
        )
    return lines


def _describe_state(state: EffectState, plan: str) -> str:
    sentences = {
        EffectState.STANDS: _l("This change is in %(plan)s.", plan=plan),
        EffectState.REVERTED: _l("This change was reverted in %(plan)s.", plan=plan),
        EffectState.ALTERED: _l("This item was changed again in %(plan)s, so it differs from the answer.", plan=plan),
        EffectState.GONE: _l("This item is not in %(plan)s.", plan=plan),
        EffectState.REINSTATED: _l("The removed item is back in %(plan)s.", plan=plan),
        EffectState.UNCHANGED: _l("The project had this budget before the consultation, so this is not a change."),
        EffectState.PRESENT: _l("This item is in %(plan)s. The system cannot check whether it is new.", plan=plan),
        EffectState.SAME_BOOK: _l(
            "The cited book is part of %(plan)s. The system has not checked its text.", plan=plan
        ),
        EffectState.OTHER_BOOK: _l("The system cannot check whether this change is still in %(plan)s.", plan=plan),
        EffectState.AWAITED: _l("This is waiting for next year's plan."),
        EffectState.ANSWERED: _l("The planners have answered this in a later plan."),
    }
    return str(sentences[state])
