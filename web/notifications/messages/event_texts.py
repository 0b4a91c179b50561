"""The texts of notifications about opinions, comments, plan parts, offers, datasets and removed tasks.

Each function builds its text from a notification's stored "facts", whose keys `MessageKind` documents. An opinion is a
comment from a consultation, and an offer is a project that a province proposes for its cluster's plan.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, cast

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text import labels
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import weekday_date
from saanphaen.web.core.text.years import year_label
from saanphaen.web.notifications.messages.new_task_texts import shorten_to_line
from saanphaen.workflows.core.form_values import as_day, mapping, number, text
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.notifications.kinds import RequestChange, TaskRemoval
from saanphaen.workflows.plans.content.offers.events import Scope
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.storage.removed_offers import OfferFate
from saanphaen.workflows.plans.review.agendas import MERGE_REASON

_REMOVAL_TEXTS: Final[Mapping[str, LazyString]] = {
    TaskRemoval.WITHDRAWN: _l("%(task)s was cancelled. No further action is needed."),
    TaskRemoval.HANDED_ON: _l("%(task)s was reassigned. No further action is needed."),
    TaskRemoval.RELEASED: _l("%(task)s was released to its group. Claim it again if you want to continue."),
    RequestChange.ASKED_BACK: _l("You agreed at %(task)s, and the sender has now asked to have the request back."),
    RequestChange.KEPT: _l("The sender no longer asks to have the request back, so your agreement at %(task)s stands."),
    RequestChange.NOT_GIVEN_BACK: _l(
        "You asked to have %(task)s back, but it was approved as you sent it. You can still add a correction."
    ),
    RequestChange.RETURNED: _l(
        "You agreed at %(task)s, but the request has gone back for changes, so your agreement no longer counts."
    ),
    RequestChange.RESTORED: _l("The return of the request was withdrawn, so your agreement at %(task)s counts again."),
    RequestChange.CORRECTED: _l("You agreed at %(task)s, and the request has since received a correction."),
    TaskRemoval.COMPLETION_WITHDRAWN: _l("%(who)s has withdrawn your completion of %(task)s."),
    TaskRemoval.CASE_WITHDRAWN: _l("The case in which you completed %(task)s was cancelled."),
}
_OFFER_TEXTS: Final[Mapping[str, LazyString]] = {
    OfferState.OPEN: _l("The province %(province)s offers “%(name)s”."),
    OfferState.WITHDRAWN: _l("The province %(province)s has withdrawn its offer “%(name)s”."),
    OfferState.TAKEN: _l("The cluster has accepted “%(name)s” into its plan."),
    OfferState.MERGED: _l("The cluster has merged “%(name)s” into its project “%(into)s”."),
    OfferState.DECLINED: _l("The cluster has declined “%(name)s”."),
    OfferFate.REMOVED: _l("The cluster has removed “%(name)s” from its plan."),
    OfferFate.PARTS_REMOVED: _l(
        "The cluster has removed activities of “%(name)s”, with their budget, from “%(into)s”."
    ),
    OfferFate.RESTORED: _l("The cluster has restored the parts of “%(name)s” that it had removed."),
    OfferFate.PICKABLE: _l("You can now pick these accepted projects for the action plan, with their money: %(name)s"),
}
_RELAY_TEXTS: Final[Mapping[str, LazyString]] = {
    **_OFFER_TEXTS,
    OfferState.MERGED: _l("The cluster has merged “%(name)s” into one of its projects."),
    OfferState.RETURNED: _l("The cluster has returned “%(name)s” to the province for revision."),
    OfferState.REFERRED: _l("The cluster has referred “%(name)s” to another funder."),
    OfferState.KEPT: _l("The cluster has kept “%(name)s” for a later edition."),
    OfferState.GONE: _OFFER_TEXTS[OfferFate.REMOVED],
}
_MERGED_WITHOUT_BUDGET: Final = _l(
    "The cluster has merged “%(name)s” into its project “%(into)s”, without its activities and budget."
)
_ALL_IN: Final = _l("%(task)s has closed automatically: all plans are in, and those that passed have moved on.")
_NOT_NEEDED: Final = _l("%(task)s is no longer needed; its page says why.")


def describe_answered_opinions(facts: Mapping[str, object], unit: str) -> str:
    """Return how the opinions of the reader's office were answered."""
    if facts.get("withdrawn"):
        return str(_("%(unit)s has withdrawn its answers to your opinions, and will answer again.", unit=unit))
    counts = mapping(facts.get("answers"))
    outcomes = {**labels.DISPOSITIONS, "withheld": _("withheld with a reason")}
    answers = ", ".join(f"{label} {counts[code]}" for code, label in outcomes.items() if code in counts)
    if facts.get("corrected"):
        return str(_("%(unit)s has corrected its answer to your opinion: %(answers)s.", unit=unit, answers=answers))
    return str(_("%(unit)s has answered your opinions on its draft: %(answers)s.", unit=unit, answers=answers))


