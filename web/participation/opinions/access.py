"""The access table of the opinion pages, which states each role's expected response at each route.

`YES` means success, `CHECKED` that access is allowed but the input is invalid (422), `CONFLICT` 409 and `UNKNOWN` 404.
Held opinions are those that await moderation.
"""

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
    SIGNED_IN,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    plan_action_lines,
    under_heading,
)

_UNIT_STAFF: Final = {
    AccessTarget.OWN_PLAN: PROVINCE,
    AccessTarget.FINISHED_PLAN: PROVINCE,
    AccessTarget.CLUSTERS_PLAN: CLUSTER,
}
_DRAFTERS: Final = {
    AccessTarget.OWN_PLAN: PLANNERS,
    AccessTarget.FINISHED_PLAN: PLANNERS,
    AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS,
}


def _access_rules(
    allowed_roles: Mapping[AccessTarget, frozenset[str]],
    response: ExpectedResponse = ExpectedResponse.YES,
    *,
    response_if_ended: ExpectedResponse = ExpectedResponse.YES,
) -> tuple[AccessLine, ...]:
    """Return access rules in which the allowed roles get `response`, or `response_if_ended` after the round."""
    rules = (
        replace(
            rule,
            answers={
                response if original is ExpectedResponse.YES else original: roles
                for original, roles in rule.answers.items()
            },
        )
        for rule in plan_action_lines(allowed_roles, *PLANS, ends=response_if_ended)
    )
    return (*rules, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN))


_READ: Final = _access_rules(
    {plan: _UNIT_STAFF.get(plan, NOBODY) | (VISIBLE_TO[plan] & (NATION | REGION)) for plan in PLANS}
)
_READ_HELD: Final = _access_rules({plan: _UNIT_STAFF.get(plan, NOBODY) | AUDITORS for plan in PLANS})
_EDIT: Final = _access_rules(_DRAFTERS, response_if_ended=ExpectedResponse.CONFLICT)
_EDIT_CHECKED: Final = _access_rules(_DRAFTERS, ExpectedResponse.CHECKED, response_if_ended=ExpectedResponse.CONFLICT)
_EDIT_UNKNOWN: Final = _access_rules(_DRAFTERS, ExpectedResponse.UNKNOWN, response_if_ended=ExpectedResponse.CONFLICT)
_EDIT_ANY_TIME_CHECKED: Final = _access_rules(
    _DRAFTERS, ExpectedResponse.CHECKED, response_if_ended=ExpectedResponse.CHECKED
)
_EDIT_ANY_TIME: Final = _access_rules(_DRAFTERS)

