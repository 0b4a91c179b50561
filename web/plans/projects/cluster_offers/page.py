"""What the pages of offers get: a province's, a cluster's, and that of one offer."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask import request
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import Task, TaskFilter, sought_words
from web.core.composition import Reading
from web.core.pagination import offset_page
from web.plans.editions.object_descriptions import name_of, province_words, told
from web.plans.panels.late_inputs import sender_of
from web.plans.projects.cluster_offers.duplicates import Duplicates, beside, lines_beside, read_of
from web.plans.working_copy import Workspace
from workflows.core.money import format_baht
from workflows.plans.content.models import Offer, SealedProject
from workflows.plans.content.new_plan.copying import copies_in
from workflows.plans.content.objects.tree import Content
from workflows.plans.content.offers.merged import left_in, parts_from, province_behind, strays_of
from workflows.plans.content.offers.queries import (
    IN_THE_PLAN,
    VOID,
    Offered,
    State,
    counting,
    find_offer_holder,
    get_offer_holder,
    held_in,
    homes_in,
    lines_of,
    offers_of,
    offers_to,
    sealed_last,
    sealed_with,
    with_its_others,
)
from workflows.plans.content.offers.sending import hash_of, member_provinces
from workflows.plans.content.projects.budget_totals import project_budget, unread_in_budget
from workflows.plans.content.projects.summaries import Summary, summary_of
from workflows.plans.content.similarity.across_plans import Near
from workflows.plans.content.storage.cache import content_of
from workflows.plans.data_requests.inputs import is_signed, takes_only_addenda
from workflows.plans.models import Document
from workflows.plans.queries.registers import inputs_to
from workflows.plans.states import Level

STATES: Final[Mapping[State, LazyString]] = {
    State.OPEN: _l("waiting for the cluster's answer"),
    State.LATE: _l("came after the closing, to be considered as an addendum"),
    State.KEPT: _l("kept for an addendum or the next edition"),
    State.TAKEN: _l("accepted into the cluster's plan"),
    State.MERGED: _l("merged into a project of the cluster"),
    State.GONE: _l("no longer in the cluster's plan"),
    State.DECLINED: _l("declined by the cluster"),
    State.WITHDRAWN: _l("withdrawn by the province"),
    State.REPLACED: _l("replaced by a later offer"),
}
LOOKS: Final = {
    **dict.fromkeys(State, ("", "x-lg")),
    **dict.fromkeys(IN_THE_PLAN, ("chip-done", "check-circle")),
    State.OPEN: ("chip-brand", "hourglass-split"),
    State.LATE: ("chip-due", "clock"),
    State.KEPT: ("", "clock"),
    State.GONE: ("chip-due", "exclamation-triangle"),
}
NEAR: Final[Mapping[Near, LazyString]] = {
    Near.SAME: _l("the same works in the same place"),
    Near.CLOSE: _l("similar works nearby"),
    Near.ELSEWHERE: _l("similar works elsewhere"),
}
ANSWER_WORDS: Final[Mapping[State, LazyString]] = {
    State.TAKEN: _l("Accept as a cluster project"),
    State.MERGED: _l("Merge it into a project of the cluster"),
    State.DECLINED: _l("Decline it"),
}
WORDS: Final = {"states": STATES, "looks": LOOKS, "near": NEAR}


def offers_title(level: str) -> str:
    """Return what the page of offers is called in a plan of this level."""
    return str(_("Offers from provinces") if level == Level.CLUSTER else _("Offers to the cluster"))


def sent(read: Reading, space: Workspace) -> dict[str, Any]:
    """Return a province's offers, and a page of the projects that the cluster does not have as they stand."""
    cluster = find_offer_holder(read.session, space.document, read.now)
    content, unit = space.content, space.document.unit
    if cluster is None:
        return {"cluster": None}
    every = offers_to(read.session, cluster, Offer.province == unit)
    made = {one.row.uid: one for one in counting(every).values()}
    changed = {uid for uid, one in made.items() if has_changed(content, one)}
    there = {uid for uid, one in made.items() if one.waits or one.state in IN_THE_PLAN} - changed
    words, only = sought_words(request.args.get("q", "")), request.args.get("project", "")
    found = [
        one
        for one in (content.of_projects(summary_of).values() if space.may_write else ())
        if one.uid not in there and only in ("", one.uid) and all(word in one.words for word in words)
    ]
    part, of_offers = offset_page("page", len(found)), offset_page("offers", len(made))
    lines = part.slice(found)
    duplicates = Duplicates.of_province(read, space, cluster) if lines and cluster is not space.document else None
    alike = {
        one.uid: [(other, near, lines_beside(one, other)) for other, near in duplicates.of(one.uid)]
        for one in lines
        if duplicates is not None
    }
    return {
        "cluster": cluster, "is_external": cluster is space.document,
        "is_late": takes_only_addenda(cluster), "is_signed": is_signed(cluster),
        "offers": of_offers.slice(list(made.values())), "of_offers": of_offers,
        "has_taken": bool(in_cluster(read, space.document).keys() & content.items.keys()),
        "changed": changed, "lines": lines, "part": part, "is_narrowed": bool(words or only),
        **_of_merged(read, cluster, every), "has_offered_all": bool(there & content.items.keys()),
        "duplicates": duplicates, "alike": alike, "resized": _resized(read, space, cluster, list(made.values())),
        "budgets": {line.uid: _budget(content, line.uid) for line in lines},
        "neighbours": [code for code in member_provinces(cluster) if code != unit],
        "task": next(iter(_tasks(read, space, "cluster_input")), None),
    }  # fmt: skip


