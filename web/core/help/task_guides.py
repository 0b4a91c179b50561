"""Finds the how-to page for a task."""

from __future__ import annotations

from flask import url_for

from saanphaen.web.core.help.guide import pages


def guide_url(process_id: str, element_id: str) -> str:
    """Return the URL of the how-to for a step. An office's own steps lead to the general page about tasks."""
    step = f"{process_id}/{element_id}"
    slugs = (page.slug for page in pages("en").values() if step in page.tasks)
    return url_for("help.show", slug=next(slugs, "tasks"))
