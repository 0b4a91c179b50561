"""Summarises the changes between two versions in sentences, and explains whether they are substantive."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from decimal import ROUND_HALF_UP, Decimal
from typing import Final

from flask_babel import gettext as _

from web.core.text.formatting import number, with_and
from web.core.text.plan_content import KINDS
from web.plans.editions.object_descriptions import name_of
from workflows.core.money import MILLION_BAHT, format_baht, to_million_baht
from workflows.core.numbers import format_trimmed
from workflows.core.thai import shortened
from workflows.plans.content.diff.comparison import Change, asked_for, years_later
from workflows.plans.content.diff.file_comparison import Compared
from workflows.plans.content.diff.substance import Share, Substance, has_changed_tables, is_of_the_plan
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.storage.working_copy import Act

ACTS: Final = (Act.ADDED, Act.REMOVED, Act.MOVED, Act.CHANGED)
"""The order in which the kinds of change are reported."""
_FRAME: Final = (Kind.TARGET, Kind.ISSUE, Kind.INDICATOR)
"""The kinds of object for which the summary also reports that nothing changed."""
_WEIGHTIEST_FIRST: Final = tuple(dict.fromkeys((*_FRAME, Kind.PROJECT, Kind.PROJECT_SET, Kind.SECTION, *Kind)))
_MOST_KINDS: Final = 5
_LONGEST_NAME: Final = 70
# 0.01 million baht, in satang
_SECOND_PLACE: Final = 10**6


def sentences(compared: Compared) -> list[str]:
    """Return the summary sentences, starting with the budget. Return none if nothing changed."""
    if not compared.changes:
        return []
    kinds = _by_kind(compared.changes)
    lines = [*_headline(compared), *map(_of_kind, kinds[:_MOST_KINDS]), *_largest(compared)]
    if others := sum(map(len, kinds[_MOST_KINDS:])):
        lines.append(_("Further changes: %(count)s.", count=number(others)))
    if unchanged_kinds := _untouched(compared, compared.changes, _FRAME):
        lines.append(_("No change in: %(kinds)s.", kinds=unchanged_kinds))
    if year_shift := years_later(compared.old, compared.new):
        lines.append(
            _("The periods are %(count)s years apart. Shifted years do not count as a change.", count=abs(year_shift))
        )
    return lines


def reasons(compared: Compared, substance: Substance, kinds: Collection[str]) -> list[str]:
    """Return the reasons why a change is substantive or, if it is not, the measures that were checked."""
    money = substance.money
    projects = substance.projects
    shares = {
        _shifted(substance): money,
        _("Projects added or removed: %(count)s", count=number(projects.changed)): projects,
    }
    if substance.has_changed:
        over = (_share(description, share) for description, share in shares.items() if share.is_over)
        return [*map(_of_kind, _by_kind(substance.changes)), *over]
    unchanged_kinds = _untouched(compared, (), kinds)
    lines = [_("No change of substance in: %(kinds)s.", kinds=unchanged_kinds)] if unchanged_kinds else []
    return lines + [_share(description, share) for description, share in shares.items() if share.of]


def amount(satang: int, beside: int = 0) -> str:
    """Format an amount, in million baht if two decimals are exact for both it and `compared_with`."""
    if satang < MILLION_BAHT or satang % _SECOND_PLACE or beside % _SECOND_PLACE:
        return str(_("%(baht)s baht", baht=format_baht(satang)))
    return str(_("%(millions)s million baht", millions=format_trimmed(to_million_baht(satang))))


def _shifted(substance: Substance) -> str:
    gained, lost, total = map(amount, (substance.gained, substance.lost, substance.money.of))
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
    return str(_("Change in project budgets: %(amount)s", amount=amount(0)))


def _headline(compared: Compared) -> Iterator[str]:
    has_tables = has_changed_tables(compared)
    if not has_tables or compared.before != compared.after:
        yield _money(compared)
    elif compared.after:
        yield _("The total of the project list stays at %(total)s.", total=amount(compared.after))
    if has_tables:
        yield _("Tables in chapters have changed. Their amounts are not counted in the plan's budget.")


def _money(compared: Compared) -> str:
    increase = compared.after - compared.before
    total = amount(compared.after)
    if increase > 0:
        return str(_("The plan's budget rises by %(amount)s to %(total)s.", amount=amount(increase), total=total))
    if increase < 0:
        return str(_("The plan's budget falls by %(amount)s to %(total)s.", amount=amount(-increase), total=total))
    return str(_("The plan's budget stays at %(total)s.", total=total))


def _largest(compared: Compared) -> Iterator[str]:
    """Yield a sentence about the existing project whose budget changed most, if there is one."""
    largest = next((change for change in compared.changes if change.act is Act.CHANGED and change.satang), None)
    if largest:
        old, new = (asked_for(side, largest.item.uid) or 0 for side in (compared.old, compared.new))
        before = amount(old, new)
        after = amount(new, old)
        yield _(
            "The budget of “%(name)s” goes from %(before)s to %(after)s.",
            name=_name(largest),
            before=before,
            after=after,
        )


def _by_kind(changes: Iterable[Change]) -> list[list[Change]]:
    groups: defaultdict[Kind, list[Change]] = defaultdict(list)
    for change in changes:
        groups[change.item.body.kind].append(change)
    return [groups[kind] for kind in _WEIGHTIEST_FIRST if kind in groups]


def _of_kind(changes: Sequence[Change]) -> str:
    descriptions: list[str] = []
    for action in ACTS:
        matching = [change for change in changes if change.act is action]
        if matching:
            descriptions.append(_of_act(action, matching))
    return " ".join(descriptions)


def _of_act(action: Act, changes: Sequence[Change]) -> str:
    kind = KINDS[changes[0].item.body.kind]
    count = len(changes)
    name_or_count = _("(%(count)s in total)", count=number(count)) if count > 1 else f"“{_name(changes[0])}”"
    if action is Act.ADDED:
        return str(_("Added: %(kind)s %(which)s.", kind=kind, which=name_or_count))
    if action is Act.REMOVED:
        return str(_("Removed: %(kind)s %(which)s.", kind=kind, which=name_or_count))
    if action is Act.MOVED:
        return str(_("Moved: %(kind)s %(which)s.", kind=kind, which=name_or_count))
    return str(_("Altered: %(kind)s %(which)s.", kind=kind, which=name_or_count))


def _untouched(compared: Compared, changes: Iterable[Change], kinds: Collection[str]) -> str:
    """List the given kinds that occur in the plan and are not affected by any of the changes."""
    new = compared.new
    unchanged = {
        content_object.body.kind
        for content_object in new.items.values()
        if content_object.body.kind in kinds and is_of_the_plan(new, content_object)
    }
    unchanged -= {change.item.body.kind for change in changes}
    return with_and([str(KINDS[kind]) for kind in _WEIGHTIEST_FIRST if kind in unchanged])


def _share(description: str, share: Share) -> str:
    if not share.of:
        return description
    facts = {"what": description, "share": format_trimmed(_per_cent(share)), "threshold": share.threshold}
    if share.is_over:
        return str(_("%(what)s, or %(share)s per cent: over the threshold of %(threshold)s.", **facts))
    return str(_("%(what)s, or %(share)s per cent: within the threshold of %(threshold)s.", **facts))


def _per_cent(share: Share) -> Decimal:
    """Round to two decimals, or to more if a share above the threshold would otherwise look equal to it."""
    exact = Decimal(100 * share.changed) / share.of
    precision = Decimal("0.01")
    while (rounded := exact.quantize(precision, ROUND_HALF_UP)) == share.threshold and share.is_over:
        precision /= 10
    return rounded


def _name(change: Change) -> str:
    return shortened(name_of(change.item), _LONGEST_NAME)
