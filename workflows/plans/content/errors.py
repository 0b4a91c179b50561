"""The errors that reading or changing a plan's content can raise."""

from __future__ import annotations

from engine import NotAuthorized
from workflows.core.errors import DomainError


class PartHandedIn(NotAuthorized):
    """Expected a part that the office has still to write, but it has handed it in; the writers can give it again."""

    code = "part_handed_in"


class ContentRefused(DomainError):
    """Expected what a plan can hold, but got something else; the fact `field` says where."""

    code = "content_refused"


class ChapterTooLarge(ContentRefused):
    """Expected a chapter and tables within the size limits, but got larger ones; split them."""

    code = "chapter_too_large"


class ContentMisplaced(DomainError):
    """Expected a place in the plan where such an object can stand, but got another."""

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
    """Expected a plan without content, but somebody has begun it; go on with that."""

    code = "content_begun"


class ImageUnavailable(DomainError):
    """Expected an image that is stored with this plan, but it is not; remove it and insert it from its file."""

    code = "image_unavailable"


class SealBroken(DomainError):
    """Expected the content that was sealed, but it is gone or another; restore the database from a backup."""

    code = "seal_broken"
