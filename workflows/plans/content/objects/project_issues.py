"""Decide which development issues a project belongs to, for totals, forms and the public site."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.workflows.plans.content.objects.kinds import Body, Issue
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link


def issues_of(content: Content, project: Item[Body]) -> list[Item[Body] | str]:
    """Return a project's issues, each once. An issue that is not matched yet is returned as its typed name.

    Projects of different issues share guidelines and indicators, so these count only if no issue is named. A project
    that is only proposed for the plan is placed by its own links.

    The project's own links to issues take precedence, then those of its set and parts, then links to guidelines, and
    then all other links.
    """
    items = content.with_parts_and_set(project) if project.uid in content.items else [project]
    return issues_linked(content, project.body.links, [link for item in items for link in item.body.links])


def issues_linked(content: Content, own_links: Sequence[Link], links: Sequence[Link]) -> list[Item[Body] | str]:
    """Return `issues_of` for a project with `own_links`. `links` also has those of its set and its parts."""
    for candidates in (
        (link for link in own_links if link.kind is Kind.ISSUE),
        (link for link in links if link.kind is Kind.ISSUE),
        (link for link in links if link.kind is Kind.GUIDELINE),
        links,
    ):
        if issues := [issue for link in candidates if (issue := _resolve_issue(content, link))]:
            return list(
                {candidate if isinstance(candidate, str) else candidate.uid: candidate for candidate in issues}.values()
            )
    return []


def issue_ids_of(content: Content, project: Item[Body]) -> list[str]:
    """Return the uids of a project's issues, without the typed names that match no issue of the plan."""
    return [issue.uid for issue in issues_of(content, project) if not isinstance(issue, str)]


def _resolve_issue(content: Content, link: Link) -> Item[Body] | str | None:
    """Return the issue that is or contains the link's target, or the typed name of an unmatched issue."""
    item = content.linked(link)
    if item is None and link.kind is Kind.ISSUE:
        return link.typed
    while item is not None and not isinstance(item.body, Issue):
        item = content.parent_of(item)
    return item
