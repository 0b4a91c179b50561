"""Lists use the shared pagination, and their search fields fit in a URL."""

import re

from tests.architecture.test_conventions import ROOT

WEB = ROOT / "web"


def files_with(pattern, suffix):
    paths = (path for path in WEB.rglob(f"*.{suffix}") if "frontend" not in path.parts)
    return [path.relative_to(WEB).as_posix() for path in paths if re.search(pattern, path.read_text("utf-8"))]


def test_only_the_macro_renders_a_pager():
    found = files_with(r'class="pager"|"(Next|Previous|First) page"', "html")

    assert found == ["templates/macros/pagination.html"], "See docs/development/pagination.md."


def test_no_view_parses_a_page_number_or_computes_a_cursor():
    found = files_with(r'page", \d, type=int|- ?1\]\.[\w.]+ if len\(\w+\) > ', "py")

    assert found == [], "See docs/development/pagination.md."


def test_every_search_that_is_sent_in_a_url_has_a_length_limit():
    assert files_with(r'<input(?=[^>]* name="q")(?![^>]*(type="hidden"|maxlength="100"))', "html") == []
