"""`doctor` warns about an installed nginx configuration that logs visitors."""

import pytest

from saanphaen.web.cli.doctor import nginx
from saanphaen.web.cli.init.proxies import nginx_file
from saanphaen.web.core.config.settings import Settings

CURRENT = nginx_file(Settings(database_url="sqlite://"))
EARLIER = "server { location / { location /p/ { access_log off; error_log /dev/null; } } }"
DEFAULT = "server {\n# access_log off; error_log /dev/null;\n}"


@pytest.mark.parametrize(
    ("site", "default", "warnings"),
    [
        (None, DEFAULT, []),
        (CURRENT, None, []),
        (CURRENT, DEFAULT.replace("#", ""), []),
        (CURRENT, DEFAULT, ["nginx_default_site"]),
        (EARLIER, DEFAULT, ["nginx_logs", "nginx_default_site"]),
        (CURRENT.replace(".log saanphaen;", ".log;"), None, ["nginx_logs"]),
        (CURRENT.replace("/dev/null emerg", "errors.log"), None, ["nginx_logs"]),
    ],
    ids=["no site", "current", "silent default", "default", "earlier", "full access log", "error log"],
)
def test_logging_configurations_are_reported(tmp_path, monkeypatch, site, default, warnings):
    monkeypatch.setattr(nginx, "FOLDER", tmp_path)
    for name, text in (("conf.d/saanphaen.conf", site), ("sites-enabled/default", default)):
        if text is not None:
            (tmp_path / name).parent.mkdir()
            (tmp_path / name).write_text(text, encoding="utf-8")

    assert [one.check for one in nginx.nginx_logs(Settings()) if one.status == "warning"] == warnings


@pytest.mark.parametrize(
    ("added", "logged", "status"),
    [
        ("$remote_addr", "staff", "warning"),
        ("$remote_addr", "everybody", "good"),
        ("; ${http_referer}", "everybody", "warning"),
        ("$request_uri", "everybody", "warning"),
        ("$upstream_response_time", "nobody", "good"),
    ],
)
def test_an_edited_format_may_log_only_what_the_notice_says(tmp_path, monkeypatch, added, logged, status):
    monkeypatch.setattr(nginx, "FOLDER", tmp_path)
    (tmp_path / "conf.d").mkdir()
    (tmp_path / "conf.d/saanphaen.conf").write_text(
        CURRENT.replace("'$request_time ", f"'$request_time {added} "), "utf-8"
    )

    assert [one.status for one in nginx.nginx_logs(Settings(address_log=logged))] == [status]
