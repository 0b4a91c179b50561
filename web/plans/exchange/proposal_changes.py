"""Words what a sealed file changes in each proposal, as pairs of a label and a text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.editions.object_descriptions import describe_provinces
from saanphaen.web.plans.projects.cluster_offers.labels import (
    ANSWER_LABELS,
    DISAGREEMENT_LABELS,
    PROPOSAL_ACTION_LABELS,
    REQUEST_LABELS,
)
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Side
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.offers.record import STATE_BY_ANSWER, Position, Proposal
from saanphaen.workflows.plans.content.offers.statements import NO_YEAR, Statement, Yearly
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.paper_records.exchange.changes import FileChanges, ProposalChange
from saanphaen.workflows.plans.paper_records.exchange.package import AnswerEntry, AnswerOutcome, ExchangePackage


def change_facts(package: ExchangePackage, found: FileChanges) -> list[tuple[str, str]]:
    """Describe only what an import would change, skip or leave to a person."""
    facts = [fact for change in found.changes if (fact := _change_fact(found, change))]
    changed_uids = {change.after.uid for change in found.changes if change.events}
    facts += [
        (_("No longer listed"), _joined([proposal.name, _("It is not recorded as withdrawn.")]))
        for proposal in found.unlisted
        if proposal.uid not in changed_uids
    ]
    skipped = found.unknown_answers
    for answer in package.current_answers:
        if answer in skipped:
            facts.append((_("Skipped answer to an offer that this plan does not have"), _answer_text(answer)))
        elif answer.outcome is AnswerOutcome.OPEN and answer.reason:
            facts.append((_("Not recorded, because the file has version 1"), _joined([answer.name, answer.reason])))
    if not (facts or package.edition or found.has_forgotten_actions):
        facts.append((_("Projects"), _("This file changes no proposal.")))
    if not package.states_amounts and (package.offers or package.answers):
        advice = _(
            "An earlier release wrote this file, so it does not say how much the sender requests. "
            "Ask the sender to upgrade and send a new file."
        )
        facts.append((_("Amounts not known"), advice))
    return facts


def content_facts(package: ExchangePackage) -> Iterator[tuple[str, str]]:
    """List the positions or answers in a file that is no longer compared with the record."""
    withdrawals = package.withdrawals
    for uid, offer in {offer.uid: offer for offer in package.offers}.items():
        content = read_file(offer.content.encode())
        name = content.items[uid].body.name
        if uid in withdrawals:
            yield _("Withdrawn offer"), _joined([name, withdrawals[uid].reason])
        else:
            budget = _baht(project_budget(content, uid))
            yield _("Project"), _joined([name, budget, describe_provinces(offer.provinces), offer.note])
    for answer in package.current_answers:
        yield _("Project"), _answer_text(answer)
    for entry in package.statement:
        yield _("What the sender requests"), _joined([entry.name, *_statement_lines(entry.statement)])


def _change_fact(found: FileChanges, change: ProposalChange) -> tuple[str, str] | None:
    side = found.side
    label, lines = _position_change(found, change) if side is Side.SENDER else _answer_change(found, change)
    lines += _remarks(change, side)
    return (label or _("Project"), _joined([change.after.name, *lines])) if label or lines else None


def _position_change(found: FileChanges, change: ProposalChange) -> tuple[str, list[str]]:
    before = change.before
    after = change.after
    row = after.current.row
    if after.position is Position.WITHDRAWN:
        withdrawal = after.last(Side.SENDER, ProposalAction.WITHDRAW)
        if withdrawal is None or not change.is_news(withdrawal):
            return "", []
        if after.uid in {proposal.uid for proposal in found.unlisted}:
            return _("No longer listed"), [_("It is recorded as withdrawn.")]
        return _("Withdrawn offer"), [withdrawal.reason]
    if before and before.current.row is row:
        return "", []
    new = found.satang(row)
    old = found.satang(before.current.row) if before else new
    budget = _baht(new) if old == new else _("From %(old)s to %(new)s baht", old=format_baht(old), new=format_baht(new))
    label = _("Revised offer") if before else _("New offer")
    return label, [budget, after.issue_name, describe_provinces(row.provinces.split()), row.note]


def _answer_change(found: FileChanges, change: ProposalChange) -> tuple[str, list[str]]:
    after = change.after
    answer = after.answer
    old = _answer_label(change.before)
    new = _answer_label(after)
    if answer is None or (not change.is_news(answer) and old == new):
        return "", []
    row = after.revision_of(answer).row
    lines = [
        _("Was: %(old)s. Now: %(new)s.", old=old, new=new) if old and old != new else new,
        _baht(found.satang(row)),
    ]
    if change.is_news(answer):
        lines += ["" if answer.target_name == after.name else answer.target_name, answer.reason]
    if answer.due:
        lines.append(_("Revise it by %(date)s.", date=long_date(answer.due)))
    if row is not after.current.row:
        lines.append(_("This answer concerns an earlier revision."))
    return _("Changed answer") if old else _("New answer from the cluster"), lines


def _answer_label(proposal: Proposal | None) -> str:
    if proposal is None or proposal.answer is None:
        return ""
    is_gone = proposal.is_removed and proposal.answer is proposal.acceptance
    return str(ANSWER_LABELS[OfferState.GONE if is_gone else STATE_BY_ANSWER[proposal.answer.act]])


def _remarks(change: ProposalChange, side: Side) -> Iterator[str]:
    """Yield the partner's explanations, a change of its funding, and the disagreements that arise or end."""
    before = change.before
    for act in (ProposalAction.KEEP, ProposalAction.ACKNOWLEDGE):
        if (event := change.after.last(side, act)) and event in change.events:
            yield f"{PROPOSAL_ACTION_LABELS[act]}: {event.reason}"
    yield from _request_change(change, side)
    earlier = before.disagreements if before else []
    for kind, label in DISAGREEMENT_LABELS.items():
        if kind in change.after.disagreements:
            if kind not in earlier:
                yield _("New disagreement: %(kind)s", kind=label)
        elif kind in earlier and not change.after.comparison.is_suspended:
            yield _("Disagreement that ends: %(kind)s", kind=label)