def describe_waiting_opinions(facts: Mapping[str, object], _unit: str) -> str:
    """Describe how many opinions need the recipient's attention, without quoting any of them."""
    if unkept_promise_count := number(facts, "lost"):
        return str(
            _(
                "The plan cannot continue until you explain why promised changes were not kept. Topics: %(count)s",
                count=f"{unkept_promise_count:,}",
            )
        )
    if threats := number(facts, "threats"):
        return str(_("Opinions that may be threats: %(count)s. Read them now.", count=f"{threats:,}"))
    count = f"{number(facts, 'count') or 0:,}"
    day = facts.get("read_by")
    due = weekday_date(as_day(day)) if day else "–"
    return str(_("Opinions waiting to be read: %(count)s. The oldest is due on %(day)s.", count=count, day=due))


def describe_draft_comment(facts: Mapping[str, object], _unit: str) -> str:
    """Describe a comment on a step of a process draft, or its answer."""
    placeholders = {"step": text(facts, "step"), "draft": text(facts, "name"), "note": text(facts, "note")}
    if facts.get("result") == "answered":
        return str(_("Your comment at “%(step)s” of “%(draft)s” is answered: %(note)s", **placeholders))
    return str(_("A comment at “%(step)s” of “%(draft)s” is waiting for an answer: %(note)s", **placeholders))


def describe_plan_part(facts: Mapping[str, object], _unit: str) -> str:
    """Describe who submitted a part of a plan, or that the part was recalled from the recipient's office."""
    office = text(facts, "office")
    if unanswered_count := number(facts, "left"):
        return str(
            _("%(office)s has returned %(count)s opinion topics unanswered.", office=office, count=unanswered_count)
        )
    if facts.get("declined"):
        return str(_("Your office's proposal “%(name)s” was declined.", name=text(facts, "name")))
    if facts.get("round"):
        return str(_("%(office)s has answered the opinions that it was given.", office=office))
    if facts.get("withdrawn"):
        return str(
            _(
                "%(office)s has withdrawn “%(part)s” to continue working on it.",
                office=office,
                part=text(facts, "name"),
            )
        )
    if office:
        return str(_("%(office)s has handed in “%(part)s”.", office=office, part=text(facts, "name")))
    return str(
        _("“%(part)s” is no longer with your office. What it wrote stays in the plan.", part=text(facts, "name"))
    )


def describe_budget_cut(facts: Mapping[str, object], _unit: str) -> str:
    """Describe a budget cut that someone else made to projects of the recipient's office."""
    if (count := number(facts, "count") or 1) > 1:
        return str(
            _("The budget of %(count)s projects of your office was cut. See its project list for details.", count=count)
        )
    return str(
        _("The budget of “%(name)s” was cut. See your project list for details.", name=text(facts, "name") or "–")
    )


def describe_undone_change(facts: Mapping[str, object], _unit: str) -> str:
    """Say who undid the recipient's change to a plan, and in which object."""
    values = {"who": text(facts, "by_name") or "–", "name": text(facts, "name") or "–"}
    if more := (number(facts, "count") or 1) - 1:
        return str(_("%(who)s has undone your change to “%(name)s” and %(count)s more.", count=more, **values))
    return str(_("%(who)s has undone your change to “%(name)s”.", **values))


