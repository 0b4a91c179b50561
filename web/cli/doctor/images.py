"""Checks that the file store has the images of chapters."""

from __future__ import annotations

import os
from collections.abc import Iterator

from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.cli.doctor.findings import Finding, failing, good
from web.core.composition import file_store
from web.core.config.settings import Settings
from workflows.content.models import ContentImage


def chapter_images(session: Session, settings: Settings) -> Iterator[Finding]:
    """Count the images that cannot be read. An installation without images has no finding."""
    store = file_store(settings)
    hashes = session.scalars(select(ContentImage.sha256).where(ContentImage.uploaded_at.is_(None)).distinct()).all()
    if missing := sum(not os.access(store.path_of(one), os.R_OK) for one in hashes):
        words = _l("Missing images of chapters: %(count)s. Restore the files from a backup.", count=missing)
        yield failing("images", words, missing=missing)
    elif hashes:
        yield good("images", _l("All images of chapters are present."), missing=0)
