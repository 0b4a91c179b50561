"""Finds values that Jinja's scoping loses, also in the branches of a template that no test renders."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple, TypeAlias

from jinja2 import Environment, nodes

_SCOPES: Final = (
    nodes.AssignBlock,
    nodes.Block,
    nodes.CallBlock,
    nodes.FilterBlock,
    nodes.For,
    nodes.Macro,
    nodes.With,
)
# Jinja evaluates these parts of a `for`, `call` or `with` tag outside the scope that the tag opens.
_OUTER_FIELDS: Final = frozenset({"iter", "call", "values"})

Scope: TypeAlias = tuple[int, ...]
"""The IDs of the nodes that enclose a name, the outermost first."""


class Occurrence(NamedTuple):
    """A place at which a template reads or binds a name."""

    name: str
    scope: Scope
    line: int

    def is_inside(self, scope: Scope) -> bool:
        """Return whether the names of `scope` are visible here."""
        return self.scope[: len(scope)] == scope


class TemplateNames:
    """The names that one template reads and binds."""

    def __init__(self, template: nodes.Template) -> None:
        self._macros = {id(macro) for macro in template.find_all(nodes.Macro)}
        self._reads: list[Occurrence] = []
        self._bindings: list[Occurrence] = []
        self._assignments: list[Occurrence] = []  # the bindings that `set` makes
        self._visit(template, (), is_assigned=False)

    def lost_assignments(self) -> Iterator[tuple[Occurrence, Occurrence]]:
        """Yield each `set` that was meant for a later read outside its scope, with the first such read.

        It was meant for that read if the template gives the read no other value, or if nothing else uses the `set`.
        """
        for assignment in self._assignments:
            reads = [read for read in self._reads if read.name == assignment.name and read.line >= assignment.line]
            is_used = any(read.is_inside(assignment.scope) for read in reads)
            macros = self._macros.intersection(assignment.scope)  # A macro's names are its own.
            outside = [read for read in reads if not read.is_inside(assignment.scope) and macros <= set(read.scope)]
            if lost := [read for read in outside if not (is_used and self._is_bound(read))]:
                yield assignment, lost[0]

    def _is_bound(self, read: Occurrence) -> bool:
        return any(binding.name == read.name and read.is_inside(binding.scope) for binding in self._bindings)

    def _visit(self, node: nodes.Node, scope: Scope, *, is_assigned: bool) -> None:
        if isinstance(node, nodes.Name) and node.ctx == "load":
            self._reads.append(Occurrence(node.name, scope, node.lineno))
        bindings = [Occurrence(name, scope, node.lineno) for name in _bound_names(node)]
        self._bindings += bindings
        if is_assigned:
            self._assignments += bindings
        for field in node.fields:
            is_target = isinstance(node, nodes.Assign | nodes.AssignBlock) and field == "target"
            opens_scope = isinstance(node, _SCOPES) and field not in _OUTER_FIELDS and not is_target
            for child in node.iter_child_nodes(only=(field,)):
                self._visit(child, (*scope, id(node)) if opens_scope else scope, is_assigned=is_assigned or is_target)


def check_templates(web: Path) -> Iterator[str]:
    """Yield the problems of the templates in the folder `web`."""
    environment = Environment(autoescape=True, extensions=["jinja2.ext.i18n"])
    for path in sorted((web / "templates").rglob("*.html")):
        template = environment.parse(path.read_text("utf-8"), filename=str(path))
        place = path.relative_to(web.parent).as_posix()
        for assignment, read in TemplateNames(template).lost_assignments():
            yield (
                f"{place}:{read.line}: `{read.name}` is set at line {assignment.line}, in a scope that ends before "
                "this line. Set it outside that scope, or use a namespace."
            )
        for default in _self_referring_defaults(template):
            yield f"{place}:{default.lineno}: the default of `{default.name}` refers to itself. Rename the parameter."


def _bound_names(node: nodes.Node) -> list[str]:
    match node:
        case nodes.Name(ctx="store" | "param") | nodes.Macro():
            return [node.name]
        case nodes.Import():
            return [node.target]
        case nodes.FromImport():
            return [name if isinstance(name, str) else name[1] for name in node.names]
        case _:
            return []


def _self_referring_defaults(template: nodes.Template) -> Iterator[nodes.Name]:
    """Yield the names such as the second `unit` in `macro link(unit=unit)`, which Jinja leaves undefined."""
    macros: list[nodes.Macro | nodes.CallBlock] = [*template.find_all(nodes.Macro), *template.find_all(nodes.CallBlock)]
    for macro in macros:
        for parameter, default in zip(reversed(macro.args), reversed(macro.defaults), strict=False):
            for name in (default, *default.find_all(nodes.Name)):
                if isinstance(name, nodes.Name) and name.name == parameter.name:
                    yield name