def describe_subscription(facts: Mapping[str, object], _unit: str) -> str:
    """Return which subscribed dataset needs the reader's attention."""
    if facts.get("failed"):
        return str(_("The dataset “%(name)s” could not be checked. Its page says why.", name=text(facts, "name")))
    return str(_("The dataset “%(name)s” has changes for you to review.", name=text(facts, "name")))


def describe_offer(facts: Mapping[str, object], _unit: str) -> str:
    """Describe what the other side did with a proposal."""
    if text(facts, "act") == "relay":
        return str(_RELAY_TEXTS[text(facts, "how")]) % {"name": text(facts, "name")}
    if text(facts, "how") == OfferFate.RESIZED:
        return _describe_changed_share(facts)
    if sentence := _describe_proposal_action(facts):
        return sentence
    placeholders = {
        "province": area_name(text(facts, "province")),
        "name": text(facts, "name"),
        "into": text(facts, "into"),
    }
    if (count := number(facts, "count") or 1) > 1:
        return str(_("The province %(name)s offers %(count)s projects.", name=placeholders["province"], count=count))
    sentence = (
        str(
            _MERGED_WITHOUT_BUDGET
            if facts.get("bare")
            else _OFFER_TEXTS.get(text(facts, "how"), _OFFER_TEXTS[OfferState.OPEN])
        )
        % placeholders
    )
    if origin := text(facts, "into_from"):
        sentence += " " + _("That project of the cluster came from the province %(name)s.", name=area_name(origin))
    return sentence


def _describe_changed_share(facts: Mapping[str, object]) -> str:
    """Name the cluster's amounts before and after a cut or a move, for the whole project and for each changed year."""
    changes = cast("list[list[int]]", facts["amounts"])
    name = text(facts, "name")
    before, after = (format_baht(sum(change[column] for change in changes)) for column in (1, 2))
    sentence = (
        _(
            "The cluster has moved money of “%(name)s” between years. It still requests %(new)s baht.",
            name=name,
            new=after,
        )
        if before == after
        else _(
            "The cluster now requests %(new)s baht for “%(name)s”. Before, it was %(old)s baht.",
            name=name,
            old=before,
            new=after,
        )
    )
    years = [
        f"{year_label(year)}: {format_baht(old)} → {format_baht(new)}"
        for year, old, new in changes
        if year and old != new
    ]
    return f"{sentence} ({' · '.join(years)})" if len(changes) > 1 and years else str(sentence)


def summarize_proposals(messages: Sequence[Mapping[str, object]]) -> str:
    """Return how many offices sent how many proposals. A sending that repeats an earlier one counts once."""
    sendings = {(text(facts, "province"), text(facts, "name"), number(facts, "count") or 1) for facts in messages}
    count = sum(size for _sender, _first_name, size in sendings)
    offices = {text(facts, "province"): text(facts, "sender_office") for facts in messages}
    if len(offices) == 1:
        return str(_("Proposals from %(sender)s: %(count)s", sender=offices.popitem()[1], count=count))
    return str(_("%(offices)s offices sent %(count)s proposals.", offices=len(offices), count=count))


def _describe_proposal_action(facts: Mapping[str, object]) -> str:
    """Return the sentence for an act, or an empty string if it has a text that names the cluster."""
    office = text(facts, "sender_office")
    values = {
        "name": text(facts, "name"),
        "into": text(facts, "into"),
        "sender": office or area_name(text(facts, "province")),
    }
    if text(facts, "scope") == Scope.REVISION_ONLY:
        return str(_("The revision of “%(name)s” was declined. The accepted version stays in the plan.", **values))
    if text(facts, "scope") == Scope.PAPER:
        return _describe_paper_record(facts, values)
    sentences: dict[str, LazyString | str] = {
        "return": _l("“%(name)s” has been returned for revision.", **values),
        "refer": _l("“%(name)s” has been referred to another funder: %(into)s", **values),
        "keep": _l("%(sender)s has confirmed “%(name)s” without changes.", **values),
        "withdraw": str(_OFFER_TEXTS[OfferState.WITHDRAWN]) % {**values, "province": values["sender"]},
    }
    if office:
        sentences |= {
            "withdraw": _l("%(sender)s has withdrawn “%(name)s”.", **values),
            "accept": _l("The province has accepted “%(name)s” into its plan.", **values),
            "merge": _l("The province has merged “%(name)s” into its project “%(into)s”.", **values),
            "decline": _l("The province has declined “%(name)s”.", **values),
            "": _l("Proposals from %(sender)s: %(count)s", count=number(facts, "count"), **values)
            if text(facts, "how") == OfferState.OPEN
            else _l("The province has changed what its plan includes of “%(name)s”.", **values),
        }
    return str(sentences.get(text(facts, "act"), ""))


