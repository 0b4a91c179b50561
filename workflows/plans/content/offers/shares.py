"""Finds and sets a proposal's share of a plan, which is the money of its activities that the plan's side answers for.

A province answers for what it lists under itself and under the cluster, and a cluster only for its own budget. The
amounts of third parties never change.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE, PROVINCE_SOURCE, FundedAmount, paid_by
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Money, Stage
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.offers.statements import NO_YEAR, Yearly, added, by_year
from saanphaen.workflows.plans.content.projects.amounts import Activities, apportion, requested_total, with_stated_total
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, new_uid


def copied_activities(content: Content, proposal: Proposal) -> list[Item[Activity]]:
    """Return the activities that a cluster's plan has from any revision of a proposal, in whichever project."""
    hashes = {revision.row.sha256 for revision in proposal.revisions}
    originals = {(proposal.sender, amount.uid) for amount in proposal.offered_amounts}
    return [
        activity
        for activity in content.every(Activity)
        if (origin := activity.derived_from) and (origin.offer in hashes or (origin.unit, origin.uid) in originals)
    ]


def activities_in_cluster(content: Content, proposal: Proposal) -> list[Item[Activity]]:
    """Return the copied activities, and those that the cluster has added to the proposal's own copy."""
    own_copy = copies_by_origin(content).get(proposal.key)
    parts = content.parts(own_copy.uid, Activity) if own_copy else []
    additions = [part for part in parts if not (part.derived_from and part.derived_from.offer)]
    return list({part.uid: part for part in (*copied_activities(content, proposal), *additions)}.values())


def set_share(copy: WorkingCopy, project_uid: str, activities: Activities, targets: Mapping[Funder, Yearly]) -> None:
    """Give the activities exactly these amounts of each funder, in their present proportions.

    `project_uid` is the proposal's own project, or empty if it is merged into another. That project carries a total
    without years, and gets an activity if it has none.
    """
    before = copy.content()
    project = before.items[project_uid] if project_uid else None
    yearly = {
        funder: {year: amounts[year] for year in amounts if year != NO_YEAR} for funder, amounts in targets.items()
    }
    if project and not activities and any(yearly.values()):
        activities = [Item(uid=new_uid(), parent=project_uid, body=Activity(name=project.body.name))]
        copy.add(activities[0])
    for activity in _with_share(before.frame.level, activities, yearly):
        copy.change(activity.uid, activity.body)
    for uid in {activity.parent for activity in activities if activity.parent}:
        _follow_stated_total(copy, before, uid)
    if project is None or requested_total(copy.subtree_content(project_uid).parts(project_uid, Activity)):
        return
    funder = next((funder for funder, amounts in targets.items() if NO_YEAR in amounts), None)
    assert isinstance(project.body, Project)
    total = replace(project, body=replace(project.body, stated_total=targets[funder][NO_YEAR] if funder else None))
    copy.change(project_uid, (paid_by([total], funder)[0] if funder else total).body)


def share_of(level: str, activities: Activities, funders: Collection[Funder]) -> Yearly:
    """Sum what these funders pay for some activities in each year."""
    return added(
        *({amount.year: amount.satang} for activity in activities for amount in _amounts(level, activity, funders))
    )


def _counting_activities(content: Content, proposal: Proposal, project_uid: str) -> list[Item[Activity]]:
    """Return the copied activities, without the emptied ones that an earlier answer left in another project."""
    activities = copied_activities(content, proposal)
    return [activity for activity in activities if activity.parent == project_uid or requested_total([activity])]


def changed_share(content: Content, proposal: Proposal) -> Yearly | None:
    """Return what a cluster has made of the amounts that it accepted, or None if it has not changed them.

    A cut to zero is a change. Removing the project, or all of its copied activities, is not.
    """
    offered = proposal.terms.offered
    if not (proposal.acceptance and proposal.terms.basis and offered):
        return None
    activities = _counting_activities(content, proposal, proposal.acceptance.target)
    share = share_of(content.frame.level, activities, (Funder.CLUSTER,))
    if NO_YEAR in offered and not share:
        own_copy = copies_by_origin(content).get(proposal.key)
        if not (own_copy and isinstance(own_copy.body, Project)):
            return None
        share = added({NO_YEAR: own_copy.body.stated_total or 0})
    elif not activities:
        return None
    return None if share == offered else share


def keep_cut(
    copy: WorkingCopy,
    before: Content,
    proposal: Proposal,
    revised: Sequence[FundedAmount],
    *,
    into: str,
    is_given_up: bool,
) -> None:
    """Apply to a revision just copied `into` a project what the cluster had changed `before`, unless it gives that up.

    A year that the province has not revised stays as the cluster had it. A revised year takes the new amount, unless
    the cluster had cut it to less. The total rises by no more than the province has added.
    """
    if (kept := changed_share(before, proposal)) is None or proposal.acceptance is None:
        return
    new = by_year(revised, Funder.PROVINCE, Funder.CLUSTER)
    activities = _counting_activities(copy.content(), proposal, into)
    if not is_given_up:
        earlier = _counting_activities(before, proposal, proposal.acceptance.target)
        activities = _with_unrevised_years(activities, earlier, proposal, revised)
    own_copy = copies_by_origin(copy.content()).get(proposal.key)
    total_uid = own_copy.uid if own_copy and NO_YEAR in new else ""
    if total_uid or (activities and not is_given_up):
        target = new if is_given_up else _revised_share(proposal.terms.offered, kept, new)
        set_share(copy, total_uid, activities, {Funder.CLUSTER: target})
    if own_copy and own_copy.uid in before.items and not total_uid:
        _follow_stated_total(copy, before, own_copy.uid)


