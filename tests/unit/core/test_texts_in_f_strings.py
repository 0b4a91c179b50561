"""Translatable strings inside f-strings are extracted into the translation catalogue."""

from __future__ import annotations

from pathlib import Path

from saanphaen.web.release.translations import in_f_strings


def test_texts_in_f_strings_are_collected(tmp_path: Path) -> None:
    (tmp_path / "page.py").write_text(
        """a = f"{told} {_('Next: %(s)s.', s=s)} {ngettext('one', 'more', n)} {_(word)}"\n"""
    )

    assert list(in_f_strings(tmp_path)) == ["Next: %(s)s.", ("one", "more")]
