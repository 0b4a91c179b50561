"""Warns if a text that partners will read contains a phone or ID number, or the name of an attendee.

Partners are the outside organisations that are consulted on a plan.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.checks import AnswerIssue, create_issue
from saanphaen.web.core.task_forms.field_tree import Tree
from saanphaen.workflows.plans.access.partner_masking import PartnerMask

FOR_PARTNERS: Final = "texts_for_partners"
"""The variable through which a package enables this check in any version of a form.

See `personal_data_check_settings`.
"""
_NAME_KEYS: Final = frozenset({"speaker", "name"})  # The fields in which the form itself records names.


def personal_data_check_settings(
    keys: Collection[str], names: Collection[str], office: str = ""
) -> dict[str, Collection[str]]:
    """Return the check's settings: the fields that partners read, the recorded names and the author's office."""
    return {"keys": list(keys), "names": list(names), "office": office}


def find_personal_data(
    tree: Tree, answers: Mapping[str, object], scope: Mapping[str, object]
) -> Iterator[tuple[str, AnswerIssue]]:
    """Yield the node ID and a warning for each text that identifies a person or the author's office."""
    settings = scope.get(FOR_PARTNERS)
    if not isinstance(settings, Mapping):
        return
    text_answers = [(node, answer) for node in tree.walk() if isinstance(answer := answers.get(node.id), str)]
    mask = PartnerMask([*settings["names"], *(answer for node, answer in text_answers if node.field.key in _NAME_KEYS)])
    for node, answer in text_answers:
        if node.field.key not in settings["keys"]:
            continue
        if settings["office"] and settings["office"] in answer:
            message = _(
                "Other partners will read “%(office)s” in this text, and so know whose it is. To prevent that, reword"
                " it.",
                office=settings["office"],
            )
            yield node.id, create_issue(node.id, None, message, refuses=False)
        elif masked_parts := mask.find_personal_data(answer):
            message = _(
                "Partners will read this text without “%(found)s”. If the rest could still identify the person, "
                "reword it.",
                found="”, “".join(masked_parts),
            )
            yield node.id, create_issue(node.id, None, message, refuses=False)
