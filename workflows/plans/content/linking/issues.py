"""Derives the development issues (strategic themes) of a plan that consists only of imported lists.

Such lists name each project's issue as free text, which is kept in a link's `typed` field.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Final

from saanphaen.workflows.plans.content.objects.issue_numbers import (
    ISSUE_WORD,
    listed_issue_uid,
    numbered_issues,
    split_number,
    title_key,
)
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Issue
from saanphaen.workflows.plans.content.objects.tree import Content, Item, by_parent, walk
from saanphaen.workflows.plans.content.objects.unmatched_names import is_only_issue_number, issue_number
from saanphaen.workflows.plans.content.objects.values import Kind, Link

_FURTHER_NUMBER: Final = re.compile(rf"^(?:[\s,;/&+]|และ)*\d\d?(?!\w)|[\s,;]\d\d?[.)]\s*[^\d\s]|{ISSUE_WORD}\d")


def find_issue(content: Content, name: str) -> Item[Issue] | None:
    """Return the only issue with this name, or with this number if the name is just a number."""
    issues = content.every(Issue)
    matches = [issue for issue in issues if title_key(issue.body.name) == title_key(name)]
    if not matches and is_only_issue_number(name):
        numbers = numbered_issues(content)
        matches = [issue for issue in issues if numbers[issue.uid].number == issue_number(name)]
    return matches[0] if len(matches) == 1 else None


def with_derived_issues(content: Content) -> Content:
    """Return the content with an issue for each typed name, unless it has issues of its own. Nothing is stored.

    The uids follow from the names, so every reading of a read-only edition gives the same ones.
    """
    return content if content.every(Issue) else _with_named_issues(content)


def unlinked_issue_names(items: Iterable[Item[Body]]) -> list[str]:
    """Return the typed names that lead to no issue, each once."""
    return list(dict.fromkeys(link.typed for item in items for link in item.body.links if _is_unlinked_issue(link)))


def placed_under_issue(item: Item[Body]) -> Item[Body]:
    """Move an indicator below the issue to which it links. One without targets stays among the plan's statistics."""
    body = item.body
    if item.parent or not isinstance(body, Indicator) or all(value.target is None for value in body.values):
        return item
    issue = next((link for link in body.links if link.kind is Kind.ISSUE and link.uid), None)
    if issue is None:
        return item
    other_links = tuple(link for link in body.links if link != issue)
    return replace(item, parent=issue.uid, body=replace(body, links=other_links))


@lru_cache(maxsize=2)
def _with_named_issues(content: Content) -> Content:
    names = _unambiguous_names(unlinked_issue_names(content.items.values()))
    if not names:
        return content
    issues: dict[str, Item[Issue]] = {}
    uids = {}
    # Numbered names come first, so an issue keeps its number if any of its spellings has one.
    for name in sorted(names, key=lambda name: (issue_number(name), is_only_issue_number(name))):
        same_number = [uid for uid, issue in issues.items() if issue_number(issue.body.name) == issue_number(name)]
        is_reference = is_only_issue_number(name) and len(same_number) == 1
        uid = same_number[0] if is_reference else listed_issue_uid(content.frame.unit, name)
        issues.setdefault(uid, Item(uid=uid, body=Issue(name=name)))
        uids[name] = uid
    items = [*issues.values(), *(_with_issue_links(item, uids) for item in content.items.values())]
    kinds = list(Kind)
    items.sort(key=lambda item: kinds.index(item.body.kind))
    return Content(content.frame, walk(by_parent(items), None))


def _unambiguous_names(names: Iterable[str]) -> list[str]:
    """Leave out the names that list several issues, and a bare number that several titles share."""
    titles: defaultdict[int | None, set[str]] = defaultdict(set)
    single_issue_names = []
    for name in names:
        number, rest = split_number(name)
        if number is None or not _FURTHER_NUMBER.search(rest):
            single_issue_names.append((name, number, rest))
            if rest:
                titles[number].add(title_key(name))
    return [name for name, number, rest in single_issue_names if rest or len(titles[number]) <= 1]


def _is_unlinked_issue(link: Link) -> bool:
    return link.kind is Kind.ISSUE and link.uid is None and bool(link.typed.strip())


def _with_issue_links(item: Item[Body], uids: Mapping[str, str]) -> Item[Body]:
    if not any(map(_is_unlinked_issue, item.body.links)):
        return item
    links = tuple(
        replace(link, uid=uids.get(link.typed)) if _is_unlinked_issue(link) else link for link in item.body.links
    )
    return placed_under_issue(replace(item, body=replace(item.body, links=links)))
