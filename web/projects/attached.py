"""A list that an office has attached to its data: the way from there into the plan."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO, Final

from flask import abort, g, request, url_for
from flask_login import current_user

from engine import NotAuthorized
from web.core.composition import Reading, reading_at_hand
from web.core.stored_files import open_stored
from web.plans.files import write_down
from web.plans.workspace import place_of
from web.projects.blueprint import blueprint
from web.projects.space import plan_for_lists
from workflows.plans.access.read_log import ReadingWay
from workflows.plans.errors import PlanClosed, PlanNotFound
from workflows.plans.models import ReturnFile
from workflows.plans.return_files import readable_file

_LONGEST_ID: Final = 18


@blueprint.app_template_test()
def a_list(file: ReturnFile) -> bool:
    """Tell whether a file is a table."""
    return file.name.lower().endswith((".xlsx", ".xlsm", ".xls", ".ods", ".csv"))


@blueprint.app_template_global()
def way_into_plan(key: str, file: ReturnFile) -> str:
    """Return where the signed-in person takes an attached list into a plan; empty where they cannot."""
    may: dict[str, bool] = g.setdefault("takes_lists", {})
    if key not in may:
        with reading_at_hand() as read:
            try:
                may[key] = bool(plan_for_lists(read, **place_of(key)))
            except (NotAuthorized, PlanClosed, PlanNotFound):
                may[key] = False
    return url_for("projects.list_form", **place_of(key), attached=file.id) if may[key] else ""


def attached_list(read: Reading, cycle: str, unit: str) -> ReturnFile | None:
    """Return the attached file that a request names; raises PlanNotFound where it is not for the person."""
    named = request.values.get("attached", "")
    if not named.isdecimal() or len(named) > _LONGEST_ID:
        return None
    file = readable_file(read.session, plan_for_lists(read, cycle, unit)[0], int(named), current_user.actor)
    read.session.expunge(file)
    return file


@contextmanager
def open_attached(file: ReturnFile) -> Iterator[IO[bytes]]:
    """Open a file, and log who reads it."""
    stream, _size = open_stored(file) or abort(409)
    with stream:
        write_down(file, ReadingWay.SHOWN, goes_on=False)
        yield stream
