"""Asks whether imported names with the same number are one development issue or several.

For example, a list may have both "2. Tourism" and "2. Tourism (continued)". `chosen` maps the key of each unmatched
name to the user's choice for it.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.plans.content.editing.name_resolution import CREATE_PREFIX, resolve_names
from saanphaen.workflows.plans.content.editing.office_registration import register_and_match
from saanphaen.workflows.plans.content.objects.issue_numbers import (
    issue_at_position,
    numbered_issues,
    stored_name,
    title_key,
    typed_number,
)
from saanphaen.workflows.plans.content.objects.kinds import Issue
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.unmatched_names import (
    TypedName,
    is_only_issue_number,
    issue_number,
    typed_names_in_plan_order,
)
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy

_SUFFIX: Final = re.compile(r"\s*\([^()]*\)\s*$")


@dataclass(frozen=True, slots=True)
class SharedNumber:
    """A name that is about to become an issue, although other issues have its number."""

    name: TypedName
    others: Mapping[str, str]  # their names, by an issue's uid or by the key of a name that is added before it


def shared_numbers(content: Content, chosen: Mapping[str, str]) -> list[SharedNumber]:
    """Return the questions that the choices raise, in the order in which the issues would be added."""
    issues_by_number: defaultdict[int | None, dict[str, str]] = defaultdict(dict)
    for uid, issue in numbered_issues(content).items():
        issues_by_number[issue.number][uid] = issue.label
    questions = []
    for name in _additions(content, chosen):
        if number := typed_number(name.text):
            if issues_by_number[number]:
                questions.append(SharedNumber(name, dict(issues_by_number[number])))
            issues_by_number[number][name.key] = name.text
    return questions


def labels_if_separate(content: Content, chosen: Mapping[str, str]) -> list[str]:
    """Return the plan's issues as they are numbered if each added name becomes one."""
    names = [issue.name for issue in numbered_issues(content).values()]
    names += [name.text for name in _additions(content, chosen)]
    return [issue_at_position(position, name).label for position, name in enumerate(names, 1)]


def match_with_answers(
    uow: UnitOfWork, plan_key: str, chosen: Mapping[str, str], answers: Mapping[str, str]
) -> tuple[int, int]:
    """Match names as `resolve_names` does.

    `answers` holds `CREATE_PREFIX` or one of the `others` for each question's name.
    """
    merged = {key: answer for key, answer in answers.items() if answer != CREATE_PREFIX}
    if not merged:
        return register_and_match(uow, plan_key, chosen)
    additions = _additions(working_copy(uow, plan_key), chosen)
    matched, invalid = register_and_match(
        uow, plan_key, {key: choice for key, choice in chosen.items() if key not in merged}
    )
    by_name = {issue.body.name: issue.uid for issue in working_copy(uow, plan_key).every(Issue)}
    uids: dict[str, str] = {}
    for name in additions:
        other = merged.get(name.key)
        uids[name.key] = uids.get(other, other) if other else by_name.get(stored_name(name.text), name.key)
    merged_matched, merged_invalid = resolve_names(
        uow, plan_key, {key: uid for key, uid in uids.items() if key in merged}
    )
    for uid in (uid for key, uid in uids.items() if key not in merged):
        _drop_suffix(uow, plan_key, uid, [name.text for name in additions if uids[name.key] == uid])
    return matched + merged_matched, invalid + merged_invalid


def _drop_suffix(uow: UnitOfWork, plan_key: str, uid: str, names: list[str]) -> None:
    """Give a new issue the common part of its merged names, if they differ only in their closing brackets."""
    first, *others = (_SUFFIX.sub("", name) for name in names)
    if title_key(first) in map(title_key, others) and not is_only_issue_number(first):
        with edit_working_copy(uow, plan_key) as copy:
            if issue := copy.find(uid):
                copy.change(uid, replace(issue.body, name=stored_name(first)))


def _additions(content: Content, chosen: Mapping[str, str]) -> list[TypedName]:
    names = (
        name
        for name in typed_names_in_plan_order(content)
        if name.field == Kind.ISSUE and chosen.get(name.key) == CREATE_PREFIX
    )
    return sorted(names, key=lambda name: issue_number(name.text))
