"""Describes the differences between two process versions: their diagrams, forms, decisions and message texts."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from flask_babel import gettext as _

from saanphaen.engine import Bundle, BundleFile, ChangeKind, differences
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.notifications import MESSAGE_TEXTS
from saanphaen.web.processes.changes.diagram import ChangeDescription, describe_diagram_changes
from saanphaen.web.processes.changes.forms import describe_form_changes
from saanphaen.web.processes.changes.tables import describe_table_changes
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName
from saanphaen.web.processes.text.versions import VersionDescriber


def changes_between(read: Reading, before: Bundle, after: Bundle) -> list[ChangeDescription]:
    """Describe each change from one version to another in one sentence."""
    old_version = VersionDescriber(read, before)
    new_version = VersionDescriber(read, after)
    diagram_changes = describe_diagram_changes(differences(before.process, after.process), old_version, new_version)
    return [*diagram_changes, *_file_changes(before, after, old_version, new_version)]


def changed_ids_by_kind(changes: Sequence[ChangeDescription]) -> dict[str, list[str]]:
    """Return the IDs of the changed elements, grouped by the kind of change."""
    ids_by_kind: dict[str, list[str]] = {}
    for change in changes:
        if change.element_id:
            ids_by_kind.setdefault(str(change.kind), []).append(change.element_id)
    return ids_by_kind


def describe_file_changes(
    file: str,
    form_title: str,
    before: bytes | None,
    after: bytes | None,
    variables_for_decision: Callable[[str], KnownValuesByName],
) -> list[str]:
    """Describe the changes to a file that is not a diagram.

    Args:
        file: The name of the file.
        form_title: The display name of the form in the file, or an empty string if it is not a form.
        before: The old content, or None if the file is new.
        after: The new content, or None if the file was removed.
        variables_for_decision: Returns the variables that are available to a decision, given its ID.
    """
    # A notification text is stored as `<message key>.<language>.txt`.
    message_key, _dot, language = file.removesuffix(".txt").partition(".")
    if file.endswith(".txt") and language and message_key in MESSAGE_TEXTS:
        about = f"{MESSAGE_TEXTS[message_key]} ({language})"
        if after is None:
            return [_("Messages “%(about)s” use the shared template again", about=about)]
        return [_("Messages “%(about)s” were reworded", about=about)]
    if file.lower().endswith(".dmn") and (
        table_changes := describe_table_changes(file, before, after, variables_for_decision)
    ):
        return table_changes
    if before is None:
        return [_("Form “%(name)s” is new", name=form_title) if form_title else _("File “%(name)s” is new", name=file)]
    if after is None:
        return [
            _("Form “%(name)s” is removed", name=form_title)
            if form_title
            else _("File “%(name)s” is removed", name=file)
        ]
    return (
        describe_form_changes(form_title, before, after) if form_title else [_("File “%(name)s” is changed", name=file)]
    )


def _file_changes(
    before: Bundle, after: Bundle, earlier: VersionDescriber, later: VersionDescriber
) -> Iterator[ChangeDescription]:
    old = _supporting_files(before)
    new = _supporting_files(after)
    standard_forms = {approval.standard_form for approval in later.added_approvals(earlier).values()}
    for key in sorted(old.keys() | (new.keys() - standard_forms)):
        old_file = old.get(key)
        new_file = new.get(key)
        if old_file is not None and new_file is not None and old_file.sha256 == new_file.sha256:
            continue
        version = later if new_file else earlier
        form = version.form(key) if _is_form(new_file or old_file) else ""
        if old_file is None:
            kind = ChangeKind.ADDED
        elif new_file is None:
            kind = ChangeKind.REMOVED
        else:
            kind = ChangeKind.CHANGED
        texts = describe_file_changes(
            key,
            form,
            old_file.content if old_file else None,
            new_file.content if new_file else None,
            later.decision_inputs,
        )
        yield from (ChangeDescription(kind, "", text) for text in texts)


def _supporting_files(bundle: Bundle) -> dict[str, BundleFile]:
    """Return a bundle's files except its diagram. Forms are keyed by form ID, and other files by name."""
    return {file.form_id or name: file for name, file in bundle.files.items() if file.kind != "diagram"}


def _is_form(file: BundleFile | None) -> bool:
    return file is not None and file.kind == "form"
