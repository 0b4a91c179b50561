"""What a version does otherwise than another, in sentences: its diagram, its forms, its decisions and texts."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from flask_babel import gettext as _

from engine import Bundle, BundleFile, ChangeKind, differences
from web.core.composition import Reading
from web.core.text.notifications import MESSAGE_TEXTS
from web.processes.changes.diagram import Sentence, sentences
from web.processes.changes.forms import form_sentences
from web.processes.changes.tables import table_sentences
from web.processes.text.expressions.known_values import Known
from web.processes.text.versions import VersionWords


def changes_between(read: Reading, before: Bundle, after: Bundle) -> list[Sentence]:
    """Return what changes from one version to another, one sentence each."""
    was, now = VersionWords(read, before), VersionWords(read, after)
    found = sentences(differences(before.process, after.process), was, now)
    return [*found, *_of_files(before, after, was, now)]


def marks_of(changes: Sequence[Sentence]) -> dict[str, list[str]]:
    """Return the shapes that changed, by what became of them."""
    found: dict[str, list[str]] = {}
    for change in changes:
        if change.element_id:
            found.setdefault(str(change.kind), []).append(change.element_id)
    return found


def within_file(file: str, form: str, was: bytes | None, now: bytes | None, known: Callable[[str], Known]) -> list[str]:
    """Return what changes in a file beside the diagrams, which is None where there is none.

    Args:
        file: Its name.
        form: What people call the form in it; empty where it is none.
        was: Before.
        now: After.
        known: Answers the values that a decision can look at.
    """
    text, _dot, language = file.removesuffix(".txt").partition(".")
    if file.endswith(".txt") and language and text in MESSAGE_TEXTS:
        about = f"{MESSAGE_TEXTS[text]} ({language})"
        if now is None:
            return [_("Messages “%(about)s” use the shared template again", about=about)]
        return [_("Messages “%(about)s” were reworded", about=about)]
    if file.lower().endswith(".dmn") and (told := table_sentences(file, was, now, known)):
        return told
    if was is None:
        return [_("Form “%(name)s” is new", name=form) if form else _("File “%(name)s” is new", name=file)]
    if now is None:
        return [_("Form “%(name)s” is removed", name=form) if form else _("File “%(name)s” is removed", name=file)]
    return form_sentences(form, was, now) if form else [_("File “%(name)s” is changed", name=file)]


def _of_files(before: Bundle, after: Bundle, earlier: VersionWords, later: VersionWords) -> Iterator[Sentence]:
    old, new = _beside(before), _beside(after)
    for key in sorted(old.keys() | new.keys()):
        was, now = old.get(key), new.get(key)
        if was is not None and now is not None and was.sha256 == now.sha256:
            continue
        form = (later if now else earlier).form(key) if _is_form(now or was) else ""
        kind = ChangeKind.ADDED if was is None else ChangeKind.REMOVED if now is None else ChangeKind.CHANGED
        told = within_file(key, form, was.content if was else None, now.content if now else None, later.looked_at)
        yield from (Sentence(kind, "", text) for text in told)


def _beside(bundle: Bundle) -> dict[str, BundleFile]:
    """Return what stands beside the diagram, forms under the ids by which tasks know them."""
    return {file.form_id or name: file for name, file in bundle.files.items() if file.kind != "diagram"}


def _is_form(file: BundleFile | None) -> bool:
    return file is not None and file.kind == "form"
