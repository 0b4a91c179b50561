"""Builds the download name of an edition's file, which shows the edition number and whether it is a draft."""

from __future__ import annotations

import re
from pathlib import PurePath
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.models import Edition
from saanphaen.workflows.plans.states import EditionState

_EDITION_LABEL: Final = re.compile(r" \((ร่าง)?ฉบับที่ \d+\)(?=\.\w+$)")


def add_edition_label(session: Session, name: str, edition_id: int | None) -> str:
    """Add the edition to a file name, as in "เล่มแผน (ฉบับที่ 1).pdf". Without an edition, the name is unchanged."""
    if edition_id is None:
        return name
    edition = session.get_one(Edition, edition_id)
    suffix = PurePath(name).suffix
    draft = "ร่าง" if edition.state == EditionState.DRAFT else ""
    return f"{name.removesuffix(suffix)} ({draft}ฉบับที่ {edition.number}){suffix}"


def remove_edition_label(name: str) -> str:
    """Remove the label that `add_edition_label` added to a file name."""
    return _EDITION_LABEL.sub("", name)
