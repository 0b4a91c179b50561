"""Numbers the development issues of a plan, for every page and document."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from workflows.plans.content.objects.kinds import Body, Issue
from workflows.plans.content.objects.tree import Content, Item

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

    @property
    def label(self) -> str:
        """The number and the name, in a form that suits both languages."""
        return f"{self.number}. {self.name}" if self.number and self.name else self.name


def numbered_issues(content: Content) -> dict[str, NumberedIssue]:
    """Return the plan's issues by uid, numbered in their order."""
    return {
        issue.uid: NumberedIssue(position, without_number(issue.body.name).strip())
        for position, issue in enumerate(content.every(Issue), 1)
    }


def label_of(content: Content, item: Item[Body] | str) -> str:
    """Return the name that readers see for any item. An issue has its number, and a typed name stays as it is."""
    if isinstance(item, str):
        return item
    issue = numbered_issues(content).get(item.uid) if isinstance(item.body, Issue) else None
    return issue.label if issue else item.body.called


def without_number(name: str) -> str:
    """Return a name without the number that it was imported with, for places where the layout adds its own."""
    return _TYPED_NUMBER.sub("", name)
