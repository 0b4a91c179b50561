"""Lists the licences of all dependencies in docs/reference/licences.md, and fails for an incompatible one.

A licence is allowed if `SHIPPED` or, for development tools, `DEVELOPMENT` lists it with a reason. With `--check`,
nothing is written.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from license_expression import ExpressionError, get_spdx_licensing
from packaging.utils import canonicalize_name

from saanphaen.web.release.parts import NPM_LOCKS, ROOT, LockedPackage, front_end_packages, python_packages

PAGE: Final = ROOT / "docs" / "reference" / "licences.md"
_PERMISSIVE: Final = "Permissive terms allow use and redistribution"
_TOOL: Final = "These cover tools that check the source code and are not shipped"
SHIPPED: Final[Mapping[str, str]] = {
    **dict.fromkeys(("MIT", "MIT-0", "BSD-2-Clause", "BSD-3-Clause", "ISC", "0BSD", "PSF-2.0", "Zlib"), _PERMISSIVE),
    "Apache-2.0": "This is Saanphaen's own licence",
    "MIT-CMU": _PERMISSIVE,
    "ZPL-2.1": _PERMISSIVE,
    "OFL-1.1": "The fonts may be bundled with software, but not sold on their own",
    "CC-BY-4.0": "This covers data such as province outlines, whose source is credited next to them",
    "LGPL-3.0-only": "The libraries are used unmodified, and users can replace them",
    "LGPL-3.0-or-later": "The libraries are used unmodified, and users can replace them",
    "MPL-2.0": "The licence applies only to the package's own files, which are used unmodified",
    "LicenseRef-bpmn-io": "The licence is permissive if the bpmn.io logo stays visible in diagrams, which it does",
    "LicenseRef-Giffin": (
        "The licence is permissive with this notice: "
        "This product includes software developed by David Giffin <david@giffin.org>"
    ),
}
DEVELOPMENT: Final[Mapping[str, str]] = {
    **SHIPPED,
    "GPL-2.0-only": _TOOL,
    "GPL-3.0-or-later": _TOOL,
    "LGPL-2.1-or-later": _TOOL,
    "BSD-4-Clause": _TOOL,
    "BlueOak-1.0.0": _PERMISSIVE,
    "CC0-1.0": _PERMISSIVE,
    "CNRI-Python": _PERMISSIVE,
}
# Packages whose metadata has no exact SPDX identifier. Each entry comes from the package's own licence text.
LICENCE_OVERRIDES: Final[Mapping[str, str]] = {
    **dict.fromkeys(
        ("authlib", "babel", "flask-babel", "flask-wtf", "itsdangerous", "jinja2", "joserfc", "segno", "wtforms"),
        "BSD-3-Clause",
    ),
    **dict.fromkeys(("grimp", "import-linter"), "BSD-2-Clause"),
    **dict.fromkeys(("accessible-pygments", "alabaster"), "BSD-3-Clause"),
    **{
        f"sphinxcontrib-{name}": "BSD-2-Clause"
        for name in ("applehelp", "devhelp", "htmlhelp", "jsmath", "qthelp", "serializinghtml")
    },
    "bpmn-js": "LicenseRef-bpmn-io",
    "camunda-orchestration-sdk": "Apache-2.0",  # stated in its README
    "docutils": "BSD-2-Clause AND BSD-3-Clause",  # the rest is public domain; its one GPL file is not in the wheel
    "python-dateutil": "Apache-2.0 AND BSD-3-Clause",
    "pypdfium2": "Apache-2.0 AND BSD-3-Clause",  # its wheel lists the licences of the libraries inside PDFium
    "pysqlite3": "Zlib",
    "xlrd": "BSD-3-Clause AND LicenseRef-Giffin",
    "xlwt": "BSD-3-Clause AND BSD-4-Clause AND LGPL-2.1-or-later",
    "pytest-timeout": "MIT",
    "spiffworkflow": "LGPL-3.0-or-later",
    "waitress": "ZPL-2.1",
}
COPIED: Final[Mapping[str, str]] = {
    "CC-BY-4.0": (
        "Rounded coordinates of district seats, from [GeoNames](https://www.geonames.org). "
        "Simplified province outlines, from `@svg-maps/thailand` 2.0.0 by Tae Noppakun Wongsrinoppakun, based on "
        "[MapSVG](https://mapsvg.com)."
    ),
    "CC0-1.0": "A Thai word list, from `words_th.txt` in PyThaiNLP 5.4.1, with long compound words removed.",
    "OFL-1.1": "The Sarabun font, used in printed forms.",
}
"""Third-party material that is copied into the repository and is in no lock file, by licence."""
_CLASSIFIERS: Final[Mapping[str, str]] = {
    "MIT License": "MIT",
    "Apache Software License": "Apache-2.0",
    "Python Software Foundation License": "PSF-2.0",
    "Mozilla Public License 2.0 (MPL 2.0)": "MPL-2.0",
}
_licensing = get_spdx_licensing()


@dataclass(frozen=True, slots=True)
class LicensedPackage:
    """A package and its licence as an SPDX expression, which is empty if the package states none."""

    locked: LockedPackage
    licence: str

    @property
    def problem(self) -> str | None:
        """Why the licence is not allowed, or None if it is allowed."""
        if not self.licence:
            return f"{self.locked.name} {self.locked.version}: expected a licence, but the package states none."
        allowed = SHIPPED if self.locked.shipped else DEVELOPMENT
        if is_allowed(self.licence, allowed):
            return None
        use = "what is shipped" if self.locked.shipped else "development"
        return (
            f"{self.locked.name} {self.locked.version}: expected a licence allowed for {use}, but found {self.licence}."
        )


def is_allowed(expression: str, allowed: Mapping[str, str]) -> bool:
    """Return whether the allowed licences satisfy an SPDX expression: one side of an OR, and both sides of an AND."""
    try:
        return _satisfies(_licensing.parse(expression), allowed)
    except ExpressionError:
        return False


def _satisfies(parsed: Any, allowed: Mapping[str, str]) -> bool:
    if isinstance(parsed, _licensing.OR):
        return any(_satisfies(side, allowed) for side in parsed.args)
    if isinstance(parsed, _licensing.AND):
        return all(_satisfies(side, allowed) for side in parsed.args)
    return str(parsed) in allowed


def python_licences() -> list[LicensedPackage]:
    """Return the licences of the locked Python packages, from the metadata of the installed packages.

    A package that is not installed at its locked version gets an empty licence.
    """
    stated = {
        (canonicalize_name(row["Name"]), row["Version"]): _as_expression(row["Name"], row["License"])
        for row in _installed()
    }
    return [
        LicensedPackage(part, stated.get((canonicalize_name(part.name), part.version), ""))
        for part in python_packages()
    ]


def front_end_licences() -> list[LicensedPackage]:
    """Return the licences of the packages of the front end and its checks, as their lock files state them."""
    return [
        LicensedPackage(part, LICENCE_OVERRIDES.get(part.name, part.licence or ""))
        for lock in NPM_LOCKS
        for part in front_end_packages(lock)
    ]


def page(python: Sequence[LicensedPackage], front_end: Sequence[LicensedPackage]) -> str:
    """Return the text of docs/reference/licences.md."""
    return "\n".join(_page_lines(python, front_end)) + "\n"


def _page_lines(python: Sequence[LicensedPackage], front_end: Sequence[LicensedPackage]) -> Iterator[str]:
    yield from (
        "# Licences",
        "",
        "Saanphaen is licensed under Apache-2.0. This page lists its dependencies by licence.",
        "",
        "`make licences` generates this page from `constraints.txt` and the two `package-lock.json` files in",
        "`web/frontend/`, which give the exact versions. `make sbom` writes a software bill of",
        "materials with the version and licence of each shipped package.",
        "",
        "The application serves the licence texts of its browser libraries as `third-party-licences.txt`. Python",
        "packages install their own licence texts.",
    )
    for heading, packages, shipped in (
        ("Python packages used at run time", python, True),
        ("Packages bundled for the browser", front_end, True),
        ("Python packages used only in development", python, False),
        ("Front-end packages used only for building and testing", front_end, False),
    ):
        names_by_licence: dict[str, set[str]] = {}
        for package in packages:
            if package.locked.shipped is shipped:
                names_by_licence.setdefault(package.licence or "none stated", set()).add(package.locked.name)
        yield from ("", f"## {heading}", "")
        for licence, names in sorted(names_by_licence.items()):
            yield f"- **{licence}**: {', '.join(sorted(names))}"
    yield from ("", "## Third-party data and fonts in the repository", "")
    yield from (f"- **{licence}**: {description}" for licence, description in COPIED.items())
    reasons: dict[str, list[str]] = {}
    for licence, reason in DEVELOPMENT.items():
        reasons.setdefault(reason if licence in SHIPPED else f"{reason} (development only)", []).append(licence)
    yield from ("", "## Why these licences are acceptable", "")
    yield from (f"- {', '.join(names)}: {reason}." for reason, names in reasons.items())


def _as_expression(name: str, stated: str) -> str:
    override = LICENCE_OVERRIDES.get(canonicalize_name(name))
    if override is not None:
        return override
    if stated in {"", "UNKNOWN"}:
        return ""
    return " AND ".join(_CLASSIFIERS.get(classifier.strip(), classifier.strip()) for classifier in stated.split(";"))


def _installed() -> list[dict[str, str]]:
    command = [sys.executable, "-m", "piplicenses", "--format=json", "--with-system"]
    output = subprocess.run(command, capture_output=True, check=True, text=True).stdout  # noqa: S603  # our own command
    rows: list[dict[str, str]] = json.loads(output)
    return rows


def main(arguments: Sequence[str]) -> int:
    """Write or check the page. Return 1 if a licence is not allowed or the page is out of date."""
    python = python_licences()
    front_end = front_end_licences()
    problems = [package.problem for package in (*python, *front_end) if package.problem]
    text = page(python, front_end)
    if "--check" not in arguments:
        PAGE.write_text(text, "utf-8")
    elif not PAGE.is_file() or PAGE.read_text("utf-8") != text:
        problems.append(
            f"Expected {PAGE.relative_to(ROOT)} to list the locked parts, but it differs: run `make licences`."
        )
    for problem in problems:
        sys.stderr.write(f"{problem}\n")
    shipped = sum(package.locked.shipped for package in (*python, *front_end))
    sys.stdout.write(f"{len(python) + len(front_end)} parts, {shipped} of them shipped; {len(problems)} problems.\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