def _request_change(change: ProposalChange, side: Side) -> Iterator[str]:
    """Yield what the partner now requests, unless that is unchanged or is nothing for an unanswered offer."""
    old = change.before.statement_of(side) if change.before else None
    new = change.after.statement_of(side)
    if new is None:
        return
    if old and new.requested is not old.requested:
        yield _("At the file's sender: %(fact)s", fact=REQUEST_LABELS[new.requested])
    had_money = bool(old and (old.own or old.listed))
    is_changed = old is None or (old.own, old.listed, old.edition) != (new.own, new.listed, new.edition)
    if new.own is not None and is_changed and (new.own or new.listed or had_money):
        yield from _statement_lines(new)
    was_confirmed = change.before is None or change.before.is_confirmed
    if change.after.is_confirmed and not was_confirmed and change.before and change.before.answer:
        yield _("This file confirms the amounts.")
    elif was_confirmed and not change.after.is_confirmed:
        yield _("This file does not confirm the amounts. Ask the sender for a new file of its offers or answers.")


def _statement_lines(statement: Statement) -> Iterator[str]:
    amounts = _yearly(statement.own or {})
    if statement.edition:
        yield _(
            "The sender's submitted edition %(number)s requests %(amounts)s.", number=statement.edition, amounts=amounts
        )
    else:
        yield _("The sender's draft requests %(amounts)s.", amounts=amounts)
    if statement.listed:
        yield _("It lists %(amounts)s as the cluster's money.", amounts=_yearly(statement.listed))


def _yearly(amounts: Yearly) -> str:
    years = [
        _baht(satang)
        if year == NO_YEAR
        else _("%(baht)s baht in %(year)s", baht=format_baht(satang), year=year_label(year))
        for year, satang in sorted(amounts.items())
    ]
    return ", ".join(years) or _baht(0)


def _answer_text(answer: AnswerEntry) -> str:
    return _joined([answer.name, str(ANSWER_LABELS[OfferState(answer.outcome)]), answer.into_name, answer.reason])


def _baht(satang: int) -> str:
    return str(_("%(baht)s baht", baht=format_baht(satang)))


def _joined(lines: Iterable[str]) -> str:
    return "\n".join(filter(None, lines))
