"""The pages on which an administrator imports a reference tree.

A reference tree is a hierarchy of national or regional goals to which plans link their own. Its heading holds its code,
title, area and first year. Shipped trees are those that come with the application.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any, Final, Self

from flask import Blueprint, abort, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.inputs import Action, Code, Parameter
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import opens, requires_role
from saanphaen.web.core.record_forms import Choice, Form, Text
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.imports.causes import notices
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import TABLE_ENDINGS, ImportPage, TableImporter, current_user_office, open_upload
from saanphaen.workflows.core.places.geography import NATION, regions
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.imports.errors import PreviewOutdated
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import ParsedFile, outcome_of
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.references.importing import (
    MAX_NODES,
    TREE_CODE,
    TreeHeading,
    TreeRefused,
    current_version,
    is_stored_as,
    nodes_of,
)
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.stored_imports import TreeReader, apply_tree, load_tree, lock_trees
from saanphaen.workflows.plans.references.trees import all_versions

blueprint = Blueprint("references", __name__)
set_access_heading(blueprint, "administration")

_MAX_TEXT_LENGTH: Final = 500
_REGIONAL: Final = "region"


class HeadingForm(Form):
    """The heading of an uploaded tree."""

    tree = Choice[str](_l("List of goals"), required=False, empty="", one_of=True)
    title = Text(_l("Title that planners see"), limit=_MAX_TEXT_LENGTH)
    source = Text(_l("Resolution or announcement"), limit=_MAX_TEXT_LENGTH)
    year = Text(_l("First fiscal year"), limit=_MAX_TEXT_LENGTH)
    area = Choice[str](_l("Area"), required=False, empty=NATION, one_of=True)
    other = Text(_l("Short code, only for another list (such as sdg)"), limit=_MAX_TEXT_LENGTH, required=False)
    sent_tree = Code(name="tree")  # A client may name a new list here too.

    def __init__(self, kinds: Mapping[str, str]) -> None:
        super().__init__({"tree": next(iter(kinds), None), "area": NATION}, instance="tree")
        sent = {self.sent_tree: self.sent_tree} if self.sent_tree else {}
        self.change("tree", choices={**sent, **kinds})
        self.change("area", choices={code: area_name(code) for code in (NATION, *regions())})

    @override
    def check(self, _read: Reading, /) -> None:
        heading = self.heading()
        if not TREE_CODE.fullmatch(heading.code):
            self.add_error("other", _("Give the other list a short code in English letters, such as sdg."))
        for key, text in (("title", heading.title), ("source", heading.source)):
            if not (text and text.isprintable()):
                self.add_error(
                    key,
                    _("Enter the title and the source, each with at most %(most)s characters.", most=_MAX_TEXT_LENGTH),
                )
        if not heading.from_year:
            self.add_error("year", _("Enter the first fiscal year, such as 2028."))
        is_misplaced = heading.code == _REGIONAL if self.area == NATION else heading.code in shipped_trees()
        if is_misplaced:
            self.add_error("area", _("Choose a region for regional goals, and the whole country for national goals."))

    def heading(self) -> TreeHeading:
        """Return the heading that was entered."""
        return TreeHeading(
            code=(self.other or self.tree).lower(),
            title=tidy(self.title),
            from_year=parse_year(self.year) or 0,
            source=tidy(self.source),
            area=self.area,
        )


class PreviewAction(Action):
    """The preview to import, and the version with which it compared the file."""

    import_id = Parameter(int)
    seen = Parameter(int)


class TreeImporter(TableImporter):
    """Imports a reference tree, for administrators."""

    kind = ImportKind.REFERENCES
    title = _l("Import national or regional goals")
    outdated_message = _l("Somebody has changed some of this in the meantime. Review it again, then save.")
    file_extensions = (*TABLE_ENDINGS, ".json")
    max_rows = MAX_NODES
    scope = ""

    def __init__(self) -> None:
        if not opens("references.upload_tree"):
            abort(403)

    @classmethod
    @override
    def for_scope(cls, _read: Reading, _scope: str, /) -> Self:
        return cls()

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("imports.show" if import_id else "references.tree_form", import_id=import_id)

    @override
    def form(self, read: Reading, /) -> ImportPage:
        versions = all_versions(read.session)
        shipped = shipped_trees().values()
        kinds = {"nesd": _("the national economic and social development plan")}
        kinds[_REGIONAL] = _("the targets of the region")
        trees = [
            *((imported, None) for imported in reversed(versions)),
            *((tree.version, tree.last_year) for tree in shipped),
        ]
        for version, _last in trees:
            kinds.setdefault(version.code, version.title)
        areas = {code: area_name(code) for code in (NATION, *regions())}
        form = HeadingForm(kinds)
        form.validate()  # A refused upload shows its entries again.
        return ImportPage("references/import.html", {"heading_form": form, "trees": trees, "areas": areas})

    @override
    def reader(self, _name: str, options: Mapping[str, Any], /) -> TreeReader:
        return TreeReader(TreeHeading(**options["heading"]))

    @override
    def read(self, read: Reading, name: str, file: bytes, /) -> ParsedFile:
        form = HeadingForm({})
        if not form.validate():
            raise flow.ReadingRefused(*(error.message for error in form.errors))
        reader = TreeReader(form.heading())
        try:
            parsed = reader.read_json(name, file)
        except TreeRefused as error:
            raise flow.ReadingRefused(specific_error_message(error), error.message) from error
        return parsed or read_table(read.session, reader, open_upload(file), {}, office=current_user_office())

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        tree = load_tree(stored.content)
        current = current_version(read.session, tree.heading)
        before = nodes_of(read.session, current)
        after = {node.code: node for node in tree.nodes}
        rows = [(node, "dropped") for code, node in before.items() if code not in after]
        for code, node in after.items():
            if code not in before:
                rows.append((node, "new"))
            else:
                rows.append((node, "same" if node == before[code] else "changed"))
        page = offset_page("page", len(rows))
        context = {
            "tree": tree.heading,
            "area": area_name(tree.heading.area),
            "current": current,
            "before": before,
            "is_stored": is_stored_as(current, tree.heading, tree.nodes),
            "notices": notices(tree.findings),
            "counts": Counter(state for _node, state in rows),
            "goals": page.slice(rows),
            "page": page,
        }
        return ImportPage("references/preview.html", context)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_trees(uow)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        current = current_version(uow.session, load_tree(stored.content).heading)
        if PreviewAction().seen != (current.id if current else None):
            raise PreviewOutdated(target=True)
        apply_tree(uow, stored)

    @override
    def result(self, _read: Reading, stored: StoredImport, /) -> ImportPage:
        context = {"tree": load_tree(stored.content).heading, "outcome": outcome_of(stored)}
        return ImportPage("references/result.html", context)

    @override
    def rejected(self, _read: Reading, stored: StoredImport, /) -> bytes:
        findings = load_tree(stored.content).findings
        return pages.reasons_workbook(
            (finding.at, finding.text, describe_import_finding(finding)) for finding in findings if finding.at
        )


@blueprint.get("/references/import")
@requires_role(ADMINISTRATOR)
@describe_route(_l("National and regional goals"), expect.ADMINS)
def tree_form() -> str:
    """Show the upload form and the list of reference trees."""
    return pages.upload_page(TreeImporter())


@blueprint.post("/references/import")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Import national or regional goals"), expect.ADMINS.checked)
def upload_tree() -> Response | tuple[str, int]:
    """Preview an uploaded file, or import the preview that the form names."""
    importer = TreeImporter()
    import_id = PreviewAction().import_id
    return flow.apply(importer, import_id) if import_id else flow.upload(importer)
