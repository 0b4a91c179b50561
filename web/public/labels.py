"""Texts about a plan's status, forum and budget, which the pages, posters and link previews share.

The forum is the public meeting of a consultation round.
"""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import current_or_new_reading
from saanphaen.web.core.display.correction_notes import describe_correction
from saanphaen.web.core.text.formatting import clock_time, number, short_date, weekday_date
from saanphaen.web.core.text.labels import BODIES, FORUM_NOTES, label
from saanphaen.web.public.output_masking import public_on_purpose
from saanphaen.workflows.core.money import MILLION_BAHT, format_baht, to_million_baht
from saanphaen.workflows.participation.opinions.public_queries import Forum, PublicPlan
from saanphaen.workflows.participation.opinions.public_stages import FORUM, PublicStage, StageProgress
from saanphaen.workflows.plans.states import DocumentState

STAGES: Final = {
    PublicStage.GATHERING: _l("Gather problems and facts"),
    PublicStage.WRITING: _l("Write a draft of the plan"),
    PublicStage.HEARING: _l("Public consultation"),
    PublicStage.ANSWERING: _l("Answer, amend and agree"),
    PublicStage.REVIEW: _l("The government considers it"),
    PublicStage.ANNOUNCING: _l("The plan comes into use"),
}
_HEADLINES_BY_STAGE: Final = {
    PublicStage.GATHERING: _l("Problems and facts are being gathered for the plan"),
    PublicStage.WRITING: _l("The draft of the plan is being written"),
    PublicStage.HEARING: _l("The draft is written, but not open for opinions here yet"),
    PublicStage.ANSWERING: _l("The time for opinions is over; the draft is being considered"),
    PublicStage.REVIEW: _l("The plan was sent to the government"),
    PublicStage.ANNOUNCING: _l("The plan is approved and will be announced"),
}
_SKIPPED: Final = {**BODIES, FORUM: _l("The forum")}
_HEADLINES_BY_STATE: Final = {
    DocumentState.RETURNED: _l("The plan is being amended as the government has asked"),
    DocumentState.ANNOUNCED: _l("The plan has been announced"),
    DocumentState.UNCHANGED: _l("This year the plan stays as it was"),
    DocumentState.REJECTED: _l("This draft has ended without approval"),
    DocumentState.CANCELLED: _l("This draft was cancelled"),
}


def headline(plan: PublicPlan | None) -> str:
    """Describe a plan's status in one sentence."""
    if plan is None:
        return str(_("No plan has been started here yet"))
    if plan.open_round:
        day = weekday_date(plan.open_round.consultation.window_closes_at)
        day = "\u00a0".join(day.rsplit(" ", 2))  # day, month and year stay on one line
        return str(_("Have your say on the draft until %(day)s", day=day))
    if plan.has_skipped_review and plan.stage is not PublicStage.REVIEW:
        before_announcement = _("The plan will be announced, but a review step was skipped")
        return str(before_announcement if plan.stage else _("The plan was announced, but a review step was skipped"))
    if plan.stage is PublicStage.ANSWERING and not plan.rounds:
        return str(_("The draft is being considered"))
    return str(
        _HEADLINES_BY_STATE.get(DocumentState(plan.document.state))
        or _HEADLINES_BY_STAGE[plan.stage or PublicStage.ANNOUNCING]
    )


def describe_stage_date(plan: PublicPlan, progress: StageProgress) -> str:
    """Describe when a stage ended, or is due to end."""
    day = short_date(progress.day) if progress.day else ""
    if progress.skipped:
        return str(_("skipped: %(bodies)s", bodies=", ".join(label(_SKIPPED, body) for body in progress.skipped)))
    if progress.is_skipped:
        return str(_("not held this time"))
    if progress.is_done or not day:
        return day
    if progress.is_now and plan.open_round:
        return str(_("open until %(day)s", day=day))
    return str(_("was planned for %(day)s", day=day) if progress.is_outdated else _("expected %(day)s", day=day))


def forum_facts(forum: Forum) -> list[tuple[str, str]]:
    """Return the labelled time and place of a forum, followed by the unit's notes on it."""
    when = " ".join([weekday_date(forum.day), *([clock_time(forum.time)] if forum.time else [])])
    where = " · ".join(filter(None, [forum.place, _("can be joined online") if forum.is_online else ""]))
    notes = ((str(FORUM_NOTES[name]), public_on_purpose(text, "forum_notes")) for name, text in forum.notes.items())
    return [fact for fact in ((_("Day and time"), when), (_("Where it is"), where), *notes) if fact[1]]


def forum_corrections(forum: Forum) -> list[str]:
    """Describe the notes on a forum's invitation."""
    with current_or_new_reading() as read:
        texts = [f"{_('The forum')} · {describe_correction(read, note)}" for note in forum.corrections]
    if forum.has_private_correction and not forum.is_over:
        texts.append(_("The invitation has been corrected. Please ask the provincial office before you attend."))
    return texts


def format_public_amount(satang: int) -> str:
    """Format an amount in baht, or in million baht if it is large. Zero gives an empty string."""
    if satang < MILLION_BAHT:
        return str(_("%(amount)s baht", amount=format_baht(satang))) if satang else ""
    return str(_("%(amount)s million baht", amount=number(to_million_baht(satang), 2).rstrip("0").rstrip(".")))
