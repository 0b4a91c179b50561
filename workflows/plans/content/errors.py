"""The errors that reading or changing a plan's content can raise."""

from __future__ import annotations

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.core.errors import N_, DomainError


class PartHandedIn(NotAuthorized):
    """Expected a part that the office is still writing, but it was submitted; the writers can assign it again."""

    code = "part_handed_in"
    user_message = N_("Your office has handed this part in. It can only be read now.")


class PartRecalled(NotAuthorized):
    """Expected a part that is assigned to the office, but the plan's writers have recalled it."""

    code = "part_recalled"
    user_message = N_("The plan's writers have withdrawn the assignment of this part to your office.")


class PartOfOtherOffice(NotAuthorized):
    """Expected a part of this office, but it is or contains a part that was assigned separately."""

    code = "part_of_other_office"
    user_message = N_("This would change a part that was given to another office. Ask the plan's writers to do it.")


class ContentRefused(DomainError):
    """Expected valid plan content, but a value is invalid; the fact `field` names it."""

    code = "content_refused"
    user_message = N_("A field contains an invalid value. Correct it and save again.")


class ProjectOutsideShare(ContentRefused):
    """Expected a project under a part that the office was given, but it would stand under none of them."""

    code = "project_outside_share"
    user_message = N_(
        "Your office can keep a project only under a part that it was given. Choose one of those parts, or ask the "
        "plan's writers to move the project."
    )


class ChapterTooLarge(ContentRefused):
    """Expected a chapter and tables within the size limits, but got larger ones; split them."""

    code = "chapter_too_large"
    user_message = N_(
        "The chapter is too large to save. It can hold 2 MB of text and 50,000 table cells, and one table can have "
        "2,000 rows, 63 columns and 20,000 cells. Split the table, or move some text to a subchapter."
    )


class ContentMisplaced(DomainError):
    """Expected a place in the plan where such an object is allowed, but got another."""

    code = "content_misplaced"
    user_message = N_("This part of the plan cannot be placed there. Choose another place.")


class StructureReadOnly(DomainError):
    """Expected a project of the action plan, but got a part of the development plan; change it there."""

    code = "structure_read_only"
    user_message = N_("Issues, guidelines and indicators come from the development plan. Change them there.")


class ContentHasParts(DomainError):
    """Expected an object with nothing below it, but it has parts; move them, or remove them with it."""

    code = "content_has_parts"
    user_message = N_("This part contains other parts. Move them, or remove them with it.")


class ContentTooLarge(DomainError):
    """Expected no more objects than a plan may have, but there would be more; remove some."""

    code = "content_too_large"
    user_message = N_("The plan cannot hold more parts. Remove those that are no longer needed.")


class ContentBegun(DomainError):
    """Expected a plan without content, but somebody has begun it; continue with that content."""

    code = "content_begun"
    user_message = N_("This plan has content already. Continue with that.")


class ImageUnavailable(DomainError):
    """Expected an image that is stored with this plan, but it is not; remove it and insert it from its file."""

    code = "image_unavailable"
    user_message = N_("An image is not stored with this plan. Remove it, and insert it again from its file.")


class SealBroken(DomainError):
    """Expected the content that was sealed, but it is missing or altered; restore the database from a backup."""

    code = "seal_broken"
    user_message = N_("This content is no longer the one that was submitted. Ask the operator to restore a backup.")


class FindingGone(DomainError):
    """Expected the finding that the page showed, but it was fixed, changed or answered meanwhile."""

    code = "finding_gone"
    user_message = N_("This finding was fixed, changed or answered in the meantime. Check the current list.")
