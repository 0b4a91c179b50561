"""The one number by which a matter is cited, whichever of its tasks somebody has before them: that of its run."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from engine import InstanceNotFound, Task
from web.core.composition import Reading
from workflows.organization.custom_cases import is_matter, read_key

_CITED: Final = re.compile(r"(?:เรื่อง(?:เลข)?ที่|matter)\s*(\d{1,15})", re.IGNORECASE)


def matter_numbers(read: Reading, tasks: Sequence[Task]) -> dict[str, str]:
    """Return by the ids of those tasks that belong to a matter its number."""
    of_matters = [one for one in tasks if is_matter(one.process_id, one.business_key)]
    roots = {run: read.instances.get(run).root_id for run in {one.instance_id for one in of_matters}}
    return {one.id: roots[one.instance_id] for one in of_matters}


def subject_cited(read: Reading, searched: str) -> str:
    """Return the subject of the matter that a search cites by its number; empty where it cites none."""
    if cited := _CITED.fullmatch(searched):
        with suppress(InstanceNotFound):
            run = read.instances.get(str(int(cited[1])))
            if found := read_key(run.business_key or ""):
                return found[0]
    return ""
