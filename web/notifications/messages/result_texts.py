"""The texts for decisions on plans: the result, its reason and the recipient's next step.

They are built from a notification's stored "facts". `body` is the committee or official who decided, and `word` its own
label for the outcome. `check` names an added review step that returned the plan, and `signed` a task that was done in
the recipient's name. `beside` is the advice for a unit with a related plan, and `named` holds the first few remarks.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text import labels
from saanphaen.web.core.text.dispatch import dispatch_instruction
from saanphaen.web.core.text.formatting import weekday_date
from saanphaen.web.core.text.years import format_year
from saanphaen.web.notifications.messages.new_task_texts import format_reason_note, shorten_to_line
from saanphaen.workflows.core.form_values import day, number, rows, text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.rules.correction_notes import CORRECTION_ADDED
from saanphaen.workflows.plans.states import DocumentState, InputState
from saanphaen.workflows.plans.tracking.decision_notifications import MissedCutoff, NextAction, RelatedPlanAction

_WITHOUT_A_BODY: dict[str, LazyString] = {
    DocumentState.ANNOUNCED: _l("The plan of %(unit)s has been announced."),
    DocumentState.UNCHANGED: _l("The plan of %(unit)s will not be revised this year."),
    DocumentState.REJECTED: _l("The plan of %(unit)s was not approved, and ends in this cycle."),
    DocumentState.CANCELLED: _l("The plan of %(unit)s has been cancelled."),
    DecisionOutcome.OBJECT: _l("%(unit)s has asked for the decision not to approve its plan to be reconsidered."),
    CORRECTION_ADDED: _l("A correction note was added to the committee's resolution on the plan of %(unit)s."),
    InputState.ACCEPTED: _l("%(unit)s has accepted your province's late input for this edition."),
    InputState.CARRIED_OVER: _l("%(unit)s keeps the input of your province for an addendum or the next edition."),
    MissedCutoff.INPUTS: _l("%(unit)s has closed input collection without your province's input."),
    MissedCutoff.INTAKE: _l("The national desk has closed the intake without the plan of %(unit)s."),
}
_NEXT_STEP_TEXTS: dict[str, LazyString] = {
    NextAction.REVISE: _l("The unit starts the revised edition."),
    NextAction.SIGN_UNCHANGED: _l("The letter stating this needs to be signed."),
    NextAction.SIGN: _l("The plan now needs to be signed and handed in."),
    NextAction.CORRECT: _l("The unit has to correct the plan and send it again."),
    NextAction.ANSWER_REJECTION: _l("The unit has to say whether it revises the plan, objects, or lets it end."),
    NextAction.NEXT_MEETING: _l("The plan comes to the next meeting; it need not be sent again."),
    NextAction.DECIDES_AGAIN: _l("The body will decide again; until then the unit need not do anything."),
    NextAction.NEXT_BODY: _l("The plan moves on to the next body; it need not be sent again."),
    NextAction.CIRCULATE: _l(
        "The national desk announces the resolution by circular; then the unit announces the plan."
    ),
    NextAction.ANNOUNCE: _l("The unit announces the plan when the circular has come."),
    NextAction.ANNOUNCE_NOW: _l("The unit can now announce the plan."),
    NextAction.FOLLOW: _l("Please align projects and budget requests with it."),
    NextAction.KEEP: _l("Please continue with the plan in force."),
    NextAction.WATCH_REMARKS: _l("Follow them under “Open remarks” on the cycle page."),
    NextAction.SEND_ADDENDUM: _l("You can still send it; the cluster will accept it or keep it for an addendum."),
    NextAction.OFFERS_ANSWERED: _l("The cluster responds separately to each project offered from your plan."),
    NextAction.NEXT_BUNDLE: _l(
        "The plan will join a later batch once it is handed in and screened. Its due dates do not change."
    ),
    NextAction.FORWARD_NOTE: _l("If you have already sent the resolution to anyone, please send them the note too."),
    NextAction.NOTHING: _l("No action is needed."),
}
_RELATED_PLAN_TEXTS: dict[str, LazyString] = {
    RelatedPlanAction.CHECK_SHARED: _l(
        "Please check with that unit whether projects that your plans share are affected."
    ),
    RelatedPlanAction.GO_ON: _l("Your own plan continues as before. No action is needed."),
}
_SEVERAL_RELATED_PLANS_TEXTS: dict[str, LazyString] = {
    **_RELATED_PLAN_TEXTS,
    RelatedPlanAction.CHECK_SHARED: _l(
        "Where a plan is sent back or not approved, please check the projects that you share."
    ),
}


def result_headline(facts: Mapping[str, object], unit: str, *, substitute: str = "") -> str:
    """Return the result as an email subject. `substitute` names a person who decided on the body's behalf."""
    body = text(facts, "body")
    outcome = text(facts, "outcome")
    if results := rows(facts.get("results")):
        sentence = ngettext(
            "%(body)s has decided on %(num)d provincial plan in your cluster.",
            "%(body)s has decided on %(num)d provincial plans in your cluster.",
            len(results),
            body=substitute or labels.label(labels.BODIES, body),
        )
        return str(sentence) if substitute else labels.closed_up(sentence, body)
    if text(facts, "check") or text(facts, "signed"):
        return _step_headline(facts, unit, substitute)
    if not body:
        return str(_WITHOUT_A_BODY[outcome]) % {"unit": unit}
    if (body, outcome, text(facts, "next")) == (DecisionBody.CENTRAL_TEAM, DecisionOutcome.NOTE, NextAction.NOTHING):
        return str(
            _(
                "The system has recorded the receipt of the letter stating that %(unit)s will not revise its plan.",
                unit=unit,
            )
        )
    placeholders = {"body": substitute or labels.label(labels.BODIES, body), "unit": unit}
    placeholders["outcome"] = labels.word_of(body, outcome, text(facts, "word"))
    if outcome == DecisionOutcome.SKIPPED:
        placeholders["outcome"] = text(facts, "skipped_by") or placeholders["outcome"]
        return str(_("The plan of %(unit)s continues without the decision of %(body)s: %(outcome)s.", **placeholders))
    if outcome == DecisionOutcome.RECALLED:
        sentence = _("%(body)s has withdrawn its result on the plan of %(unit)s.", **placeholders)
    elif facts.get("corrected"):
        sentence = _("%(body)s has corrected its record on the plan of %(unit)s: “%(outcome)s”.", **placeholders)
    else:
        sentence = _("Decision by %(body)s on the plan of %(unit)s: “%(outcome)s”.", **placeholders)
    return str(sentence) if substitute else labels.closed_up(sentence, body)


