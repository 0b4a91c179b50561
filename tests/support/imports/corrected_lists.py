"""Makes second versions of project lists, and proposes them as changes to what the first version made."""

from dataclasses import replace

from saanphaen.workflows.plans.content.imports.preview import propose_list_import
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
