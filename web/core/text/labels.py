"""Display labels for states, history entry kinds and other codes.

Each table maps a code to its translatable label, and `label` looks one up. A "body" is a committee or authority that
decides on a plan, and a decision's `word` is the label of the outcome that it chose.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import SYSTEM, RepairAct
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.calendar import Unit
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.plans.states import UPLOADED_FILE_ROLES, PlanLevel
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

if TYPE_CHECKING:
    from saanphaen.workflows.plans.queries.registers import DecisionView
    from saanphaen.workflows.plans.tracking.plan_status import Pending
    from saanphaen.workflows.processes.cycle_dates import CycleDate

TASK_STATES: dict[str, LazyString] = {
    "created": _l("unclaimed"),
    "assigned": _l("in progress"),
    "completed": _l("done"),
    "cancelled": _l("no longer needed"),
}
PROCESS_MESSAGES: dict[str, LazyString] = {
    "bundle-formed": _l("A batch of plans was closed"),
    "cluster-input": _l("A province's input for the cluster"),
    "cluster-addendum": _l("An input that came late, for the cluster"),
    "units-joined": _l("Units have joined the cycle"),
    "plans-joined": _l("Plans of further units are awaited"),
    "cycle-due-reissued": _l("A date of the cycle was rescheduled"),
    "plan-settled": _l("The review of a plan has ended"),
    "plan-submitted": _l("A plan was handed in"),
    "review-intake": _l("The intake of plans was opened or is complete"),
    "review-outcome": _l("The outcome of the review of a plan"),
}
"""Messages between the shipped processes, by the name that diagrams use."""
INSTANCE_STATES: dict[str, LazyString] = {
    "active": _l("running"),
    "suspended": _l("paused"),
    "completed": _l("finished"),
    "cancelled": _l("cancelled"),
}
# How a DMN decision table combines the results of its matching rules.
HIT_POLICIES: dict[str, LazyString] = {
    "UNIQUE": _l("At most one rule matches."),
    "ANY": _l("Several rules may match, but must give the same result."),
    "PRIORITY": _l("The matching rule with the highest-priority result is used."),
    "FIRST": _l("The first matching rule is used."),
    "COLLECT": _l("The results of all matching rules are used."),
    "COLLECT SUM": _l("The results of all matching rules are added up."),
    "COLLECT MIN": _l("The smallest result of the matching rules is used."),
    "COLLECT MAX": _l("The largest result of the matching rules is used."),
    "COLLECT COUNT": _l("The results of the matching rules are counted."),
    "RULE ORDER": _l("The results of all matching rules are used, in rule order."),
    "OUTPUT ORDER": _l("The results of all matching rules are used, highest priority first."),
}
HISTORY_KINDS: dict[str, LazyString] = {
    "instance_started": _l("Started"),
    "instance_completed": _l("Finished"),
    "instance_cancelled": _l("Cancelled"),
    "instance_suspended": _l("Paused"),
    "instance_resumed": _l("Resumed"),
    "agendas_united": _l("Plans were put into one task"),
    "instance_withdrawn": _l("Cancelled"),
    "cycle_joined": _l("Units have joined the cycle"),
    "instance_migrated": _l("Migrated to another process version"),
    "migration_undone": _l("Reverted to the previous version"),
    "instance_repaired": _l("Steps changed by an administrator"),
    "task_created": _l("Sent to whoever is responsible"),
    "task_claimed": _l("Claimed"),
    "task_released": _l("Released"),
    "task_assigned": _l("Reassigned"),
    "task_offered": _l("Offered to further positions"),
    "task_priority_changed": _l("Priority changed"),
    "task_escalated": _l("Escalated"),
    "task_due_changed": _l("Due date moved"),
    "task_completed": _l("Done"),
    "task_repeated": _l("Submission withdrawn"),
    "task_reopened": _l("Open again, because the action that closed it was withdrawn"),
    "task_cancelled": _l("No longer needed"),
    "incident_created": _l("Incident opened"),
    "incident_resolved": _l("Incident closed"),
    "message_received": _l("Answer arrived"),
    "timer_fired": _l("Time reached"),
}
DELAY_CAUSES: dict[str, LazyString] = {
    "circular": _l("Circular, forms or dates from the centre came late"),
    "agency_data": _l("Waiting for data from an agency"),
    "consultation": _l("Waiting for the consultation"),
    "quorum": _l("The committee has not met, or had no quorum"),
    "decision": _l("Waiting for a decision or signature"),
    "member_input": _l("Waiting for input from a member province"),
    "staff": _l("Post vacant, or its holder has just changed"),
    "disaster": _l("Disaster or emergency"),
    "system": _l("System or network outage"),
    "other": _l("Another cause"),
}
COUNTED_CAUSES: dict[str, LazyString] = DELAY_CAUSES | {"came_late": _l("overdue on arrival")}
DEADLINE_STATES: dict[str, LazyString] = {
    "running": _l("open"),
    "paused": _l("Paused by order"),
    "met": _l("Done in time"),
    "missed": _l("Done late"),
    "cancelled": _l("No longer needed"),
}
REQUEST_STATES: dict[str, LazyString] = {
    "waiting": _l("waiting for approval"),
    "approved": _l("approved and done"),
    "refused": _l("rejected"),
    "withdrawn": _l("request withdrawn"),
    "outdated": _l("out of date"),
}
OUTCOMES: dict[str, LazyString] = {
    "approve": _l("Approved"),
    "approve_with_observations": _l("Approved with observations"),
    "return": _l("Returned for changes"),
    "reject": _l("Not approved"),
    "no_change": _l("No change"),
    "agree": _l("Agreed"),
    "agree_in_principle": _l("Agreed in principle"),
    "note": _l("Noted"),
    "defer": _l("Deferred"),
    "disagree": _l("Passed on with a negative opinion"),
    "object": _l("Reconsideration requested"),
    "end": _l("Ended in this cycle"),
    "revise": _l("To be revised"),
    "sign": _l("Signed"),
    "recalled": _l("Withdrawn, to be decided again"),
    "skipped": _l("Skipped"),
    "submit": _l("Sent"),
    "close": _l("Closed"),
    "done": _l("Done"),
    "accept": _l("Accepted into this edition"),
    "carry_over": _l("Carried over to the next edition"),
}
CABINET_OUTCOMES: dict[str, LazyString] = OUTCOMES | {
    "approve": _l("Approved by cabinet"),
    "approve_with_observations": _l("Approved by cabinet with observations"),
}
"""The Cabinet's outcomes for plans. Thai uses different words for approval by the Cabinet and by a committee."""
PLAN_STATES: dict[str, LazyString] = {
    "planned": _l("not started"),
    "drafting": _l("being drafted"),
    "submitted": _l("under national review"),
    "returned": _l("returned for changes"),
    "approved": _l("approved, to be published"),
    "announced": _l("in force"),
    "unchanged": _l("kept unchanged"),
    "rejected": _l("not approved"),
    "superseded": _l("superseded registration"),
    "cancelled": _l("cancelled"),
}
# The statuses that pages show for a plan, which are more detailed than its stored state.
PLAN_STANDINGS: dict[str, LazyString] = PLAN_STATES | {
    "upcoming": _l("published, not yet in force"),
    "resolved": _l("passed, waiting for the circular"),
    "skipped_awaiting_circular": _l("review step skipped, waiting for the circular"),
    "skipped_to_publish": _l("review step skipped, to be published"),
    "skipped_published": _l("published with a review step skipped"),
    "refused": _l("not approved, back with its unit"),
    "deferred": _l("postponed to the next meeting"),
}
CYCLE_STATES: dict[str, LazyString] = {
    "preparing": _l("being prepared"),
    "issued": _l("under way"),
    "registered": _l("registered from paper"),
    "closed": _l("closed"),
    "cancelled": PLAN_STATES["cancelled"],
}
CYCLE_KINDS: dict[str, LazyString] = {
    "new_plan": _l("new five-year plan"),
    "revision": _l("yearly revised edition"),
    "action_plan": _l("annual action plan"),
}
# How a plan is doing against its deadlines.
STANDINGS: dict[str, LazyString] = {
    "late": _l("Late"),
    "came_late": COUNTED_CAUSES["came_late"],
    "due_soon": _l("Due soon"),
    "on_time": _l("On time"),
    "waiting": _l("Nothing open"),
    "review_skipped": PLAN_STANDINGS["skipped_published"],
    "done": PLAN_STATES["announced"],
    "rejected": PLAN_STATES["rejected"],
    "cancelled": PLAN_STATES["cancelled"],
}
EDITION_STATES: dict[str, LazyString] = {
    "draft": _l("draft"),
    "submitted": _l("submitted"),
    "decided": _l("decided on"),
    "signed": _l("signed for submission"),
    "returned": _l("returned to its writers"),
    "rejected": _l("was not approved"),
}
FILE_ROLES: dict[str, LazyString] = {
    "plan": _l("Plan document"),
    "forms": _l("Forms จ.1 and จ.1-1"),
    "minutes": _l("Minutes of the meeting"),
    "survey": _l("Survey report"),
    "attendance": _l("Sign-in sheet or list of people"),
    "opinions": _l("Individual opinion forms"),
    "attachment": _l("Other attachment"),
    "content": _l("Plan content"),
}
_CLUSTER_FILE_ROLES: dict[str, LazyString] = FILE_ROLES | {"forms": _l("Forms กจ.1 and กจ.1-1")}
UPLOADED_ROLES: dict[str, LazyString] = {role: FILE_ROLES[role] for role in UPLOADED_FILE_ROLES}
BODIES: dict[str, LazyString] = {
    "province_committee": _l("Provincial committee (ก.บ.จ.)"),
    "cluster_committee": _l("Cluster committee (ก.บ.ก.)"),
    "governor": _l("Governor"),
    "cluster_head": _l("Head of the cluster"),
    "central_team": _l("Central Integration Team"),
    "regional_subcommittee": _l("Regional sub-committee (อ.ก.น.บ.)"),
    "policy_committee": _l("Policy committee (ก.น.บ.)"),
    "cabinet": _l("Cabinet"),
}
# The sources of remarks on a plan.
REMARKERS: dict[str, LazyString] = {**BODIES, "consultation": _l("Consultation")}
HOLIDAY_KINDS: dict[str, LazyString] = {
    "annual": _l("every year"),
    "substitution": _l("substitute holiday"),
    "special": _l("special, by cabinet"),
    "regional": _l("regional or provincial"),
    "awaited": _l("not announced yet"),
}
UNIT_KINDS: dict[str, LazyString] = {
    "nation": _l("Nation"),
    "region": _l("Region"),
    "cluster": _l("Cluster"),
    "province": _l("Province"),
    "agency": _l("Government office"),
    "district": _l("District office"),
    "local": _l("Local government"),
    "civil": _l("Civil society organisation"),
    "business": _l("Private-sector organisation"),
}
SECTORS: dict[str, LazyString] = {
    "central": _l("Central agencies"),
    "regional": _l("Agencies in the province"),
    "local": _l("Local governments"),
    "state": _l("Other government bodies"),
    "civil": _l("Civil society"),
    "business": _l("Private business"),
    "citizen": _l("Citizens"),
}
PRESENCES: dict[str, LazyString] = {
    "attended": _l("attended"),
    "represented": _l("sent a representative"),
    "absent": _l("did not attend"),
}
# The answers that planners can give to an opinion from a consultation.
DISPOSITIONS: dict[str, LazyString] = {
    "accepted": _l("accepted"),
    "partly": _l("accepted in part"),
    "passed_on": _l("referred to an office"),
    "declined": _l("not accepted"),
    "noted": _l("noted with thanks"),
}
PLAIN_DISPOSITIONS: dict[str, LazyString] = {  # To the public, "รับ" alone means only "received".
    **DISPOSITIONS,
    "accepted": _l("taken up"),
    "partly": _l("taken up in part"),
    "declined": _l("not taken up"),
}
# The reasons for which a moderator can withhold an opinion.
GROUNDS: dict[str, LazyString] = {
    "personal": _l("It contains someone's personal data"),
    "sensitive": _l("It reveals somebody's health, faith or other sensitive matters"),
    "abuse": _l("It insults or defames somebody"),
    "threat": _l("It threatens somebody"),
    "mistake": _l("An official entered it twice, or by mistake"),
    "spam": _l("It is advertising, or was sent by a program"),
}
OPINION_CHANNELS: dict[str, LazyString] = {
    "public": _l("Public website"),
    "invited": _l("Reply of an invited party"),
    "meeting": _l("Said at a meeting"),
    "paper": _l("Paper form"),
    "line": _l("Message in LINE"),
    "agency": _l("Letter from an agency"),
}
CHANNELS: dict[str, LazyString] = {
    "onsite": _l("in person"),
    "online": _l("online"),
    "hybrid": _l("in person and online"),
    "before": _l("in writing, before the meeting"),
    "meeting": _l("at the meeting"),
}
FORUM_NOTES: dict[str, LazyString] = {
    "for_whom": _l("Who may come"),
    "joining": _l("How to get there or join"),
    "assistance": _l("Interpreters and access"),
    "other_ways": _l("Other ways to give an opinion"),
}
REMARK_STANDINGS: dict[str, LazyString] = {
    "open": _l("not answered"),
    "carried": _l("carried over"),
    "answered": _l("answer given"),
    "new": _l("for the next edition"),
}
# Why a remark was carried over to the next edition of a plan.
CARRIED_BY: dict[str, LazyString] = {
    "drafters": _l("Carried over by the unit"),
    "no_change": _l("Carried over, as the plan was not revised"),
    "end": _l("Carried over, as the plan ended without an announcement"),
    "announcement": _l("Still open when the plan was announced"),
}
IN_TIME_BUT_CLOSED = _l("in time, but the cluster had closed its inputs before")
# The states of a province's input to the plan of its cluster of provinces.
INPUT_STATES: dict[str, LazyString] = {
    "offered": _l("has offered projects, and may offer more"),
    "received": _l("received"),
    "addendum": _l("came after the closing, to be considered as an addendum"),
    "accepted": _l("addendum taken into this edition"),
    "carried_over": _l("kept for an addendum or the next edition"),
}


