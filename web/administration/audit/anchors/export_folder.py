"""Checks the folder to which audit anchors are exported, for the worker, the verification and `doctor`."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Final

from saanphaen.engine import ProcessEngine, file_name
from saanphaen.web.administration.audit.anchors.latest import latest_anchor_number
from saanphaen.web.administration.audit.anchors.models import AnchorDelivery

FOLDER_CHANNEL: Final = "folder"
_ANCHOR_FILE: Final = re.compile(r"anchor-([0-9]{10})-[0-9a-f]{8}\.txt")


def is_export_folder_unavailable(engine: ProcessEngine, folder: Path | None) -> bool:
    """Return whether an export folder is set but is missing, inaccessible or without an exported anchor."""
    if folder is None:
        return False
    # Unlike the methods of `Path`, the functions of `os.path` raise no error if a folder is inaccessible.
    if not os.path.isdir(folder):  # noqa: PTH112
        return True
    return lacks_last_exported_anchor(engine, folder) or _lacks_earlier_anchor(engine, folder)


def _lacks_earlier_anchor(engine: ProcessEngine, folder: Path) -> bool:
    """Return whether a number below the folder's highest is missing. The result is False if it cannot be listed."""
    with engine.reading() as read:
        latest = latest_anchor_number(read.session)
    try:
        matches = [_ANCHOR_FILE.fullmatch(path.name) for path in folder.iterdir()]
    except OSError:
        return False
    numbers = {number for match in matches if match and 0 < (number := int(match[1])) <= latest}
    return len(numbers) < max(numbers, default=0)


def lacks_last_exported_anchor(engine: ProcessEngine, folder: Path) -> bool:
    """Return whether the anchor that was exported last is absent, as it is from the mount point of an unmounted share.

    The result is False until the first anchor is exported, because a new folder is empty too. The function looks up one
    name, so it needs no permission to list the folder, and it holds no transaction while a slow share answers.
    """
    with engine.reading() as read:
        delivery = read.session.get(AnchorDelivery, FOLDER_CHANNEL)
        if delivery is None or not delivery.delivered:
            return False
        anchors = read.anchors.find(after=delivery.delivered - 1, limit=1)
    return bool(anchors) and not os.path.isfile(folder / file_name(anchors[0]))  # noqa: PTH113
