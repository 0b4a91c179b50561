"""Makes second versions of project lists and documents, and proposes them as changes to a plan."""

from dataclasses import replace

from saanphaen.workflows.imports.readers.formats.docx.passages import TextFragment
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, propose_text
from saanphaen.workflows.plans.content.imports.preview import propose_list_import
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.support.plans.content_files import AROUND


def reworded(text, chance, *, may_replace=True):
    """Return a text with a character changed, added or removed, with words added, or another text altogether."""
    at = chance.randrange(len(text))
    versions = [f"{text[:at]}{typed}{text[at + 1 :]}" for typed in ("ฮ", "7", "", f"ฬ{text[at]}")]
    versions += [f"{text} ตอนบน", f"งานปรับปรุงและ{text}"]
    if may_replace:
        versions.append("เพิ่มศักยภาพชุมชนต้นแบบ")
    return chance.choice(versions)


def corrected(parsed, chance):
    """Return the index of a row, and the list with one or two cells of that row changed.

    The only row of a list has no neighbours to identify it, so its texts are never replaced altogether.
    """
    number = chance.randrange(len(parsed.lines))
    cells = dict(parsed.lines[number].cells)
    filled = [name for name, value in cells.items() if value]
    for name in {chance.choice([name for name in ("name", "place") if name in filled]), chance.choice(filled)}:
        if isinstance(cells[name], int):
            cells[name] += chance.randint(1, 99) * 100_000
        else:
            cells[name] = reworded(cells[name], chance, may_replace=len(parsed.lines) > 1)
    lines = list(parsed.lines)
    lines[number] = replace(lines[number], cells=cells)
    return number, replace(parsed, lines=lines)


def import_again(first, parsed):
    """Propose a list for the plan that the proposal `first` results in."""
    return propose_list_import(first.after, parsed, AROUND, earlier_lists=lambda: [[line.uid for line in first.lines]])


def with_corrected_heading(text, position, chance):
    """Return a document in which the heading at a position is reworded."""
    passages = list(text.passages)
    heading = passages[position - 1]
    passages[position - 1] = replace(heading, pieces=[TextFragment(reworded(heading.text, chance))])
    return replace(text, passages=passages)


def propose_document(content, text, **choices):
    return propose_text(content, text, TextImportChoices(**choices), share=None, as_printed=lambda *_asked: None)


def after_text(content, proposal):
    """Return the content with the chapters that a proposal adds or changes."""
    changed = {change.item.uid: replace(change.item, revision=change.item.revision + 1) for change in proposal.changes}
    return Content(content.frame, {**content.items, **changed}.values())
