"""Parses the FEEL expressions of one DMN file, and collects the problems found in that file."""

from __future__ import annotations

from typing import cast

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.trace import DecisionEvaluationState
from saanphaen.engine.decisions.vocabulary import GRAPH_ELEMENT_TAGS, is_feel, local_name
from saanphaen.engine.feel.environment import Scope
from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.expression import Parse
from saanphaen.engine.feel.parser import Vocabulary, parse, parse_tests
from saanphaen.engine.feel.tokens import tokenize
from saanphaen.engine.feel.tree import Foreign, Node
from saanphaen.engine.feel.values import Value
from saanphaen.engine.problems import Problem, Rule


class ParseContext:
    """Collects problems while one file is read.

    In the methods, `place` is a phrase such as "rule 3" for the problem's message, and `vocabulary` has the names and
    types that the parser must recognise.
    """

    def __init__(self, file: str, language: str | None = None) -> None:
        self.file = file
        self.problems: list[Problem] = []
        self._language = language  # The default for expressions that declare no language.

    def report(self, rule: Rule, xml: etree._Element, /, **facts: object) -> None:
        """Record a problem under the ID of an XML element, or of its nearest ancestor that has an ID."""
        self.problems.append(
            rule.problem(element_id=nearest_element_id(xml), file=self.file, line=xml.sourceline, **facts)
        )

    def expression(self, text: str, xml: etree._Element, place: str, vocabulary: Vocabulary) -> Node:
        """Parse an expression. An invalid one is reported, and evaluates to null with a recorded failure."""
        return self._read(parse, text, xml, place, vocabulary)

    def tests(self, text: str, xml: etree._Element, place: str, vocabulary: Vocabulary) -> Node:
        """Parse unary tests. Invalid tests are reported and never match."""
        return self._read(parse_tests, text, xml, place, vocabulary)

    def _read(self, parse_: Parse, text: str, xml: etree._Element, place: str, vocabulary: Vocabulary) -> Node:
        language = xml.get("expressionLanguage") or self._language
        if not is_feel(language):
            self.report(rules.DECISION_LANGUAGE, xml, place=place, language=language)
        else:
            try:
                return parse_(text, tokenize(text), vocabulary)
            except FeelSyntaxError as error:
                self.report(rules.DECISION_SYNTAX, xml, place=place, text=text, reason=error)
        return _unreadable(nearest_element_id(xml) or "", self.problems[-1].message)


def _unreadable(element_id: str, message: str) -> Node:
    """Return a placeholder for an invalid expression, which records a failure and gives null when evaluated."""

    def evaluate(scope: Scope) -> Value:
        cast("DecisionEvaluationState", scope.evaluation).fail("unreadable", element_id, message)
        return None

    return Foreign((), lambda _: evaluate)


def nearest_element_id(xml: etree._Element) -> str | None:
    """Return the ID of an XML element or of its nearest ancestor with one, or else the enclosing decision's name."""
    ancestor: etree._Element | None = xml
    while ancestor is not None:
        if ancestor.get("id"):
            return ancestor.get("id")
        if local_name(ancestor) in GRAPH_ELEMENT_TAGS:
            return ancestor.get("name")
        ancestor = ancestor.getparent()
    return None