def _describe_paper_record(facts: Mapping[str, object], values: Mapping[str, str]) -> str:
    """Return the sentence for an act that the planners entered for an office."""
    if text(facts, "act") == "withdraw":
        return str(_("The planners have recorded that %(sender)s has withdrawn “%(name)s”.", **values))
    if (count := number(facts, "count") or 1) > 1:
        return str(_("The planners have entered %(count)s proposals for %(sender)s.", count=count, **values))
    return str(_("The planners have entered “%(name)s” as a proposal of %(sender)s.", **values))


def describe_content_comment(facts: Mapping[str, object], _unit: str) -> str:
    """Describe a comment on an object in a plan, or how it was resolved."""
    placeholders = {"part": text(facts, "name") or "–", "note": shorten_to_line(text(facts, "note"))}
    if facts.get("result") == "answered":
        return str(_("Your comment on “%(part)s” is resolved with this answer: %(note)s", **placeholders))
    if facts.get("result"):
        return str(_("Your comment on “%(part)s” is resolved: “%(note)s”", **placeholders))
    return str(_("A comment on “%(part)s” has been assigned to you: %(note)s", **placeholders))


def describe_task_note(facts: Mapping[str, object], _unit: str) -> str:
    """Say who wrote which kind of note, without quoting it."""
    day = as_day(facts["day"]) if facts.get("day") else None
    values = {"who": text(facts, "by_name") or _("Colleague"), "task": text(facts, "name")}
    sentences = {
        "question": _("%(who)s has a question for you.", **values),
        "answer": _("%(who)s has answered your question about “%(task)s”.", **values),
        "return_request": _("%(who)s asks you to give back the work in “%(task)s”.", **values),
        "return": _("%(who)s has given “%(task)s” back to you.", **values),
        "withdrawn": _("%(who)s has withdrawn a note or question that you were told of.", **values),
        "refusal": _("%(who)s has declined more time for “%(task)s”.", **values),
    }
    if day:
        values["date"] = weekday_date(day)
        sentences["grant"] = _("%(who)s has given time until %(date)s for “%(task)s”.", **values)
        sentences["request"] = _("%(who)s asks for time until %(date)s for “%(task)s”.", **values)
    return str(sentences.get(text(facts, "how")) or _("%(who)s has written about “%(task)s”.", **values))


def describe_removed_tasks(facts: Mapping[str, object], _unit: str) -> str:
    """Describe which tasks were removed from the recipient, and how."""
    task = f"“{text(facts, 'name')}”"
    other_count = (number(facts, "count") or 1) - 1
    if other_count:
        task = ngettext(
            "%(task)s, with %(num)d more task,", "%(task)s, with %(num)d more tasks,", other_count, task=task
        )
    if text(facts, "reason") == MERGE_REASON:
        return str(
            _("%(task)s has become part of one task for the meeting; all its plans are still pending.", task=task)
        )
    if text(facts, "how") == TaskRemoval.WITHDRAWN and not text(facts, "reason"):  # A manual withdrawal has a reason.
        return str(_ALL_IN if facts.get("all_in") else _NOT_NEEDED) % {"task": task}
    return str(_REMOVAL_TEXTS[text(facts, "how")]) % {"task": task, "who": text(facts, "by_name") or _("Colleague")}
