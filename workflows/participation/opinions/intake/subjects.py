"""Which object of the edition heard is meant by what somebody has typed as the subject of an opinion."""

from __future__ import annotations

import re
from collections import defaultdict
from typing import Final

from sqlalchemy.orm import Session

from workflows.core.thai import canonical
from workflows.imports.readers.values.opinion_hashes import compared
from workflows.participation.opinions.rounds import Round
from workflows.plans.content.objects.issue_numbers import numbered_issues
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Issue, Project, Section
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.public_editions import find_sealed

_KINDS: Final = {"ประเด็น": Issue, "ตัวชี้วัด": Indicator, "โครงการ": Project, "บท": Section}
_CALLED: Final = re.compile(r"(?:(ประเด็น|ตัวชี้วัด|โครงการ|บท(?=ที่))(?:การพัฒนา)? ?)?(?:(?:ที่ ?)?(\d[\d.]{0,8}))?(.*)")
_BEGINNING: Final = 15  # signs by which a name that was cut short is known


class Subjects:
    """The named objects of a round's edition; a plan that is only files has none."""

    def __init__(self, session: Session, round_: Round) -> None:
        content = find_sealed(session, round_.document, round_.consultation.edition_number)
        items = [one for one in (content.items.values() if content else ()) if not isinstance(one.body, Activity)]
        issues = numbered_issues(content) if content else {}
        self._labels = {item.uid: issues[item.uid].label if item.uid in issues else item.body.name for item in items}
        self.names = list(dict.fromkeys(filter(None, self._labels.values())))
        self._issues = {str(issue.number): uid for uid, issue in issues.items()}
        self._named: defaultdict[str, list[Item[Body]]] = defaultdict(list)
        for one in items:
            for name in {_split(text)[2] for text in (one.body.name, self._labels[one.uid])}:
                self._named[name].append(one)

    def find(self, typed: str) -> str | None:
        """Return the uid of the one object of that name, or of an issue that is named by its number alone."""
        kind, number, name = _split(typed)
        if not name:
            return self._issues.get(number) if kind is Issue else None
        alike = self._named.get(name, [])
        if not alike and len(name) >= _BEGINNING and not name[-1].isdigit():
            alike = [one for known, items in self._named.items() if known.startswith(name) for one in items]
        fitting = [one for one in alike if canonical(typed) in map(canonical, (one.body.name, self._labels[one.uid]))]
        fitting = fitting or [one for one in alike if isinstance(one.body, kind)]
        return fitting[0].uid if len(fitting) == 1 else None


def _split(typed: str) -> tuple[type[Body], str, str]:
    found = _CALLED.match(canonical(typed))
    assert found is not None
    return _KINDS.get(found[1], Body), (found[2] or "").rstrip("."), compared(found[3])
