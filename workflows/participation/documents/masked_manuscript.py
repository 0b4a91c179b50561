"""Removes personal data from a plan book's manuscript (its print data) for the public site."""

from __future__ import annotations

from dataclasses import replace

from saanphaen.workflows.plans.content.objects.masking import mask_content
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.documents.print_data import Manuscript


def masked_manuscript(manuscript: Manuscript, content: Content) -> Manuscript:
    """Return a manuscript of the public `content`, without personal data and without the writers' working notes."""
    items = (replace(item, body=mask_content(replace(item.body, answers=()))) for item in content.items.values())
    imprint = mask_content(replace(manuscript.imprint, title=f"{manuscript.imprint.title} (สำเนาเผยแพร่)"))
    return replace(
        manuscript,
        file=file_of_items(content.frame, items),
        imprint=replace(manuscript.imprint, title=imprint.title, unit=imprint.unit),
        annex=mask_content(manuscript.annex),
        earlier_books=(),
    )