def label(table: dict[str, LazyString], code: object) -> str:
    """Return the label for a code, or the code itself if it has none."""
    return str(table.get(str(code), code))


def file_role(role: object, level: str) -> str:
    """Return the label of a file role in a provincial or cluster plan."""
    return label(_CLUSTER_FILE_ROLES if level == PlanLevel.CLUSTER else FILE_ROLES, role)


def file_roles(roles: Iterable[object], level: str) -> str:
    """Return the labels of several file roles, separated by commas."""
    return ", ".join(file_role(role, level) for role in roles)


def decision_word(decision: DecisionView) -> str:
    """Return the outcome label that the deciding body chose, or the standard label if none was stored."""
    if decision.is_receipt:
        return str(_("receipt recorded by the system"))
    return word_of(decision.body if decision.subject == "plan" else "", decision.outcome, decision.word)


def decision_outcome_label(decision: DecisionView) -> str:
    """Return the chosen outcome. If it has no translation, English readers get the standard term before it."""
    chosen = decision_word(decision)
    usual = decision_word(replace(decision, word=""))
    return chosen if language() == "th" or not has_thai(chosen) else f"{usual} ({chosen})"


def word_of(body: str, outcome: str, word: str) -> str:
    """Return the translated label that a body chose for its outcome on a plan, or else the standard label."""
    return translated(word) or label(CABINET_OUTCOMES if body == "cabinet" else OUTCOMES, outcome)


