"""Results in words: what was decided on a plan, why, and what follows for the reader."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text import labels
from web.core.text.formatting import weekday_date
from web.notifications.messages.new_task_texts import in_short, say_reason
from workflows.core.form_values import day, number, rows, text
from workflows.organization.bodies import Body, Outcome
from workflows.plans.states import DocumentState, InputState
from workflows.plans.tracking.decision_notifications import Beside, Closed, Next

_WITHOUT_A_BODY: dict[str, LazyString] = {
    DocumentState.ANNOUNCED: _l("The plan of %(unit)s has been announced."),
    DocumentState.UNCHANGED: _l("The plan of %(unit)s will not be revised this year."),
    DocumentState.REJECTED: _l("The plan of %(unit)s was not approved, and ends in this cycle."),
    Outcome.OBJECT: _l("%(unit)s has asked for the decision not to approve its plan to be reconsidered."),
    InputState.ACCEPTED: _l("%(unit)s has accepted your province's late input for this edition."),
    InputState.CARRIED_OVER: _l("%(unit)s keeps the input of your province for an addendum or the next edition."),
    Closed.INPUTS: _l("%(unit)s has closed input collection without your province's input."),
    Closed.INTAKE: _l("The national desk has closed the intake without the plan of %(unit)s."),
}
_NEXT: dict[str, LazyString] = {
    Next.REVISE: _l("The unit starts the revised edition."),
    Next.SIGN_UNCHANGED: _l("The letter stating this needs to be signed."),
    Next.SIGN: _l("The plan now needs to be signed and handed in."),
    Next.CORRECT: _l("The unit has to correct the plan and send it again."),
    Next.ANSWER_REJECTION: _l("The unit has to say whether it revises the plan, objects, or lets it end."),
    Next.NEXT_MEETING: _l("The plan comes to the next meeting; it need not be sent again."),
    Next.DECIDES_AGAIN: _l("The body will decide again; until then the unit need not do anything."),
    Next.NEXT_BODY: _l("The plan moves on to the next body; it need not be sent again."),
    Next.CIRCULATE: _l("The national desk announces the resolution by circular; then the unit announces the plan."),
    Next.ANNOUNCE: _l("The unit announces the plan when the circular has come."),
    Next.ANNOUNCE_NOW: _l("The unit can now announce the plan."),
    Next.FOLLOW: _l("Please align projects and budget requests with it."),
    Next.KEEP: _l("Please continue with the plan in force."),
    Next.WATCH_REMARKS: _l("Follow them under “Open remarks” on the cycle page."),
    Next.SEND_ADDENDUM: _l("You can still send it; the cluster will accept it or keep it for an addendum."),
    Next.OFFERS_ANSWERED: _l("The cluster responds separately to each project offered from your plan."),
    Next.NEXT_BUNDLE: _l(
        "The plan will join a later batch once it is handed in and screened. Its due dates do not change."
    ),
    Next.NOTHING: _l("No action is needed."),
}
_BESIDE: dict[str, LazyString] = {
    Beside.CHECK_SHARED: _l("Please check with that unit whether projects that your plans share are affected."),
    Beside.GO_ON: _l("Your own plan continues as before. No action is needed."),
}
_OF_SEVERAL: dict[str, LazyString] = {
    **_BESIDE,
    Beside.CHECK_SHARED: _l("Where a plan is sent back or not approved, please check the projects that you share."),
}


def name_result(facts: Mapping[str, object], unit: str, *, who: str = "") -> str:
    """Return the result alone, short enough for the subject of a letter; `who` has decided in the place of the body."""
    body, outcome = text(facts, "body"), text(facts, "outcome")
    if results := rows(facts.get("results")):
        told = ngettext(
            "%(body)s has decided on %(num)d provincial plan in your cluster.",
            "%(body)s has decided on %(num)d provincial plans in your cluster.",
            len(results),
            body=who or labels.label(labels.BODIES, body),
        )
        return str(told) if who else labels.closed_up(told, body)
    if text(facts, "check") or text(facts, "signed"):
        return _name_step(facts, unit, who)
    if not body:
        return str(_WITHOUT_A_BODY[outcome]) % {"unit": unit}
    if (body, outcome, text(facts, "next")) == (Body.CENTRAL_TEAM, Outcome.NOTE, Next.NOTHING):
        return str(
            _(
                "The system has recorded the receipt of the letter stating that %(unit)s will not revise its plan.",
                unit=unit,
            )
        )
    said = {"body": who or labels.label(labels.BODIES, body), "unit": unit}
    said["outcome"] = labels.word_of(body, outcome, text(facts, "word"))
    if outcome == Outcome.SKIPPED:
        said["outcome"] = text(facts, "skipped_by") or said["outcome"]
        return str(_("The plan of %(unit)s continues without the decision of %(body)s: %(outcome)s.", **said))
    if outcome == Outcome.RECALLED:
        told = _("%(body)s has withdrawn its result on the plan of %(unit)s.", **said)
    elif facts.get("corrected"):
        told = _("%(body)s has corrected its record on the plan of %(unit)s: “%(outcome)s”.", **said)
    else:
        told = _("Decision by %(body)s on the plan of %(unit)s: “%(outcome)s”.", **said)
    return str(told) if who else labels.closed_up(told, body)


def _name_step(facts: Mapping[str, object], unit: str, who: str) -> str:
    """Return the result of a task of which no decision is kept: an added step, or what was signed for the reader."""
    outcome = text(facts, "outcome")
    word = labels.word_of("", outcome, text(facts, "word")) if outcome else ""
    if check := text(facts, "check"):
        chosen = {"step": check, "unit": unit, "outcome": word}
        return str(_("The step “%(step)s” has sent the plan of %(unit)s back: “%(outcome)s”.", **chosen))
    done = {"who": who or _("Your substitute"), "step": text(facts, "signed"), "unit": unit}
    told = str(_("%(who)s has done “%(step)s” in your name, for the plan of %(unit)s.", **done))
    if facts.get("paper"):
        told = _("“%(step)s” was recorded from paper for the plan of %(unit)s.", step=done["step"], unit=unit)
    return " ".join([told, _("Result: “%(outcome)s”.", outcome=word)]) if word else told


def say_result(facts: Mapping[str, object], unit: str) -> str:
    """Return the result with what follows from it."""
    edition, beside = number(facts, "edition"), text(facts, "beside")
    head = name_result(facts, unit, who=text(facts, "substitute"))
    if results := rows(facts.get("results")):
        each = " · ".join(_of_one(text(facts, "body"), one) for one in results)
        return f"{head} {each} · {_OF_SEVERAL[beside]}"
    if (text(facts, "check") or text(facts, "signed")) and facts.get("withdrawn"):
        return f"{head} {_('This result has since been withdrawn.')}"
    said = [
        head,
        _("(edition %(number)s)", number=edition) if edition else "",
        f"({source})" if (source := text(facts, "provenance")) else "",
        _("This was done in your name.") if facts.get("for_you") else "",
        _("A review step was skipped.") if facts.get("review_skipped") else "",
        _left_open(facts),
        _handed_in(facts) or _next_words(facts),
        *([_BESIDE[beside]] if beside else _owed(facts)),
    ]
    return " ".join(str(part) for part in said if part)


def _next_words(facts: Mapping[str, object]) -> LazyString:
    """Say what follows; after a skip there is no resolution to make known."""
    then = text(facts, "next")
    return _NEXT[Next.ANNOUNCE if (then, facts.get("outcome")) == (Next.CIRCULATE, Outcome.SKIPPED) else then]


def _handed_in(facts: Mapping[str, object]) -> str:
    """Return that a signature has submitted the plan, and under which letter."""
    if letter := text(facts, "letter"):
        return str(_("The plan was submitted under letter no. %(number)s.", number=letter))
    return str(_("The plan was submitted.")) if "letter" in facts else ""


def _of_one(body: str, result: Mapping[str, object]) -> str:
    """Return one of the results of a meeting."""
    word = labels.word_of(body, text(result, "outcome"), text(result, "word"))
    reason = say_reason(result)
    return f"{text(result, 'unit')} “{word}”" + (f" ({reason})" if reason else "")


def _quoted(facts: Mapping[str, object], count: int) -> str:
    """Return the beginnings of the first of some remarks; empty where a message has none of them."""
    named = facts.get("named")
    said = [f"“{in_short(str(one))}”" for one in named] if isinstance(named, list) else []
    if said and count > len(said):
        said.append(ngettext("and %(num)d more remark", "and %(num)d more remarks", count - len(said)))
    return " ".join(said)


def _left_open(facts: Mapping[str, object]) -> str:
    """Return how many remarks an announcement leaves open, with the beginnings of the first."""
    count = number(facts, "stay_open")
    if not count:
        return ""
    return str(
        ngettext(
            "%(num)d remark stays open: %(remarks)s.",
            "%(num)d remarks stay open: %(remarks)s.",
            count,
            remarks=_quoted(facts, count),
        )
    )


def _owed(facts: Mapping[str, object]) -> Iterator[str]:
    """Yield what the unit has to send or answer, and by when."""
    count, last = number(facts, "remarks"), day(facts, "fix_by")
    is_postponed = text(facts, "next") == Next.NEXT_MEETING
    if last and not is_postponed:
        yield _("It must be handed in again by %(date)s.", date=weekday_date(last))
    if count:
        yield ngettext("There is %(num)d remark to answer.", "There are %(num)d remarks to answer.", count)
        yield _quoted(facts, count)
    if count and is_postponed and last:
        yield _("The unit answers on the plan page by %(date)s.", date=weekday_date(last))
    elif count and is_postponed:
        yield _("The unit answers on the plan page before that meeting.")
    elif count and text(facts, "next") == Next.CORRECT:
        yield _("The answer is due in the corrected edition.")
    elif year := number(facts, "due_year"):
        yield _("The answer is due in the edition for fiscal year %(year)s.", year=year)