def _revised_share(offered: Yearly, kept: Yearly, new: Yearly) -> Yearly:
    target = {}
    for year in sorted({*offered, *kept, *new}):
        was, has, asks = (amounts.get(year, 0) for amounts in (offered, kept, new))
        target[year] = has if asks == was else min(has, asks) if has < was else asks
    limit = sum(kept.values()) + max(0, sum(new.values()) - sum(offered.values()))
    if sum(target.values()) > limit and sum(kept.values()) < sum(offered.values()):
        target = dict(zip(target, _split(limit, list(target.values())), strict=True))
    return added(target)


def _with_unrevised_years(
    activities: Activities, earlier: Activities, proposal: Proposal, revised: Sequence[FundedAmount]
) -> list[Item[Activity]]:
    """Give each activity the cluster's `earlier` amounts of the years that the province has not revised."""
    years = {amount.year for amount in (*revised, *proposal.offered_amounts) if amount.year}
    revised_years = {year for year in years if _lines(revised, year) != _lines(proposal.offered_amounts, year)}
    earlier_by_origin = {activity.derived_from.uid: activity for activity in earlier if activity.derived_from}
    kept = []
    for activity in activities:
        former = earlier_by_origin.get(activity.derived_from.uid) if activity.derived_from else None
        money = [amount for amount in activity.body.money if amount.year in revised_years]
        money += [amount for amount in (former.body.money if former else ()) if amount.year not in revised_years]
        kept.append(_with_money(activity, money))
    return kept


def _lines(amounts: Sequence[FundedAmount], year: int) -> list[tuple[str, int]]:
    return sorted((amount.uid, amount.satang) for amount in amounts if amount.year == year)


def _follow_stated_total(copy: WorkingCopy, before: Content, uid: str) -> None:
    """Give a project the new sum of its activities as its total, if that total was their sum `before`."""
    content = copy.subtree_content(uid)
    if isinstance(project := content.items[uid].body, Project) and project.stated_total:
        parts = content.parts(uid, Activity)
        copy.change(uid, with_stated_total(project, before.parts(uid, Activity), parts))


def _amounts(level: str, activity: Item[Activity], funders: Collection[Funder]) -> list[Money]:
    is_copied = activity.derived_from is not None
    return [
        amount
        for amount in activity.body.money
        if amount.stage is Stage.ASKED
        and funder_of(amount.source, level, stored=amount.funder, is_copied=is_copied) in funders
    ]


def _with_money(activity: Item[Activity], money: Sequence[Money]) -> Item[Activity]:
    return replace(activity, body=replace(activity.body, money=tuple(sorted(money, key=lambda amount: amount.year))))


def _split(total: int, weights: Sequence[int]) -> list[int]:
    """Apportion a total, in whole baht unless an amount already has satang."""
    is_whole_baht = not any(satang % SATANG_PER_BAHT for satang in (total, *weights))
    return apportion(total, weights, SATANG_PER_BAHT if is_whole_baht else 1)


def _with_share(level: str, activities: Activities, targets: Mapping[Funder, Yearly]) -> list[Item[Activity]]:
    """Return the activities with the new amounts. A year without money is divided as the other years are."""
    present = {activity.uid: _amounts(level, activity, targets) for activity in activities}
    money = {
        activity.uid: [amount for amount in activity.body.money if amount not in present[activity.uid]]
        for activity in activities
    }
    lines = [(uid, amount) for uid, amounts in present.items() for amount in amounts if amount.satang]
    for year, total in added(*targets.values()).items():
        weights: dict[tuple[str, str], int] = {}  # by activity and kind of expense
        for uid, amount in [line for line in lines if line[1].year == year] or lines:
            weights[uid, amount.expense] = weights.get((uid, amount.expense), 0) + amount.satang
        weights = weights or {(activities[0].uid, ""): 0}
        totals = _split(total, list(weights.values()))
        of_cluster = _split(targets[Funder.CLUSTER].get(year, 0), totals)
        for (uid, expense), satang, cluster_satang in zip(weights, totals, of_cluster, strict=True):
            parts = (CLUSTER_SOURCE, cluster_satang), (PROVINCE_SOURCE, satang - cluster_satang)
            money[uid] += [
                Money(year=year, satang=part, source=source, expense=expense) for source, part in parts if part
            ]
    return [_with_money(activity, money[activity.uid]) for activity in activities]
