"""`doctor` warns about an installed nginx configuration that logs visitors."""

import pytest

from web.cli.doctor import nginx
from web.cli.init.proxies import nginx_file
from web.core.config.settings import Settings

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

    assert [one.check for one in nginx.nginx_logs() if one.status == "warning"] == warnings
