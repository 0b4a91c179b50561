"""Matches the typed subject of an opinion to a content object of the edition under consultation."""

from __future__ import annotations

import re
from collections import defaultdict
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.values.opinion_hashes import comparable_text
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.content.objects.issue_numbers import numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.publication.editions import find_public_content

_KINDS: Final = {"ประเด็น": Issue, "ตัวชี้วัด": Indicator, "โครงการ": Project, "บท": Section}
# An optional kind of object, an optional number and the name, as in "Issue 2 Tourism".
_SUBJECT_PATTERN: Final = re.compile(
    r"(?:(ประเด็น|ตัวชี้วัด|โครงการ|บท(?=ที่))(?:การพัฒนา)? ?)?(?:(?:ที่ ?)?(\d[\d.]{0,8}))?(.*)"
)
_MIN_PREFIX_LENGTH: Final = 15  # the characters needed to recognise a truncated name


class SubjectMatcher:
    """An index of the named objects in a round's edition. It is empty if the plan consists only of files."""

    def __init__(self, session: Session, round_: Round) -> None:
        content = find_public_content(session, round_.document, round_.consultation.edition_number)
        items = [
            content_object
            for content_object in (content.items.values() if content else ())
            if not isinstance(content_object.body, Activity)
        ]
        issues = numbered_issues(content) if content else {}
        self._labels = {item.uid: issues[item.uid].label if item.uid in issues else item.body.name for item in items}
        self.names = list(dict.fromkeys(filter(None, self._labels.values())))
        self._issues = {str(issue.number): uid for uid, issue in issues.items()}
        self._objects_by_name: defaultdict[str, list[Item[Body]]] = defaultdict(list)
        for content_object in items:
            for name in {
                _parse_subject(text)[2] for text in (content_object.body.name, self._labels[content_object.uid])
            }:
                self._objects_by_name[name].append(content_object)

    def find(self, subject: str) -> str | None:
        """Return the UID of the only object with this name, or of an issue that is given by its number alone."""
        kind, number, name = _parse_subject(subject)
        if not name:
            return self._issues.get(number) if kind is Issue else None
        candidates = self._objects_by_name.get(name, [])
        if not candidates and len(name) >= _MIN_PREFIX_LENGTH and not name[-1].isdigit():
            candidates = [
                candidate
                for full_name, items in self._objects_by_name.items()
                if full_name.startswith(name)
                for candidate in items
            ]
        matches = [
            candidate
            for candidate in candidates
            if canonical(subject) in map(canonical, (candidate.body.name, self._labels[candidate.uid]))
        ]
        matches = matches or [candidate for candidate in candidates if isinstance(candidate.body, kind)]
        return matches[0].uid if len(matches) == 1 else None


def _parse_subject(subject: str) -> tuple[type[Body], str, str]:
    """Split a subject into the kind of object, its number and its normalised name."""
    match = _SUBJECT_PATTERN.match(canonical(subject))
    assert match is not None
    return _KINDS.get(match[1], Body), (match[2] or "").rstrip("."), comparable_text(match[3])