def pending_step_label(pending: Pending) -> str:
    """Return the name of the step that a plan is waiting for. Other offices' steps use their calendar name."""
    return translated(pending.name or CALENDAR_NAMES.get(pending.step, pending.step))


def history_entry_label(
    kind: str, actor: str, kinds: dict[str, LazyString] = HISTORY_KINDS, *, details: Mapping[str, Any] | None = None
) -> str:
    """Return the label of a history entry.

    The system repairs an instance only when a body withdraws a decision or agendas are merged, so those repairs get
    their own labels. Any other label says what was done, and never "repaired", because the step may fail again.
    """
    from saanphaen.workflows.plans.review.agendas import AGENDAS_MERGED_AUDIT_KIND, MERGE_REASON

    details = details or {}
    repair_actions = {step["act"] for step in details.get("steps", ())} if kind == "instance_repaired" else set()
    if repair_actions == {RepairAct.RETRY} or (kind == "incident_resolved" and details.get("retried")):
        return str(_("Tried again"))
    if repair_actions == {RepairAct.END}:
        return str(_("Ended by an administrator"))
    if kind == "instance_repaired" and actor == SYSTEM.id:
        return (
            label(HISTORY_KINDS, AGENDAS_MERGED_AUDIT_KIND)
            if details.get("reason") == MERGE_REASON
            else str(_("A decision was withdrawn"))
        )
    if repair_actions - {RepairAct.RETRY} == {RepairAct.SET}:
        return str(_("Data changed by an administrator"))
    return label(kinds, kind)


