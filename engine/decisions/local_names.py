"""Decide where a name that contains operators, such as `Person.Age` or `a-b`, is read as one name.

Outside the scope of the parameter or context entry that declares it, the same text is a path or a calculation.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from lxml import etree

from engine.decisions.vocabulary import child, local, text_of
from engine.feel.names import SIGNS, Spelling, spelling_of
from engine.feel.parser import Vocabulary
from engine.feel.tokens import KEYWORDS

_PARAMETERS: Final = frozenset({"parameter", "formalParameter", "for", "some", "every"})


class LocalNames:
    """The ambiguous names in the logic of one decision or knowledge model."""

    def __init__(self, logic: etree._Element, required: set[str], components: Iterable[str]) -> None:
        self.names = {*required, *components}
        self._declared: list[tuple[Spelling, etree._Element]] = []
        fields = self.names - required
        for part in logic.iter("*"):
            name = part.get("iteratorVariable") or part.get("name")
            if not name or name in required:
                continue
            self.names.add(name)
            if local(part) in _PARAMETERS | {"variable", "column"} and _is_ambiguous(name):
                self._declared.append((spelling_of(name), part))
            if local(part) not in _PARAMETERS:
                fields.add(name)
        self._fields = {spelling_of(name) for name in fields if _is_ambiguous(name)}
        self._scoped = {one for one in self._fields if "." in one} | {one for one, _ in self._declared}

    def at(self, xml: etree._Element, vocabulary: Vocabulary) -> Vocabulary:
        """Narrow the vocabulary of the whole logic to what is in scope at one expression."""
        if not self._scoped:
            return vocabulary
        path = [xml, *xml.iterancestors()]
        hidden = self._scoped - {spelling for spelling, part in self._declared if _in_scope(part, path)}
        if any(local(part) == "match" for part in path):  # a boxed filter sees the fields of its items
            hidden -= self._fields
        unknown = hidden - self._fields
        names = frozenset(pair for pair in vocabulary.names if pair[0] not in unknown)
        return replace(vocabulary, names=names, fields=frozenset(hidden))


def _is_ambiguous(name: str) -> bool:
    if SIGNS.isdisjoint(name):
        return False
    return not any(part in KEYWORDS for part in spelling_of(name))


def _in_scope(declaration: etree._Element, path: list[etree._Element]) -> bool:
    """Return whether a declaration is visible to an expression, given as its element followed by its ancestors."""
    parent = declaration.getparent()
    if declaration.get("iteratorVariable"):
        return declaration in path and child(declaration, "in") not in path
    if local(declaration) == "formalParameter":
        return parent in path
    if parent is None or local(parent) != "contextEntry":
        return False
    context = parent.getparent()
    if context is None or context not in path:
        return False
    inside = path[: path.index(context)]
    if parent in inside[-1].itersiblings(preceding=True):
        return True
    # Functions can call themselves and later functions.
    literal = text_of(child(parent, "literalExpression"))
    return child(parent, "functionDefinition") is not None or literal.startswith("function")
