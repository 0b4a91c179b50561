"""Case numbers. All tasks of a case cite the same number, which is the ID of its root instance."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from flask_login import current_user

from saanphaen.engine import InstanceNotFound, Task
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.organization.custom_cases import is_custom_case, parse_case_key
from saanphaen.workflows.organization.requests.readers import is_case_hidden_from

_CASE_NUMBER_PATTERN: Final = re.compile(r"(?:เรื่อง(?:เลข)?ที่|case|matter)\s*(\d{1,15})", re.IGNORECASE)


def case_numbers_of(read: Reading, tasks: Sequence[Task]) -> dict[str, str]:
    """Return the case number of each task that belongs to a case, by task ID."""
    case_tasks = [task for task in tasks if is_custom_case(task.process_id, task.business_key)]
    instances = read.instances.get_many({task.instance_id for task in case_tasks}) if case_tasks else {}
    return {task.id: instances[task.instance_id].root_id for task in case_tasks}


def subject_of_cited_case(read: Reading, search_text: str) -> str:
    """Return the subject of the case that a search cites by number, or an empty string if the user may not know it."""
    if cited := _CASE_NUMBER_PATTERN.fullmatch(search_text):
        with suppress(InstanceNotFound):
            instance = read.instances.get(str(int(cited[1])))
            is_hidden = is_case_hidden_from(read.session, instance.id, current_user.person_id, read.now)
            if not is_hidden and (subject_and_unit := parse_case_key(instance.business_key or "")):
                return subject_and_unit[0]
    return ""