def _step_headline(facts: Mapping[str, object], unit: str, substitute: str) -> str:
    """Describe a result that is not stored as a decision: an added step, or a task done for the recipient."""
    outcome = text(facts, "outcome")
    outcome_label = labels.word_of("", outcome, text(facts, "word")) if outcome else ""
    if check := text(facts, "check"):
        check_placeholders = {"step": check, "unit": unit, "outcome": outcome_label}
        return str(_("The step “%(step)s” has sent the plan of %(unit)s back: “%(outcome)s”.", **check_placeholders))
    placeholders = {"who": substitute or _("Your substitute"), "step": text(facts, "signed"), "unit": unit}
    sentence = str(_("%(who)s has done “%(step)s” in your name, for the plan of %(unit)s.", **placeholders))
    if facts.get("paper"):
        sentence = _(
            "“%(step)s” was recorded from paper for the plan of %(unit)s.", step=placeholders["step"], unit=unit
        )
    return " ".join([sentence, _("Result: “%(outcome)s”.", outcome=outcome_label)]) if outcome_label else sentence


def describe_plan_result(facts: Mapping[str, object], unit: str) -> str:
    """Describe a result together with its consequences."""
    edition = number(facts, "edition")
    related_advice = text(facts, "beside")
    headline = result_headline(facts, unit, substitute=text(facts, "substitute"))
    if results := rows(facts.get("results")):
        result_list = " · ".join(_describe_meeting_result(text(facts, "body"), result) for result in results)
        return f"{headline} {result_list} · {_SEVERAL_RELATED_PLANS_TEXTS[related_advice]}"
    if (text(facts, "check") or text(facts, "signed")) and facts.get("withdrawn"):
        return f"{headline} {_('This result has since been withdrawn.')}"
    sentences = [
        headline,
        _("(edition %(number)s)", number=edition) if edition else "",
        f"({source})" if (source := text(facts, "provenance")) else "",
        _("This was done in your name.") if facts.get("for_you") else "",
        _("A review step was skipped.") if facts.get("review_skipped") else "",
        _describe_open_remarks(facts),
        _describe_submission(facts) or _describe_next_step(facts),
        *([_RELATED_PLAN_TEXTS[related_advice]] if related_advice else _describe_obligations(facts)),
    ]
    return " ".join(str(part) for part in sentences if part)


