"""Sphinx settings for `make docs`.

The source folder is the repository root, so a relative link works the same way on GitHub and on the site.
"""

import gc
import logging
import sys
from importlib import metadata
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent / "_site"))
gc.set_threshold(100_000)  # a build creates many long-lived objects, so frequent collections waste time
logging.getLogger("alembic").setLevel(logging.WARNING)  # a dependency of the theme turns on INFO logging globally

project = "Saanphaen"
release = metadata.version("saanphaen")

extensions = [
    "myst_parser",
    "navigation",
    "thai_search",
]
root_doc = "docs/index"
source_suffix = {".md": "markdown"}
include_patterns = ["README.md", "CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md", "docs/**", "web/core/help/pages/**"]
exclude_patterns = [".*", "build", "tests", "var", "**/node_modules"]  # large folders that need not be scanned

myst_heading_anchors = 4
smartquotes = False  # keeps `--flag` and quoted labels as written

html_theme = "furo"
templates_path = ["_site"]
html_title = "Saanphaen manual"
html_extra_path = ["_site/index.html"]
html_static_path = ["_site/manual.css"]
html_css_files = ["manual.css"]
html_copy_source = False
html_show_copyright = False
html_use_index = False
html_domain_indices = False
