"""Runs Typst in a separate process with resource limits: `typesetter.py FOLDER`.

The folder contains `order.json`, `fonts/` and `images/`. The order is the print request from `pdf.py`: a template
(`source`), its `inputs` and a timestamp (`at`). The process writes one line of JSON to standard output, followed by the
generated files. To start quickly, it imports no application module and no third-party package except Typst.
"""

from __future__ import annotations

import json
import os
import re
import resource
import sys
from pathlib import Path
from typing import Any, Final

_EVERY_FONT: Final = """#for (font, style, weight) in json(bytes(sys.inputs.fonts)) {
  text(font: font, style: style, weight: weight)[ก a]
}""".encode()
_EVERY_CHARACTER: Final = b"#for one in sys.inputs.text.codepoints() { par(one) }"
_PDFA_STANDARDS: Final = ["a-2b"]
_UNUSUAL: Final = re.compile(
    r"\\u[0-9a-f]{4}|\\.|[^ -~ก-\u0e3a฿-๛\u200b\n]"
)  # in JSON: an escape, or neither ASCII nor Thai
_NO_GLYPH: Final = re.compile(r'the text `"(.*?)"` could not be displayed')
_PRIVATE_USE: Final = re.compile(r"[\ue000-\uf8ff]")  # a fallback font would draw an unrelated glyph
_CONTROL: Final = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\ufeff\ufffe\uffff]")


def main(folder: Path) -> None:
    """Report the folder's font families and, if the order has a template, output its PDF or its error."""
    import typst

    order = json.loads((folder / "order.json").read_bytes())
    fonts = typst.Fonts(include_system_fonts=False, include_embedded_fonts=True, font_paths=[folder / "fonts"])
    folder_fonts = [(font.family, font.style, font.weight) for font in fonts.fonts() if font.path]
    report: dict[str, Any] = {"families": sorted({family for family, _style, _weight in folder_fonts})}
    outputs: list[bytes] = []
    if "source" in order:
        compiler = typst.Compiler(root=folder, font_paths=fonts, package_path=folder, package_cache_path=folder)
        # loads the font files while that is still allowed
        compiler.compile(_EVERY_FONT, sys_inputs={"fonts": json.dumps(folder_fonts)})
        images = {path.name: path.read_bytes().decode() for path in folder.glob("images/*")}
        forbid_opening_files()
        try:
            outputs = _compile_document(compiler, order, images, report)
        except typst.TypstError as error:
            report |= {"error": error.message, "where": error.diagnostic}
    report["sizes"] = [*map(len, outputs)]
    sys.stdout.buffer.writelines([json.dumps(report).encode(), b"\n", *outputs])
    sys.stdout.buffer.flush()
    os._exit(0)  # a normal exit would spend time freeing Typst's memory


def _compile_document(
    compiler: Any, order: dict[str, Any], images: dict[str, str], report: dict[str, Any]
) -> list[bytes]:
    """Return a PDF/A file or PNG pages.

    Characters that no font has, and any reason why PDF/A is impossible, are added to `report`.
    """
    import typst

    def attempt(standards: list[str]) -> list[bytes]:
        report["missing"] = sorted(missing)
        output = compiler.compile(
            order["source"].encode(),
            format=order.get("format", "pdf"),
            ppi=order.get("ppi"),
            sys_inputs=images | {name: _replace_unprintable(text, missing) for name, text in order["inputs"].items()},
            timestamp=order["at"],
            pdf_standards=standards,
            pdf_tags=False,
        )
        return output if isinstance(output, list) else [output]

    unusual = "".join(
        {token for text in order["inputs"].values() for token in _UNUSUAL.findall(text) if len(token) == 1}
    )
    missing = set(_PRIVATE_USE.findall(unusual))
    try:  # this is much quicker than failing at the end of a long book
        compiler.compile(_EVERY_CHARACTER, sys_inputs={"text": unusual}, timestamp=0, pdf_standards=_PDFA_STANDARDS)
    except typst.TypstError as error:
        missing |= _characters_without_glyph(error.diagnostic)
    while True:
        try:
            return attempt(_PDFA_STANDARDS)
        except typst.TypstError as error:
            if "PDF/A" not in error.message:
                raise
            newly_missing = _characters_without_glyph(error.diagnostic) - missing
            if not newly_missing:  # A custom template or font prevents PDF/A.
                report["not_archival"] = error.message
                return attempt([])
            missing |= newly_missing  # a combination of characters that no single font has


def _characters_without_glyph(diagnostic: str) -> set[str]:
    """Return the characters that a Typst diagnostic reports as impossible to display."""
    text = re.sub(r"\\u\{(\w+)\}", lambda match: chr(int(match[1], 16)), "".join(_NO_GLYPH.findall(diagnostic)))
    return {"\t" if character == r"\t" else character for character in _UNUSUAL.findall(text)}


def _replace_unprintable(source: str, missing: set[str]) -> str:
    """Replace control characters in JSON by spaces, and missing characters by codes such as [U+4E2D]."""

    def printable(match: re.Match[str]) -> str:
        character = json.loads(f'"{match[0]}"') if len(match[0]) > 1 else match[0]
        if _CONTROL.match(character) or (character in missing and character.isspace()):
            return " "
        return f"[U+{ord(character):04X}]" if character in missing else match[0]

    return _UNUSUAL.sub(printable, source)


def forbid_opening_files() -> None:
    """Prevent this process from opening any further file or connection, whatever a template requests."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (0, 0))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
