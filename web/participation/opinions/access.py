"""The access table of the opinion pages, which states each role's expected response at each route."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    AUDITORS,
    CLUSTER,
    CLUSTER_PLANNERS,
    NATION,
    NOBODY,
    PLANNERS,
    PLANS,
    PROVINCE,
    REGION,
    SEES,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    under,
    written_lines,
)

_UNIT: Final = {Thing.OWN_PLAN: PROVINCE, Thing.FINISHED_PLAN: PROVINCE, Thing.CLUSTERS_PLAN: CLUSTER}
_DRAFTERS: Final = {Thing.OWN_PLAN: PLANNERS, Thing.FINISHED_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS}


def _lines(
    allowed_roles: Mapping[Thing, frozenset[str]], answer: Answer = Answer.YES, *, ends: Answer = Answer.YES
) -> tuple[Line, ...]:
    """Return access rules in which the allowed roles get `answer`, or `ends` if the round has ended."""
    rules = (
        replace(
            rule,
            answers={answer if original is Answer.YES else original: roles for original, roles in rule.answers.items()},
        )
        for rule in written_lines(allowed_roles, *PLANS, ends=ends)
    )
    return (*rules, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


_READ: Final = _lines({plan: _UNIT.get(plan, NOBODY) | (SEES[plan] & (NATION | REGION)) for plan in PLANS})
_READ_HELD: Final = _lines({plan: _UNIT.get(plan, NOBODY) | AUDITORS for plan in PLANS})
_WORK: Final = _lines(_DRAFTERS, ends=Answer.CONFLICT)
_WORK_CHECKED: Final = _lines(_DRAFTERS, Answer.CHECKED, ends=Answer.CONFLICT)
_WORK_UNKNOWN: Final = _lines(_DRAFTERS, Answer.UNKNOWN, ends=Answer.CONFLICT)
_WORK_EVER_CHECKED: Final = _lines(_DRAFTERS, Answer.CHECKED, ends=Answer.CHECKED)
_WORK_EVER: Final = _lines(_DRAFTERS)

ROUTES: Final = under(
    "plans",
    Route("GET", "opinions.announce", _l("Publicise"), _READ),
    Route("POST", "opinions.save_forum", _l("Notes on a forum for the public"), _WORK),
    Route("GET", "opinions.bring", _l("Import opinions"), _WORK),
    Route("POST", "opinions.list_submit", _l("Preview the list"), _WORK_CHECKED),
    Route("GET", "opinions.list_show", _l("Preview the list"), _WORK_UNKNOWN),
    Route("POST", "opinions.list_take", _l("Import into the register"), _WORK_UNKNOWN),
    Route("GET", "opinions.template", _l("Blank list to fill in (Excel)"), _WORK_EVER),
    Route("GET", "opinions.export", _l("Export the opinion register"), _READ),
    Route("GET", "opinions.key", _l("Enter opinions"), _WORK),
    Route("POST", "opinions.key_in", _l("Enter opinions"), _WORK_CHECKED),
    Route("GET", "opinions.keyed", _l("Entered and imported opinions"), _WORK_EVER),
    Route("GET", "opinions.keyed_one", _l("Correct the entry"), _WORK),
    Route("POST", "opinions.correct_keyed", _l("Correct the entry"), _WORK_CHECKED),
    Route("POST", "opinions.give_slips", _l("Print the receipt"), _WORK_EVER),
    Route("GET", "opinions.slips", _l("Printable receipts"), _WORK_EVER),
    Route("GET", "opinions.sort", _l("Sort into topics"), _WORK),
    Route("POST", "opinions.sort_page", _l("Sort as chosen"), _WORK_CHECKED),
    Route("POST", "opinions.undo_sorting", _l("Undo this sorting"), _WORK),
    Route("GET", "opinions.near_copies", _l("Sets of near-duplicates"), _WORK),
    Route("POST", "opinions.join_copies", _l("Group selected"), _WORK_CHECKED),
    Route("POST", "opinions.join_group", _l("Group selected"), _WORK),
    Route("GET", "opinions.comparing", _l("Sets of near-duplicates"), _WORK),
    Route("POST", "opinions.compare_now", _l("Compare now"), _WORK),
    Route("GET", "opinions.held", _l("Held for review"), _READ_HELD),
    Route("POST", "opinions.judge", _l("Review selected"), _WORK_EVER_CHECKED),
    Route("GET", "opinions.release", _l("Publish texts"), _WORK_EVER),
    Route("POST", "opinions.release_texts", _l("Publish texts"), _WORK_EVER),
    Route("GET", "opinions.index", _l("Consultation rounds"), page_lines(SIGNED_IN)),
    Route("GET", "opinions.register", _l("Register of opinions"), _READ),
    Route("POST", "opinions.put", _l("Sort selected"), _WORK_CHECKED),
    Route("POST", "opinions.by_object", _l("Make one topic for each part"), _WORK),
    Route("GET", "opinions.group", _l("A topic with its opinions; also for the office that was given it"), _READ),
    Route("POST", "opinions.answer", _l("Answer a topic; also by the office that was given it"), _WORK_CHECKED),
    Route("GET", "opinions.single", _l("Answer individually"), _WORK),
    Route("POST", "opinions.answer_single", _l("Answer individually"), _WORK_CHECKED),
    Route("POST", "opinions.rename", _l("Rename the topic"), _WORK_CHECKED),
    Route("POST", "opinions.take_out", _l("Remove opinions from a topic"), _WORK),
    Route("POST", "opinions.merge", _l("Merge into another topic"), _WORK_CHECKED),
    Route("POST", "opinions.remove", _l("Remove the topic"), _WORK),
    Route("POST", "opinions.give", _l("Assign to an office"), _WORK_CHECKED),
    Route("POST", "opinions.take_back", _l("Recall the topic"), _WORK),
    Route("POST", "opinions.reply", _l("Save the reply"), _WORK_EVER),
    Route("GET", "opinions.effects", _l("Effects on the plan"), _WORK_EVER),
    Route("GET", "opinions.effect", _l("See or change the effects"), _WORK_EVER),
    Route("POST", "opinions.change_effects", _l("Save this effect"), _lines(_DRAFTERS, Answer.CHECKED)),
    Route("GET", "opinions.report", _l("Round report"), _READ),
    Route("GET", "opinions.report_file", _l("Export a round's report"), _READ),
    Route("POST", "opinions.publish", _l("Publish this ended round"), _lines(_DRAFTERS, Answer.CHECKED)),
    Route("POST", "opinions.strike", _l("Redact personal data"), _lines(_DRAFTERS, Answer.CHECKED)),
    Route("POST", "opinions.list_undo", _l("Undo this import"), _WORK),
    Route("GET", "opinions.reasons", _l("Templates for reasons"), _WORK_EVER),
    Route("POST", "opinions.change_reasons", _l("Add or remove a template for reasons"), _WORK_EVER),
    Route("GET", "opinions.desk", _l("What is left to do with the opinions of a round"), _READ),
)
