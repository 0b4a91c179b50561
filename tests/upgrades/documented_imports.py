"""Finds the Python names that the manual tells users to use. The pages for contributors promise nothing."""

import re

from tests.support.environment.manual import PAGES, ROOT, python_examples

_MODULE = r"saanphaen(?:\.\w+)*"
_FROM_IMPORT = re.compile(rf"^\s*from ({_MODULE}) import (\([^)]*\)|.*)", re.MULTILINE)
_DOTTED_NAME = re.compile(rf"`({_MODULE}\.\w+)[`(]")
_NAMES_FROM_MODULE = re.compile(rf"((?:`\w+(?:\([^`]*\))?`(?:,|\s+or|\s+and)?\s+)+)from\s+`({_MODULE})`")
_FOR_CONTRIBUTORS = ("CONTRIBUTING.md", "CHANGELOG.md", "docs/architecture.md", "docs/development/", "docs/recipes/")


def documented_imports():
    """Return the dotted names in examples and in the text. Some of them, such as `saanphaen.log`, name files."""
    names = set()
    for page in (page for page in PAGES if not page.startswith(_FOR_CONTRIBUTORS)):
        for module, imports in _FROM_IMPORT.findall("\n".join(python_examples(page))):
            names.update(f"{module}.{name}" for name in re.findall(r"(?:^|[(,])\s*(\w+)", imports))
        text = (ROOT / page).read_text("utf-8")
        names.update(_DOTTED_NAME.findall(text))
        for mentions, module in _NAMES_FROM_MODULE.findall(text):
            names.update(f"{module}.{name}" for name in re.findall(r"`(\w+)", mentions))
    return sorted(names)
