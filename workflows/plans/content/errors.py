"""The errors that reading or changing a plan's content can raise."""

from __future__ import annotations

from engine import NotAuthorized
from workflows.core.errors import DomainError


class PartHandedIn(NotAuthorized):
    """Expected a part that the office is still writing, but it was submitted; the writers can assign it again."""

    code = "part_handed_in"


class ContentRefused(DomainError):
    """Expected valid plan content, but a value is invalid; the fact `field` names it."""

    code = "content_refused"


class ChapterTooLarge(ContentRefused):
    """Expected a chapter and tables within the size limits, but got larger ones; split them."""

    code = "chapter_too_large"


class ContentMisplaced(DomainError):
    """Expected a place in the plan where such an object is allowed, but got another."""

    code = "content_misplaced"


class StructureReadOnly(DomainError):
    """Expected a project of the action plan, but got a part of the development plan; change it there."""

    code = "structure_read_only"


class ContentHasParts(DomainError):
    """Expected an object with nothing below it, but it has parts; move them, or remove them with it."""

    code = "content_has_parts"


class ContentTooLarge(DomainError):
    """Expected no more objects than a plan may have, but there would be more; remove some."""

    code = "content_too_large"


class ContentBegun(DomainError):
    """Expected a plan without content, but somebody has begun it; continue with that content."""

    code = "content_begun"


class ImageUnavailable(DomainError):
    """Expected an image that is stored with this plan, but it is not; remove it and insert it from its file."""

    code = "image_unavailable"


class SealBroken(DomainError):
    """Expected the content that was sealed, but it is missing or altered; restore the database from a backup."""

    code = "seal_broken"
