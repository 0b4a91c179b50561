"""Checks the folder to which audit anchors are exported, for the worker, the verification and `doctor`."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

from engine import ProcessEngine, file_name
from web.administration.audit.anchors.models import AnchorDelivery

FOLDER_CHANNEL: Final = "folder"


def is_export_folder_unavailable(engine: ProcessEngine, folder: Path | None) -> bool:
    """Return whether an export folder is set but is missing, inaccessible or without the last exported anchor."""
    if folder is None:
        return False
    # Unlike the methods of `Path`, the functions of `os.path` raise no error if a folder is inaccessible.
    return not os.path.isdir(folder) or lacks_last_exported_anchor(engine, folder)  # noqa: PTH112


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
