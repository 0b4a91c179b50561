"""Summarises the changes between two versions in sentences, and explains whether they are substantive.

A substantive change needs a new public consultation. A `ChangedShare` compares the `changed` amount with a total (`of`)
and a threshold. Amounts are in satang, the hundredth of a baht.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from decimal import ROUND_HALF_UP, Decimal
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import join_with_and, number
from saanphaen.web.core.text.funders import funder_label
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.workflows.core.money import MILLION_BAHT, format_baht, to_million_baht
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.plans.content.diff.comparison import ObjectChange, period_shift_years, requested_satang
from saanphaen.workflows.plans.content.diff.file_comparison import ContentComparison
from saanphaen.workflows.plans.content.diff.substance import ChangedShare, Substance, has_changed_tables, is_plan_level
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

ACTION_ORDER: Final = (ChangeAction.ADDED, ChangeAction.REMOVED, ChangeAction.MOVED, ChangeAction.CHANGED)
"""The order in which the kinds of change are reported."""
_KEY_KINDS: Final = (Kind.TARGET, Kind.ISSUE, Kind.INDICATOR)
"""The kinds of object for which the summary also reports that nothing changed."""
_KINDS_BY_IMPORTANCE: Final = tuple(dict.fromkeys((*_KEY_KINDS, Kind.PROJECT, Kind.PROJECT_SET, Kind.SECTION, *Kind)))
_MAX_KINDS: Final = 5
_MAX_NAME_LENGTH: Final = 70
# 0.01 million baht, in satang
_HUNDREDTH_OF_MILLION_BAHT: Final = 10**6


def summarize_changes(compared: ContentComparison) -> list[str]:
    """Return the summary sentences, starting with the budget. Return none if nothing changed."""
    if not compared.changes:
        return []
    kinds = _by_kind(compared.changes)
    lines = [*_headline(compared), *map(_describe_kind, kinds[:_MAX_KINDS]), *_describe_largest_change(compared)]
    if others := sum(map(len, kinds[_MAX_KINDS:])):
        lines.append(_("Further changes: %(count)s.", count=number(others)))
    if unchanged_kinds := _list_unchanged_kinds(compared, compared.changes, _KEY_KINDS):
        lines.append(_("No change in: %(kinds)s.", kinds=unchanged_kinds))
    if year_shift := period_shift_years(compared.old, compared.new):
        lines.append(
            _("The periods are %(count)s years apart. Shifted years do not count as a change.", count=abs(year_shift))
        )
    return lines


def explain_assessment(compared: ContentComparison, substance: Substance, kinds: Collection[str]) -> list[str]:
    """Return the reasons why a change is substantive or, if it is not, the measures that were checked."""
    money = substance.money
    projects = substance.projects
    shares = {
        _describe_budget_shift(substance): money,
        _("Projects added or removed: %(count)s", count=number(projects.changed)): projects,
    }
    if substance.has_changed:
        over = (_describe_share(description, share) for description, share in shares.items() if share.is_over)
        return [*map(_describe_kind, _by_kind(substance.changes)), *over]
    unchanged_kinds = _list_unchanged_kinds(compared, (), kinds)
    lines = [_("No change of substance in: %(kinds)s.", kinds=unchanged_kinds)] if unchanged_kinds else []
    return lines + [_describe_share(description, share) for description, share in shares.items() if share.total]


def describe_amount(satang: int, compared_with: int = 0) -> str:
    """Format an amount, in million baht if two decimals are exact for both it and `compared_with`."""
    if satang < MILLION_BAHT or satang % _HUNDREDTH_OF_MILLION_BAHT or compared_with % _HUNDREDTH_OF_MILLION_BAHT:
        return str(_("%(baht)s baht", baht=format_baht(satang)))
    return str(_("%(millions)s million baht", millions=format_trimmed(to_million_baht(satang))))


def _describe_budget_shift(substance: Substance) -> str:
    gained, lost, total = map(describe_amount, (substance.gained, substance.lost, substance.money.total))
    if substance.gained and substance.lost:
        both = _(
            "Project budgets rise by %(gained)s and fall by %(lost)s in total; the larger amount is compared with the"
            " previous %(total)s",
            gained=gained,
            lost=lost,
            total=total,
        )
        return str(both)
    if substance.gained:
        return str(
            _(
                "Project budgets rise by %(gained)s in total, compared with the previous %(total)s",
                gained=gained,
                total=total,
            )
        )
    if substance.lost:
        return str(
            _("Project budgets fall by %(lost)s in total, compared with the previous %(total)s", lost=lost, total=total)
        )
    return str(_("Change in project budgets: %(amount)s", amount=describe_amount(0)))


def _headline(compared: ContentComparison) -> Iterator[str]:
    has_tables = has_changed_tables(compared)
    if not has_tables or compared.old_total != compared.new_total:
        yield _describe_total(compared)
    elif compared.new_total:
        yield _("The total of the project list stays at %(total)s.", total=describe_amount(compared.new_total))
    for funder, before, after in compared.funder_sums:
        if before != after:
            yield _(
                "%(funder)s: from %(before)s to %(after)s.",
                funder=funder_label(funder, compared.new.frame.level),
                before=describe_amount(before, after),
                after=describe_amount(after, before),
            )
    if has_tables:
        yield _("Tables in chapters have changed. Their amounts are not counted in the plan's budget.")


def _describe_total(compared: ContentComparison) -> str:
    increase = compared.new_total - compared.old_total
    total = describe_amount(compared.new_total)
    if increase > 0:
        return str(
            _("The plan's budget rises by %(amount)s to %(total)s.", amount=describe_amount(increase), total=total)
        )
    if increase < 0:
        return str(
            _("The plan's budget falls by %(amount)s to %(total)s.", amount=describe_amount(-increase), total=total)
        )
    return str(_("The plan's budget stays at %(total)s.", total=total))


def _describe_largest_change(compared: ContentComparison) -> Iterator[str]:
    """Yield a sentence about the existing project whose budget changed most, if there is one."""
    largest = next(
        (change for change in compared.changes if change.act is ChangeAction.CHANGED and change.satang), None
    )
    if largest:
        old, new = (requested_satang(side, largest.item.uid) or 0 for side in (compared.old, compared.new))
        before = describe_amount(old, new)
        after = describe_amount(new, old)
        yield _(
            "The budget of “%(name)s” goes from %(before)s to %(after)s.",
            name=_name(largest),
            before=before,
            after=after,
        )


def _by_kind(changes: Iterable[ObjectChange]) -> list[list[ObjectChange]]:
    groups: defaultdict[Kind, list[ObjectChange]] = defaultdict(list)
    for change in changes:
        groups[change.item.body.kind].append(change)
    return [groups[kind] for kind in _KINDS_BY_IMPORTANCE if kind in groups]


def _describe_kind(changes: Sequence[ObjectChange]) -> str:
    descriptions: list[str] = []
    for action in ACTION_ORDER:
        matching = [change for change in changes if change.act is action]
        if matching:
            descriptions.append(_describe_action(action, matching))
    return " ".join(descriptions)


def _describe_action(action: ChangeAction, changes: Sequence[ObjectChange]) -> str:
    kind = KINDS[changes[0].item.body.kind]
    count = len(changes)
    name_or_count = _("(%(count)s in total)", count=number(count)) if count > 1 else f"“{_name(changes[0])}”"
    if action is ChangeAction.ADDED:
        return str(_("Added: %(kind)s %(which)s.", kind=kind, which=name_or_count))
    if action is ChangeAction.REMOVED:
        return str(_("Removed: %(kind)s %(which)s.", kind=kind, which=name_or_count))
    if action is ChangeAction.MOVED:
        return str(_("Moved: %(kind)s %(which)s.", kind=kind, which=name_or_count))
    return str(_("Altered: %(kind)s %(which)s.", kind=kind, which=name_or_count))


def _list_unchanged_kinds(compared: ContentComparison, changes: Iterable[ObjectChange], kinds: Collection[str]) -> str:
    """List the given kinds that occur in the plan and are not affected by any of the changes."""
    new = compared.new
    unchanged = {
        content_object.body.kind
        for content_object in new.items.values()
        if content_object.body.kind in kinds and is_plan_level(new, content_object)
    }
    unchanged -= {change.item.body.kind for change in changes}
    return join_with_and([str(KINDS[kind]) for kind in _KINDS_BY_IMPORTANCE if kind in unchanged])


def _describe_share(description: str, share: ChangedShare) -> str:
    if not share.total:
        return description
    facts = {"what": description, "share": format_trimmed(_per_cent(share)), "threshold": share.threshold}
    if share.is_over:
        return str(_("%(what)s, or %(share)s per cent: over the threshold of %(threshold)s.", **facts))
    return str(_("%(what)s, or %(share)s per cent: within the threshold of %(threshold)s.", **facts))


def _per_cent(share: ChangedShare) -> Decimal:
    """Round to two decimals, or to more if a share above the threshold would otherwise look equal to it."""
    exact = Decimal(100 * share.changed) / share.total
    precision = Decimal("0.01")
    while (rounded := exact.quantize(precision, ROUND_HALF_UP)) == share.threshold and share.is_over:
        precision /= 10
    return rounded


def _name(change: ObjectChange) -> str:
    return shortened(name_of(change.item), _MAX_NAME_LENGTH)