def shown_reason(reason: object) -> str:
    """Return a typed reason unchanged, and an automatic reason for giving work back in the reader's language."""
    from saanphaen.workflows.deadlines.conversation.return_requests import GIVEN_BACK_REASON
    from saanphaen.workflows.organization.delegation.moved_tasks import BACK_FROM_ABSENCE

    if reason == BACK_FROM_ABSENCE:
        return str(_("Its owner is back at work"))
    return str(_("The recipient gave the work back on request") if reason == GIVEN_BACK_REASON else reason or "")


def is_left_by_caller(reason: object) -> bool:
    """Return whether a called process ended because its caller continued or ended."""
    return reason == "caller_left"


def describe_instance_end(state: str, reason: str | None) -> str:
    """Describe how a process instance ended."""
    if is_left_by_caller(reason):
        return str(_("This part ended early, because the main process no longer waits for it"))
    return label(INSTANCE_STATES, state)


def outcome_word(details: Mapping[str, object], step: str = "") -> str:
    """Return the outcome label of a history entry, or "" if it only repeats the name of the step."""
    outcome = details.get("outcome")
    stored_labels = details.get("words")
    stored_label = stored_labels.get(outcome) if isinstance(stored_labels, Mapping) else None
    outcome_label = str(stored_label or label(OUTCOMES, outcome)) if outcome else ""
    return "" if outcome_label == step else outcome_label


def describe_cycle_date(date: CycleDate) -> str:
    """Describe a date in a cycle's calendar as the name of a step, or as a number of days before or after it."""
    step = translated(CALENDAR_NAMES.get(date.step, date.step))
    distance = date.distance
    if distance is None or not distance.number:
        return step
    number = abs(distance.number)
    if distance.unit is Unit.WORKING:
        days = ngettext("%(num)d working day", "%(num)d working days", number)
    else:
        days = ngettext("%(num)d day", "%(num)d days", number)
    if distance.number < 0:
        return str(_("%(days)s before “%(step)s”", days=days, step=step))
    return str(_("%(days)s after “%(step)s”", days=days, step=step))


def closed_up(sentence: str, body: str) -> str:
    """Remove the spaces around a body's Thai name in a sentence. Spaces beside an abbreviation are kept."""
    name = str(label(BODIES, body))
    if re.fullmatch(r"[ก-๎]+", name.partition(" ")[0]):
        sentence = sentence.replace(f" {name}", name)
    return sentence.replace(f"{name} ", name) if re.fullmatch(r"[ก-๎]+", name.rpartition(" ")[2]) else sentence
