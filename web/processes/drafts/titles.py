"""The titles that a draft gets if nobody types one. They are stored in Thai, and `translated` gives their English."""

from __future__ import annotations

from itertools import count
from typing import Final

from saanphaen.engine import Draft, ProcessDefinition
from saanphaen.web.core.composition import Reading

NEW_PROCESS_TITLE: Final = "กระบวนการใหม่"


def unused_draft_title(read: Reading, version: ProcessDefinition) -> str:
    """Return a title for a draft of a version that none of the latest drafts of its process has."""
    taken = {draft.title for draft in read.drafts.find(process_id=version.key)}
    beginning = f"{_name_of(version)} (ร่างแก้ไขจากรุ่น {version.version}"
    titles = (f"{beginning})" if nth == 1 else f"{beginning} ชุดที่ {nth})" for nth in count(1))
    return next(title for title in titles if title not in taken)


def rollback_title(version: ProcessDefinition) -> str:
    """Return the title of the proposal to put an earlier version in force again."""
    return f"{_name_of(version)}: กลับไปใช้รุ่นที่ {version.version}"


def copy_title(draft: Draft) -> str:
    """Return the title of a draft's copy."""
    return f"{draft.title:.190} (สำเนา)"


def _name_of(version: ProcessDefinition) -> str:
    return (version.name or version.key)[:150]