def received(read: Reading, space: Workspace) -> dict[str, Any]:
    """Return a page of a cluster's offers, those that wait first, each with its likeliest duplicate."""
    every = offers_to(read.session, space.document)
    counts = list(counting(every).values())
    offers = sorted(counts, key=lambda one: (not one.waits, one.row.province))
    part, lines = offset_page("page", len(offers)), lines_of(read.session, offers)
    shown = part.slice(offers)
    return {
        "offers": shown, "part": part, "lines": lines, "waiting": sum(one.waits for one in offers),
        "duplicates": Duplicates.of_offers(read, space, counts, lines) if any(one.waits for one in shown) else None,
        "budgets": {offer.row.id: _budget(sealed_with(read.session, offer.row), offer.row.uid) for offer in shown},
        **_of_merged(read, space.document, every), "resized": _resized(read, space, space.document, shown),
        "silent": {one.province for one in inputs_to(read.session, space.document) if one.received_at is None},
    }  # fmt: skip


def one_offer(read: Reading, space: Workspace, offer_id: int) -> dict[str, Any]:
    """Return an offer to its province or to its cluster; raises PlanNotFound for that of others."""
    is_cluster = space.document.level == Level.CLUSTER
    cluster = space.document if is_cluster else get_offer_holder(read.session, space.document, read.now)
    own = () if is_cluster else (Offer.province == space.document.unit,)
    offered, every = with_its_others(read.session, cluster, offer_id, *own)
    sealed, counts = sealed_with(read.session, offered.row), counting(every)[offered.key]
    shown = {
        "offered": offered, "counts": counts, "others": [one for one in reversed(every) if one is not offered],
        "project": told(sealed, sealed.items[offered.row.uid]), "is_cluster": is_cluster,
        **_of_merged(read, cluster, every), "may_come_again": offered.is_kept and not is_signed(cluster),
        "resized": _resized(read, space, cluster, [offered]),
        "budget": _budget(sealed, offered.row.uid),
    }  # fmt: skip
    if not is_cluster:
        return shown | {"has_changed": has_changed(space.content, offered)}
    return shown | _to_answer(read, space, offered, sealed)


def offers_at(read: Reading, space: Workspace, uid: str) -> dict[str, Any] | None:
    """Return for the page of a project what went into it, or how its offer stands; None without a cluster."""
    if space.document.level == Level.CLUSTER:
        return {"held": held_in(read.session, space.document, [space.content.items[uid]])}
    if (cluster := find_offer_holder(read.session, space.document, read.now)) is None:
        return None
    key = space.document.unit, uid
    own = counting(offers_of(read.session, cluster, key)).get(key)
    return {"own": own, "has_changed": own is not None and has_changed(space.content, own)}


def in_cluster(read: Reading, province: Document) -> dict[str, Offered]:
    """Return by uid the offers of a province's projects that stand in its cluster's plan."""
    cluster = find_offer_holder(read.session, province, read.now) if province.level == Level.PROVINCE else None
    offers = offers_to(read.session, cluster, Offer.province == province.unit, Offer.into != "") if cluster else []
    return {uid: one for uid, one in {one.row.uid: one for one in offers}.items() if one.state in IN_THE_PLAN}


def has_changed(content: Content, offered: Offered) -> bool:
    """Tell whether a province's project says something else than its offer."""
    row = offered.row
    return offered.state not in VOID and row.uid in content.items and hash_of(content, row.uid) != row.sha256


