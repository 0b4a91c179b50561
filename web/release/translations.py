"""Maintains the translation catalogues: `python -m saanphaen.web.release.translations COMMAND`.

`update` extracts the messages from the sources, `check` reports gaps, and `compile` builds the .mo files.
"""

from __future__ import annotations

import ast
import io
import re
import sys
from collections.abc import Iterator
from contextlib import redirect_stderr
from pathlib import Path

from babel.messages.catalog import Catalog
from babel.messages.extract import extract_from_dir, extract_from_file
from babel.messages.frontend import parse_mapping_cfg
from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po, write_po

from saanphaen.engine import GATE_RULES
from saanphaen.web.processes.text.editor_labels import TEXTS
from saanphaen.web.processes.text.parser_reasons import REASONS
from saanphaen.workflows.processes.deploy_rules.validation import DOMAIN_RULES

HERE = Path(__file__).resolve().parents[1]
WORKFLOWS = HERE.parent / "workflows"
MAPPING = HERE / "babel.cfg"
TRANSLATIONS = HERE / "translations"
KEYWORDS = {"_": None, "_l": None, "N_": None, "gettext": None, "ngettext": (1, 2), "lazy_gettext": None}
_CALL_IN_BRACES = re.compile(r"\{[^{}\n]*(?:\b_l?|gettext)\(")


def main(arguments: list[str]) -> int:
    """Run one of the three commands."""
    commands = {"compile": compile_all, "check": check_all, "update": update_all}
    if len(arguments) != 1 or arguments[0] not in commands:
        sys.stderr.write(f"usage: python -m saanphaen.web.release.translations {{{'|'.join(commands)}}}\n")
        return 2
    return commands[arguments[0]]()


def compile_all() -> int:
    """Write the .mo file beside each catalogue that has changed."""
    for path in catalogue_files():
        target = path.with_suffix(".mo")
        if target.is_file() and target.stat().st_mtime >= path.stat().st_mtime:
            continue
        with target.open("wb") as file:
            write_mo(file, read_catalogue(path))
    return 0


def check_all() -> int:
    """Print the missing, unused, empty and fuzzy translations. Return 1 if there are any."""
    problems = list(find_problems())
    for problem in problems:
        sys.stdout.write(f"{problem}\n")
    return 1 if problems else 0


def update_all() -> int:
    """Update the catalogues from the sources. New messages stay empty until someone translates them."""
    collected = collect()
    for path in catalogue_files():
        catalogue = read_catalogue(path)
        catalogue.update(collected, no_fuzzy_matching=True)
        catalogue.obsolete.clear()
        content = io.BytesIO()
        write_po(content, catalogue, width=120, no_location=True, sort_output=True, omit_header=False)
        path.write_bytes(content.getvalue())
    return check_all()


def find_problems() -> Iterator[str]:
    """Yield each gap between the sources and the catalogues."""
    source_ids = {message.id for message in collect() if message.id}
    for path in catalogue_files():
        catalogue = read_catalogue(path)
        present = {message.id: message for message in catalogue if message.id}
        name = path.relative_to(HERE)
        yield from (f"{name}: missing: {_singular_text(key)}" for key in source_ids - present.keys())
        yield from (f"{name}: no longer used: {_singular_text(key)}" for key in present.keys() - source_ids)
        for key, message in present.items():
            strings = message.string if isinstance(message.string, (list, tuple)) else [message.string]
            if not all(strings):
                yield f"{name}: empty: {_singular_text(key)}"
            if message.fuzzy:
                yield f"{name}: fuzzy: {_singular_text(key)}"
            yield from (f"{name}: {error}: {_singular_text(key)}" for error in message.check(catalogue))


def collect() -> Catalog:
    """Return a catalogue of all translatable messages in the sources."""
    catalogue = Catalog(project="Saanphaen", charset="utf-8")
    with MAPPING.open(encoding="utf-8") as file:
        methods, options = parse_mapping_cfg(file)  # type: ignore[no-untyped-call]  # Babel types it in part
    # Babel warns about each f-string that fills a placeholder. Ruff already reports one that is itself the message.
    with redirect_stderr(io.StringIO()):
        extracted = list(extract_from_dir(str(HERE), methods, options, KEYWORDS, comment_tags=("Translators:",)))
        marked_texts = [*in_f_strings(HERE), *_marked_texts(WORKFLOWS)]
    for _file, _line, message, comments, context in extracted:
        catalogue.add(message, None, auto_comments=comments, context=context)
    for message in marked_texts:
        catalogue.add(message, None)
    for rule in (*GATE_RULES.values(), *DOMAIN_RULES.values()):  # the pages translate their messages
        catalogue.add(rule.message, None)
        catalogue.add(rule.remedy, None)
    for text in (*TEXTS, *REASONS):  # the editor's labels and the parsers' error reasons
        catalogue.add(text, None)
    return catalogue


def _marked_texts(folder: Path) -> Iterator[str | tuple[str, ...]]:
    """Yield the texts that the Python files of a folder mark with `N_`."""
    for path in sorted(folder.rglob("*.py")):
        if "N_(" in path.read_text(encoding="utf-8"):
            for _line, message, _comments, _context in extract_from_file("python", path, keywords={"N_": None}):
                yield message


def in_f_strings(folder: Path) -> Iterator[str | tuple[str, ...]]:
    """Yield the messages that are translated inside f-strings, which Babel does not extract on Python 3.11."""
    for path in sorted(folder.rglob("*.py")):
        source = path.read_text(encoding="utf-8")
        if "frontend" in path.relative_to(folder).parts or not _CALL_IN_BRACES.search(source):
            continue
        strings = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.JoinedStr))
        for call in (node for string in strings for node in ast.walk(string) if isinstance(node, ast.Call)):
            if isinstance(call.func, ast.Name) and call.func.id in KEYWORDS:
                arguments = call.args[: len(KEYWORDS[call.func.id] or (1,))]
                if texts := tuple(str(argument.value) for argument in arguments if isinstance(argument, ast.Constant)):
                    yield texts if len(texts) > 1 else texts[0]


def catalogue_files() -> list[Path]:
    """Return the paths of the catalogues. English has none, because the sources are in English."""
    return sorted(TRANSLATIONS.glob("*/LC_MESSAGES/messages.po"))


def read_catalogue(path: Path) -> Catalog:
    """Read one catalogue."""
    with path.open("rb") as file:
        return read_po(file, locale=path.parents[1].name)


def _singular_text(key: object) -> str:
    return str(key[0] if isinstance(key, (list, tuple)) else key)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
