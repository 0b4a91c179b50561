"""Describes paper records ("recorded from letter … by …") for pages, notifications and exports.

A paper record is a decision, reply or signature that was made on paper and entered afterwards. Its `Provenance` names
the letter, the person who recorded it and any second person who confirmed it.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import Flask, url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading, current_or_new_reading, directory
from saanphaen.web.core.display.correction_notes import correction_texts, describe_correction
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.organization.approvals.authors import lacks_independent_check
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import may_read
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.models import PaperRecordKind
from saanphaen.workflows.plans.queries.provenance import Provenance, paper_record_ids_by_task, provenance_for_same_plan
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind, corrections_for
from saanphaen.workflows.plans.states import PlanLevel

# The keys of caches in `Session.info`.
_CACHE: Final = "provenance"
_GRANTS: Final = "grants"
_WARNINGS: Final = "confirmation_warnings"


def describe_provenance(paper: Provenance, recorder: str) -> str:
    """Describe the source of a paper record and who entered it."""
    date = long_date(paper.dated)
    number = paper.reference
    if paper.is_before_adoption:
        facts = {"date": date, "entered": long_date(paper.entered_at), "who": recorder}
        return str(_("Done on %(date)s, before adoption of this system; entered on %(entered)s by %(who)s", **facts))
    letter = str(_("Recorded from letter %(number)s of %(date)s by %(who)s", number=number, date=date, who=recorder))
    if paper.kind != PaperRecordKind.WET_SIGNATURE:
        return letter
    signer = labels.label(
        labels.BODIES, DecisionBody.GOVERNOR if paper.level == PlanLevel.PROVINCE else DecisionBody.CLUSTER_HEAD
    )
    if not number:  # a letter that the signer returned has no number
        return str(
            _("%(signer)s decided on paper on %(date)s; recorded by %(who)s", signer=signer, date=date, who=recorder)
        )
    return f"{_('%(signer)s signed on paper', signer=signer)} · {letter}"


def provenance_label(paper: Provenance) -> str:
    """Name the kind of record where a sentence does not fit."""
    if paper.is_before_adoption:
        return str(_("before adoption"))
    return str(_("signed on paper") if paper.kind == PaperRecordKind.WET_SIGNATURE else _("recorded from a letter"))


def public_provenance(paper: Provenance, *, is_brief: bool = False) -> str:
    """Describe a paper record for the public. It names the office instead of people and omits the evidence."""
    office = _("the provincial office") if paper.level == PlanLevel.PROVINCE else _("the cluster office")
    corrections = correction_texts(OriginalKind.PAPER_RECORD, paper.request_id, is_public=True)
    if corrections and is_brief:
        corrections = [_("A correction is on the website.")]
    return " · ".join([describe_provenance(paper, office), *corrections])


def describe_provenance_for_staff(read: Reading, paper_id: int | None) -> str:
    """Describe a paper record for signed-in readers. The result is empty for work that was done online."""
    if (loaded := _load(read, paper_id)) is None:
        return ""
    paper, names = loaded
    parts = [describe_provenance(paper, names.shown(paper.recorded_by, paper.entered_at))]
    if paper.confirmed_by:
        parts.append(_("confirmed by %(who)s", who=names.shown(paper.confirmed_by, paper.entered_at)))
        if warning := confirmation_warning_in(read, paper.request_id):
            parts.append(warning)
    if paper.is_before_adoption and paper.reference:
        parts.append(f"{_('Evidence')}: {paper.reference}")
    # Notifications use this text too, so the notes are worded for any reader.
    notes = corrections_for(read.session, OriginalKind.PAPER_RECORD, paper.request_id)
    parts += [describe_correction(read, note) for note in notes]
    return " · ".join(parts)


def confirmation_warning_in(read: Reading, request_id: int | None) -> str:
    """Return the warning for a request that one person could have recorded and confirmed; otherwise nothing."""
    if request_id is None:
        return ""
    session = read.session
    flagged: dict[int, bool] = session.info.setdefault(_WARNINGS, {})
    if request_id not in flagged:
        request = session.get(ApprovalRequest, request_id)
        grants = session.info.setdefault(_GRANTS, {})
        flagged[request_id] = request is not None and lacks_independent_check(session, request, grants)
    if not flagged[request_id]:
        return ""
    return str(_("Possibly one person: the recorder or the confirmer set up the other's account alone"))


def confirmation_warning(request_id: int | None) -> str:
    """Return `confirmation_warning_in` for a template."""
    if request_id is None:
        return ""
    with current_or_new_reading() as read:
        return confirmation_warning_in(read, request_id)


def paper_record(paper_id: int | None) -> Provenance | None:
    """Return a record for a template."""
    if paper_id is None:
        return None
    with current_or_new_reading() as read:
        loaded = _load(read, paper_id)
    return loaded[0] if loaded else None


def describe_paper_record(paper_id: int | None) -> str:
    """Return `describe_provenance_for_staff` for a template."""
    if paper_id is None:
        return ""
    with current_or_new_reading() as read:
        return describe_provenance_for_staff(read, paper_id)


def paper_url(paper: Provenance) -> str:
    """Return the URL of a record and its scan, or an empty string if the user may not read it."""
    is_allowed = may_read(current_user.actor.groups, paper.unit)
    return url_for("confirmations.show", number=paper.request_id) if is_allowed else ""


def paper_id_of_task(task_id: str) -> int | None:
    """Return the id of the record that completed a task, if there is one."""
    with current_or_new_reading() as read:
        return paper_record_ids_by_task(read.session, [task_id]).get(task_id)


def real_date(paper_id: int | None, entered_at: dt.datetime) -> dt.date:
    """Return the date on the paper, or the time of entry for work that was done online."""
    return paper.dated if (paper := paper_record(paper_id)) else entered_at


def register(app: Flask) -> None:
    """Make the wording available to templates."""
    helpers = (
        paper_record,
        describe_paper_record,
        paper_url,
        paper_id_of_task,
        real_date,
        provenance_label,
        public_provenance,
    )
    app.jinja_env.globals.update({helper.__name__: helper for helper in (*helpers, confirmation_warning)})


def _load(read: Reading, paper_id: int | None) -> tuple[Provenance, HistoricalNames] | None:
    """Read the records of a plan once for each session."""
    if paper_id is None:
        return None
    cached: dict[int, tuple[Provenance, HistoricalNames]] = read.session.info.setdefault(_CACHE, {})
    if paper_id not in cached:
        papers = provenance_for_same_plan(read.session, paper_id).values()
        people = {person for paper in papers for person in (paper.recorded_by, paper.confirmed_by) if person}
        names = directory().names_then(read.session, people)
        cached.update({paper.id: (paper, names) for paper in papers})
    return cached.get(paper_id)