ROUTES: Final = under_heading(
    "plans",
    Route("GET", "opinions.announce", _l("Publicise"), _READ),
    Route("POST", "opinions.save_forum", _l("Notes on a forum for the public"), _EDIT),
    Route("GET", "opinions.bring", _l("Import opinions"), _EDIT),
    Route("POST", "opinions.list_submit", _l("Preview the list"), _EDIT_CHECKED),
    Route("GET", "opinions.list_show", _l("Preview the list"), _EDIT_UNKNOWN),
    Route("POST", "opinions.list_take", _l("Import into the register"), _EDIT_UNKNOWN),
    Route("GET", "opinions.template", _l("Blank list to fill in (Excel)"), _EDIT_ANY_TIME),
    Route("GET", "opinions.export", _l("Export the opinion register"), _READ),
    Route("GET", "opinions.key", _l("Enter opinions"), _EDIT),
    Route("POST", "opinions.key_in", _l("Enter opinions"), _EDIT_CHECKED),
    Route("GET", "opinions.keyed", _l("Entered and imported opinions"), _EDIT_ANY_TIME),
    Route("GET", "opinions.keyed_one", _l("Correct the entry"), _EDIT),
    Route("POST", "opinions.correct_keyed", _l("Correct the entry"), _EDIT_CHECKED),
    Route("POST", "opinions.give_slips", _l("Print the receipt"), _EDIT_ANY_TIME),
    Route("GET", "opinions.slips", _l("Printable receipts"), _EDIT_ANY_TIME),
    Route("GET", "opinions.sort", _l("Sort into topics"), _EDIT),
    Route("POST", "opinions.sort_page", _l("Sort as chosen"), _EDIT_CHECKED),
    Route("POST", "opinions.undo_sorting", _l("Undo this sorting"), _EDIT),
    Route("GET", "opinions.near_copies", _l("Sets of near-duplicates"), _EDIT),
    Route("POST", "opinions.join_copies", _l("Group selected"), _EDIT_CHECKED),
    Route("POST", "opinions.join_group", _l("Group selected"), _EDIT),
    Route("GET", "opinions.comparing", _l("Sets of near-duplicates"), _EDIT),
    Route("POST", "opinions.compare_now", _l("Compare now"), _EDIT),
    Route("GET", "opinions.held", _l("Held for review"), _READ_HELD),
    Route("POST", "opinions.judge", _l("Review selected"), _EDIT_ANY_TIME_CHECKED),
    Route("GET", "opinions.release", _l("Publish texts"), _EDIT_ANY_TIME),
    Route("POST", "opinions.release_texts", _l("Publish texts"), _EDIT_ANY_TIME),
    Route("GET", "opinions.index", _l("Consultation rounds"), page_lines(SIGNED_IN)),
    Route("GET", "opinions.register", _l("Register of opinions"), _READ),
    Route("POST", "opinions.put", _l("Sort selected"), _EDIT_CHECKED),
    Route("POST", "opinions.by_object", _l("Make one topic for each part"), _EDIT),
    Route("GET", "opinions.group", _l("A topic with its opinions; also for the office that was given it"), _READ),
    Route("POST", "opinions.answer", _l("Answer a topic; also by the office that was given it"), _EDIT_CHECKED),
    Route("GET", "opinions.single", _l("Answer individually"), _EDIT),
    Route("POST", "opinions.answer_single", _l("Answer individually"), _EDIT_CHECKED),
    Route("POST", "opinions.rename", _l("Rename the topic"), _EDIT_CHECKED),
    Route("POST", "opinions.take_out", _l("Remove opinions from a topic"), _EDIT),
    Route("POST", "opinions.merge", _l("Merge into another topic"), _EDIT_CHECKED),
    Route("POST", "opinions.remove", _l("Remove the topic"), _EDIT),
    Route("POST", "opinions.give", _l("Assign to an office"), _EDIT_CHECKED),
    Route("POST", "opinions.take_back", _l("Recall the topic"), _EDIT),
    Route("POST", "opinions.reply", _l("Save the reply"), _EDIT_ANY_TIME),
    Route("GET", "opinions.effects", _l("Effects on the plan"), _EDIT_ANY_TIME),
    Route("GET", "opinions.effect", _l("See or change the effects"), _EDIT_ANY_TIME),
    Route(
        "POST", "opinions.change_effects", _l("Save this effect"), _access_rules(_DRAFTERS, ExpectedResponse.CHECKED)
    ),
    Route("GET", "opinions.report", _l("Round report"), _READ),
    Route("GET", "opinions.report_file", _l("Export a round's report"), _READ),
    Route(
        "POST", "opinions.publish", _l("Publish this ended round"), _access_rules(_DRAFTERS, ExpectedResponse.CHECKED)
    ),
    Route("POST", "opinions.strike", _l("Redact personal data"), _access_rules(_DRAFTERS, ExpectedResponse.CHECKED)),
    Route("POST", "opinions.list_undo", _l("Undo this import"), _EDIT),
    Route("GET", "opinions.reasons", _l("Templates for reasons"), _EDIT_ANY_TIME),
    Route("POST", "opinions.change_reasons", _l("Add or remove a template for reasons"), _EDIT_ANY_TIME),
    Route("GET", "opinions.desk", _l("What is left to do with the opinions of a round"), _READ),
)
