"""The messages for the error codes of writing a plan's content."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "content_refused": _l("A field contains an invalid value. Correct it and save again."),
    "chapter_too_large": _l(
        "The chapter is too large to save. It can hold 2 MB of text and 50,000 table cells, and one table can have "
        "2,000 rows, 63 columns and 20,000 cells. Split the table, or move some text to a subchapter."
    ),
    "content_misplaced": _l("This part of the plan cannot be placed there. Choose another place."),
    "content_has_parts": _l("This part contains other parts. Move them, or remove them with it."),
    "content_too_large": _l("The plan cannot hold more parts. Remove those that are no longer needed."),
    "structure_read_only": _l("Issues, guidelines and indicators come from the development plan. Change them there."),
    "content_begun": _l("This plan has content already. Continue with that."),
    "stale_revision": _l("Somebody has changed this part in the meantime. Compare both texts, and save again."),
    "anchor_refused": _l("The chapter has no such table, figure or cell. Check the row and column, or clear them."),
    "comments_open": _l("Comments on the content are still open. Resolve them first; the link is above the form."),
    "comment_refused": _l("Enter a comment. Comments and replies can have at most 2,000 characters."),
    "owner_refused": _l("Choose an assignee for the comment from the list."),
    "too_many_comments": _l("This plan has too many open comments. Resolve some first."),
    "comment_settled": _l("Somebody has resolved this comment in the meantime. To add to it, write a new one."),
    "part_handed_in": _l("Your office has handed this part in. It can only be read now."),
    "image_unavailable": _l("An image is not stored with this plan. Remove it, and insert it again from its file."),
    "seal_broken": _l("This content is no longer the one that was submitted. Ask the operator to restore a backup."),
}