def _describe_next_step(facts: Mapping[str, object]) -> LazyString:
    """Describe the next step. After a skipped decision, there is no resolution to circulate."""
    next_step = text(facts, "next")
    return _NEXT_STEP_TEXTS[
        NextAction.ANNOUNCE
        if (next_step, facts.get("outcome")) == (NextAction.CIRCULATE, DecisionOutcome.SKIPPED)
        else next_step
    ]


def _describe_submission(facts: Mapping[str, object]) -> str:
    """Describe a submission by signature, with the number of the official letter, or return ""."""
    if facts.get("office_sends"):
        return dispatch_instruction(None)
    if letter := text(facts, "letter"):
        return str(_("The plan was submitted under letter no. %(number)s.", number=letter))
    return str(_("The plan was submitted.")) if "letter" in facts else ""


def _describe_meeting_result(body: str, result: Mapping[str, object]) -> str:
    """Return one of the results of a meeting."""
    outcome_label = labels.word_of(body, text(result, "outcome"), text(result, "word"))
    reason = format_reason_note(result)
    return f"{text(result, 'unit')} “{outcome_label}”" + (f" ({reason})" if reason else "")


def _quote_remarks(facts: Mapping[str, object], count: int) -> str:
    """Quote the beginning of the first few remarks, or return "" if the message includes none."""
    remarks = facts.get("named")
    quotes = [f"“{shorten_to_line(str(remark))}”" for remark in remarks] if isinstance(remarks, list) else []
    if quotes and count > len(quotes):
        quotes.append(ngettext("and %(num)d more remark", "and %(num)d more remarks", count - len(quotes)))
    return " ".join(quotes)


def _describe_open_remarks(facts: Mapping[str, object]) -> str:
    """Describe how many remarks are still open at the announcement, quoting the first few."""
    count = number(facts, "stay_open")
    if not count:
        return ""
    return str(
        ngettext(
            "%(num)d remark stays open: %(remarks)s.",
            "%(num)d remarks stay open: %(remarks)s.",
            count,
            remarks=_quote_remarks(facts, count),
        )
    )


def _describe_obligations(facts: Mapping[str, object]) -> Iterator[str]:
    """Yield what the unit has to send or answer, and by when."""
    count = number(facts, "remarks")
    due_day = day(facts, "fix_by")
    is_postponed = text(facts, "next") == NextAction.NEXT_MEETING
    if due_day and not is_postponed:
        yield _("It must be handed in again by %(date)s.", date=weekday_date(due_day))
    if count:
        yield ngettext("There is %(num)d remark to answer.", "There are %(num)d remarks to answer.", count)
        yield _quote_remarks(facts, count)
    if count and is_postponed and due_day:
        yield _("The unit answers on the plan page by %(date)s.", date=weekday_date(due_day))
    elif count and is_postponed:
        yield _("The unit answers on the plan page before that meeting.")
    elif count and text(facts, "next") == NextAction.CORRECT:
        yield _("The answer is due in the corrected edition.")
    elif year := number(facts, "due_year"):
        yield _("The answer is due in the edition for fiscal year %(year)s.", year=format_year(year))
