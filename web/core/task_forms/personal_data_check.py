"""Asks about a text that partners will read, where it holds a number of a person or the name of one who came."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Final

from flask_babel import gettext as _

from web.core.task_forms.checks import Doubt, doubt
from web.core.task_forms.field_tree import Tree
from workflows.plans.access.partner_masking import Veil

FOR_PARTNERS: Final = "texts_for_partners"
"""The variable by which a room has this asked in any version of a form; see `for_partners`."""
_NAMING: Final = frozenset({"speaker", "name"})  # the fields in which the form itself takes names down


def for_partners(keys: Collection[str], names: Collection[str], office: str = "") -> dict[str, Collection[str]]:
    """Return that partners read the fields with these keys, which names are on record, and which office writes."""
    return {"keys": list(keys), "names": list(names), "office": office}


def naming_people(
    tree: Tree, answers: Mapping[str, object], scope: Mapping[str, object]
) -> Iterator[tuple[str, Doubt]]:
    """Yield a question for each such text, by node."""
    known = scope.get(FOR_PARTNERS)
    if not isinstance(known, Mapping):
        return
    typed = [(node, said) for node in tree.walk() if isinstance(said := answers.get(node.id), str)]
    veil = Veil([*known["names"], *(said for node, said in typed if node.field.key in _NAMING)])
    for node, said in (one for one in typed if one[0].field.key in known["keys"]):
        if known["office"] and known["office"] in said:
            told = _(
                "Other partners will read “%(office)s” in this text, and so know whose it is. To prevent that, reword"
                " it.",
                office=known["office"],
            )
            yield node.id, doubt(node.id, None, told, refuses=False)
        elif found := veil.found(said):
            told = _(
                "Partners will read this text without “%(found)s”. If the rest could still identify the person, "
                "reword it.",
                found="”, “".join(found),
            )
            yield node.id, doubt(node.id, None, told, refuses=False)
