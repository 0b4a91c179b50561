"""The process that runs Typst, by itself and within limits: `typesetter.py FOLDER SECONDS BYTES PACKAGES`.

The folder holds `order.json` and `fonts/`. The answer on its standard output is a line of JSON, then the PDF.
It imports nothing of the product, and of the packages only Typst, so that it starts at once.
"""

from __future__ import annotations

import json
import os
import resource
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

_EVERY_FONT: Final = """#for (font, style, weight) in json(bytes(sys.inputs.fonts)) {
  text(font: font, style: style, weight: weight)[ก a]
}""".encode()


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
    made: Any = b""
    if "source" in order:
        compiler = typst.Compiler(root=folder, font_paths=fonts, package_path=folder, package_cache_path=folder)
        compiler.compile(_EVERY_FONT, sys_inputs={"fonts": json.dumps(own)})  # which reads their files
        shut()
        try:
            made = compiler.compile(
                order["source"].encode(),
                format=order.get("format", "pdf"),
                sys_inputs=order["inputs"],
                timestamp=order["at"],
                pdf_tags=False,
            )
        except typst.TypstError as error:
            said |= {"error": error.message, "where": error.diagnostic}
    sys.stdout.buffer.write(json.dumps(said).encode() + b"\n" + made)
    sys.stdout.buffer.flush()
    os._exit(0)  # freeing what Typst holds would take longer


def shut() -> None:
    """Let this process open nothing any more: no file and no connection, however a template asks for one."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (0, 0))


if __name__ == "__main__":
    sys.path.append(sys.argv[4])
    main(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