def _to_answer(read: Reading, space: Workspace, offered: Offered, sealed: Content) -> dict[str, Any]:
    every, content, row = offers_to(read.session, space.document), space.content, offered.row
    offers, home = list(counting(every).values()), homes_in(content, every).get(offered.key)
    is_sought = offered.state not in VOID and any(one.row is row for one in offers)
    duplicates = Duplicates.of_offers(read, space, offers, lines_of(read.session, offers)) if is_sought else None
    alike = duplicates.of(row.uid, but=row.into) if duplicates is not None else []
    first = [*filter(None, [home]), *(one.uid for one, _near in alike if one.uid in content.items)]
    tasks = _tasks(read, space, "settle_addendum") if offered.state is State.LATE else ()
    made, own = copies_in(content).get(offered.key), content.of_projects(summary_of)
    replaces = home and offered.state not in IN_THE_PLAN and (made or parts_from(content, home, row, every))
    staying = [*strays_of(read.session, content, [one for one in every if one.key == offered.key])]
    left = (_left(content, uid, row, every) for uid in dict.fromkeys([*staying, request.args.get("left", "")]))
    return {
        "replaces": bool(replaces or staying), "stays_unasked": row.into in staying,
        "alike": [(one, near, beside(read, space, (sealed, row), one)) for one, near in alike], "home": home,
        "duplicates": duplicates, "own_copy": made, "left": list(filter(None, left)),
        "projects": {uid: _choice(own[uid]) for uid in (*first, *own) if made is None or uid != made.uid},
        "may_take": offered.is_admitted and not is_signed(space.document),
        "sealed_edition": sealed_last(read.session, space.document),
        "task": next((one for one in tasks if sender_of(one) == row.province), None),
    }  # fmt: skip


def _budget(content: Content, uid: str) -> dict[str, int]:
    return {"satang": project_budget(content, uid), "unread": unread_in_budget(content, uid)}


def _choice(project: Summary) -> tuple[str, str]:
    """Return the name of a project, and what tells it from another of that name."""
    facts = province_words(project.areas), _("%(baht)s baht", baht=format_baht(project.satang))
    return project.name or _("Project"), " · ".join(filter(None, facts))


def _left(content: Content, uid: str, row: Offer, offers: Sequence[Offered]) -> dict[str, Any] | None:
    """Return what of an offer stays in a project that it has left, or that is to be without its parts."""
    if uid not in content.of_projects(summary_of):
        return None
    parts, provinces = left_in(content, uid, row, offers)
    named = [(name_of(one), sum(content.money(one.uid).values())) for one in parts]
    return {"project": content.items[uid], "parts": named, "provinces": provinces} if parts or provinces else None


def _resized(
    read: Reading, space: Workspace, cluster: Document, offers: Sequence[Offered]
) -> dict[int, tuple[int, int, int | None]]:
    """Return by their ids the satang of taken offers and of their copies, where these differ, and the copy's edition.

    The cluster reads its working copy; a province only the newest edition that is open to it.
    """
    if cluster.level != Level.CLUSTER or not (taken := [one for one in offers if one.state is State.TAKEN]):
        return {}
    copies: Mapping[str, Summary | SealedProject]
    if space.document.level == Level.CLUSTER:
        copies, edition = space.content.of_projects(summary_of), None
    else:
        copies, edition = read_of(read, space, cluster, [one.row.into for one in taken])
    lines = lines_of(read.session, taken)
    pairs = ((one.row.id, lines.get(one.row.sha256), copies.get(one.row.into)) for one in taken)
    return {key: (was, now, edition) for key, a, b in pairs if a and b and (was := a.satang) != (now := b.satang)}


def _of_merged(read: Reading, cluster: Document, offers: Sequence[Offered]) -> dict[str, Any]:
    """Return by their ids the merged offers of which no part stands in the cluster's project, and whence that came."""
    if not (merged := [one.row for one in offers if one.state is State.MERGED]):
        return {"bare": set(), "into_from": {}}
    content = content_of(read.session, cluster)
    merged = [row for row in merged if row.into in content.items]
    return {
        "bare": {row.id for row in merged if not parts_from(content, row.into, row, offers)},
        "into_from": {row.id: province_behind(content.items[row.into], cluster) for row in merged},
    }


def _tasks(read: Reading, space: Workspace, element_id: str) -> Sequence[Task]:
    """Return the open tasks of a step to the writers of its plan."""
    found = read.tasks.find(TaskFilter(business_key=space.key, element_id=element_id)) if space.may_write else ()
    return [read.tasks.get(one.id) for one in found]
