"""Lists use the shared pagination, and their search fields fit in a URL."""

from tests.support.environment.repository import files_with


def test_only_the_macro_renders_a_pager():
    found = files_with(r'class="pager"|"(Next|Previous|First) page"', "html")

    assert found == ["templates/macros/pagination.html"], "See docs/development/conventions.md."


def test_no_view_parses_a_page_number_or_computes_a_cursor():
    found = files_with(r'page", \d, type=int|- ?1\]\.[\w.]+ if len\(\w+\) > ', "py")

    assert found == [], "See docs/development/conventions.md."


def test_every_search_that_is_sent_in_a_url_has_a_length_limit():
    assert files_with(r'<input(?=[^>]* name="q")(?![^>]*(type="hidden"|maxlength="100"))', "html") == []
