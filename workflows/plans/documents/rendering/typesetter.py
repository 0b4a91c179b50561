"""The process that runs Typst, by itself and within limits: `typesetter.py FOLDER SECONDS BYTES PACKAGES`.

The folder holds `order.json`, `fonts/` and `images/`. Its standard output is a line of JSON, then the files.
It imports nothing of the product, and of the packages only Typst, so that it starts at once.
"""

from __future__ import annotations

import json
import os
import re
import resource
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

_EVERY_FONT: Final = """#for (font, style, weight) in json(bytes(sys.inputs.fonts)) {
  text(font: font, style: style, weight: weight)[ก a]
}""".encode()
_EVERY_CHARACTER: Final = b"#for one in sys.inputs.text.codepoints() { par(one) }"
_STANDARD: Final = ["a-2b"]
_UNUSUAL: Final = re.compile(
    r"\\u[0-9a-f]{4}|\\.|[^ -~ก-\u0e3a฿-๛\u200b\n]"
)  # in JSON: an escape, or neither ASCII nor Thai
_NO_GLYPH: Final = re.compile(r'the text `"(.*?)"` could not be displayed')
_PRIVATE_USE: Final = re.compile(r"[\ue000-\uf8ff]")  # a fallback font would draw an unrelated glyph
_CONTROL: Final = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\ufeff\ufffe\uffff]")


def main(folder: Path, seconds: int, memory: int) -> None:
    """Answer which fonts the folder has, and with a template its PDF or what is wrong with it."""
    for kind, most in ((resource.RLIMIT_CPU, seconds), (resource.RLIMIT_CORE, 0)):
        resource.setrlimit(kind, (most, most))
    with suppress(AttributeError, ValueError, OSError):  # macOS refuses this limit; the parent watches memory too
        resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
    import typst

    order = json.loads((folder / "order.json").read_bytes())
    fonts = typst.Fonts(include_system_fonts=False, include_embedded_fonts=True, font_paths=[folder / "fonts"])
    own = [(one.family, one.style, one.weight) for one in fonts.fonts() if one.path]
    said: dict[str, Any] = {"families": sorted({family for family, _style, _weight in own})}
    made: list[bytes] = []
    if "source" in order:
        compiler = typst.Compiler(root=folder, font_paths=fonts, package_path=folder, package_cache_path=folder)
        compiler.compile(_EVERY_FONT, sys_inputs={"fonts": json.dumps(own)})  # which reads their files
        images = {path.name: path.read_bytes().decode() for path in folder.glob("images/*")}
        shut()
        try:
            made = _compiled(compiler, order, images, said)
        except typst.TypstError as error:
            said |= {"error": error.message, "where": error.diagnostic}
    said["sizes"] = [*map(len, made)]
    sys.stdout.buffer.writelines([json.dumps(said).encode(), b"\n", *made])
    sys.stdout.buffer.flush()
    os._exit(0)  # freeing what Typst holds would take longer


def _compiled(compiler: Any, order: dict[str, Any], images: dict[str, str], said: dict[str, Any]) -> list[bytes]:
    """Return a PDF/A file or PNG pages. Note in `said` the characters that no font has, and what prevents PDF/A."""
    import typst

    def attempt(standards: list[str]) -> list[bytes]:
        said["missing"] = sorted(missing)
        made = compiler.compile(
            order["source"].encode(),
            format=order.get("format", "pdf"),
            ppi=order.get("ppi"),
            sys_inputs=images | {name: _with_codes(text, missing) for name, text in order["inputs"].items()},
            timestamp=order["at"],
            pdf_standards=standards,
            pdf_tags=False,
        )
        return made if isinstance(made, list) else [made]

    unusual = "".join({one for text in order["inputs"].values() for one in _UNUSUAL.findall(text) if len(one) == 1})
    missing = set(_PRIVATE_USE.findall(unusual))
    try:  # this is much quicker than failing at the end of a long book
        compiler.compile(_EVERY_CHARACTER, sys_inputs={"text": unusual}, timestamp=0, pdf_standards=_STANDARD)
    except typst.TypstError as error:
        missing |= _without_glyph(error.diagnostic)
    while True:
        try:
            return attempt(_STANDARD)
        except typst.TypstError as error:
            if "PDF/A" not in error.message:
                raise
            if not (more := _without_glyph(error.diagnostic) - missing):  # an office's own template or font
                said["not_archival"] = error.message
                return attempt([])
            missing |= more  # a combination of characters that no single font has


def _without_glyph(diagnostic: str) -> set[str]:
    text = re.sub(r"\\u\{(\w+)\}", lambda found: chr(int(found[1], 16)), "".join(_NO_GLYPH.findall(diagnostic)))
    return {"\t" if one == r"\t" else one for one in _UNUSUAL.findall(text)}


def _with_codes(source: str, missing: set[str]) -> str:
    """Replace control characters in JSON by spaces, and missing characters by codes such as [U+4E2D]."""

    def printable(found: re.Match[str]) -> str:
        character = json.loads(f'"{found[0]}"') if len(found[0]) > 1 else found[0]
        if _CONTROL.match(character) or (character in missing and character.isspace()):
            return " "
        return f"[U+{ord(character):04X}]" if character in missing else found[0]

    return _UNUSUAL.sub(printable, source)


def shut() -> None:
    """Let this process open nothing any more: no file and no connection, however a template asks for one."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (0, 0))


if __name__ == "__main__":
    sys.path.append(sys.argv[4])
    main(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
