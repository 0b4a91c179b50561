"""Numbers the development issues (strategic themes) of a plan, for every page and document.

Imported names often begin with a number, as in "Issue 2: Tourism". A plan that was approved on paper is known only from
its imported project lists, and keeps the numbers in those lists.
"""

from __future__ import annotations

import math
import re
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final
from weakref import WeakKeyDictionary

from saanphaen.workflows.plans.content.objects.kinds import Body, Issue
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.unmatched_names import is_only_issue_number, issue_number
from saanphaen.workflows.plans.states import is_action_key, is_registered_key

ISSUE_WORD: Final = r"(?:ประเด็น|ยุทธศาสตร์)+(?:การพัฒนา)?\s*(?:ที่)?\s*"
_LEADING_NUMBER: Final = re.compile(rf"\s*(?:{ISSUE_WORD})?\(?(\d\d?)(?!\.?\d)[\s.):–-]*")
# Matches the number that was typed before a name, as in `ประเด็นการพัฒนาที่ 1 เกษตร` (development issue 1, agriculture),
# `แผนงานที่ 1.2 น้ำ` (programme 1.2, water) or `2) Tourism`, but not in `ยุทธศาสตร์ 20 ปี` (20-year strategy).
_TYPED_NUMBER: Final = re.compile(
    r"^\s*(?:(?:ประเด็น(?:การพัฒนา|ยุทธศาสตร์)?|ยุทธศาสตร์)(?:(?:กลุ่ม)?จังหวัด)?\s*(?:ที่\s*)?\d{1,2}"
    r"|(?:แนวทาง(?:การพัฒนา)?|แผนงาน|ชุด(?:โครงการ)?|กิจกรรม(?:หลัก)?)ที่\s*\d{1,2}(?:\.\d{1,2})*|\(?\d{1,2}(?=[.)]))"
    r"(?!\.?\d|\s*ปี)[\s.:)–-]*(?=[^\s.:)–-])"
)


@dataclass(frozen=True, slots=True)
class NumberedIssue:
    """A development issue's number, and its name without any number that was typed into it."""

    number: int | None  # None if the plan was approved on paper and its lists give no number
    name: str
    label: str  # both together, in a form that suits Thai and English pages


_numbered_issue_cache: Final = WeakKeyDictionary[Content, Mapping[str, NumberedIssue]]()


def numbered_issues(content: Content) -> Mapping[str, NumberedIssue]:
    """Return the plan's issues by uid. The content must include all of them.

    They are numbered in their order. A plan that is known only from its lists keeps the numbers in those lists,
    because its book was printed elsewhere.
    """
    if content not in _numbered_issue_cache:
        issues = content.every(Issue)
        is_listed = _keeps_listed_numbers(content.frame, issues)
        _numbered_issue_cache[content] = {
            issue.uid: _as_listed(issue.body.name) if is_listed else issue_at_position(position, issue.body.name)
            for position, issue in enumerate(issues, 1)
        }
    return _numbered_issue_cache[content]


def issue_at_position(position: int, typed: str) -> NumberedIssue:
    """Return an issue that is numbered by its position."""
    name = without_number(typed).strip()
    return NumberedIssue(position, name, f"{position}. {name}" if name else "")


def item_label(content: Content, item: Item[Body] | str) -> str:
    """Return the name that readers see for any item. An issue has its number, and a typed name stays as it is."""
    if isinstance(item, str):
        return item
    issue = numbered_issues(content).get(item.uid) if isinstance(item.body, Issue) else None
    return issue.label if issue else item.body.display_name


def without_number(name: str) -> str:
    """Return a name without the number that it was imported with, for places where the layout adds its own."""
    return _TYPED_NUMBER.sub("", name)


def stored_name(imported: str) -> str:
    """Return an imported name without its number, unless the next import of the list would then miss the issue."""
    name = without_number(imported)
    return name if matching_key(name) == matching_key(imported) else imported


def typed_number(name: str) -> int | None:
    """Return the issue number with which a name begins. A name such as "5 ส" has none."""
    number = issue_number(name)
    is_numbered = without_number(name) != name or is_only_issue_number(name)
    return int(number) if is_numbered and math.isfinite(number) else None


def split_number(name: str) -> tuple[int | None, str]:
    """Return the leading number of a name in a list, however it is punctuated, and the rest."""
    match = _LEADING_NUMBER.match(name)
    return (int(match[1]), name[match.end() :]) if match else (None, name)


def title_key(name: str) -> str:
    """Return a matching key that is the same for all spellings of an issue's name."""
    return matching_key(split_number(name)[1] or name)


def listed_issue_uid(unit: str, name: str) -> str:
    """Return the uid of an issue that only a plan's lists name. Budget records store it, so it must not change."""
    return str(uuid.uuid5(uuid.NAMESPACE_OID, repr((unit, title_key(name)))))


def _keeps_listed_numbers(frame: PlanFrame, issues: Sequence[Item[Issue]]) -> bool:
    """Return whether the issues keep the numbers of their lists. Adding an issue or changing a title ends this."""
    if any(issue.uid != listed_issue_uid(frame.unit, issue.body.name) for issue in issues):
        return False
    is_fixed = not frame.plan or is_registered_key(frame.plan) or is_action_key(frame.plan)
    return is_fixed or any(typed_number(issue.body.name) for issue in issues)


def _as_listed(name: str) -> NumberedIssue:
    number, title = split_number(name)
    return NumberedIssue(number or typed_number(name), title if number and title else without_number(name), name)
