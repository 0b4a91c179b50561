"""Backups connect directly to the database server when the application uses a connection pooler."""

from sqlalchemy import make_url

from saanphaen.web.cli.init.proxies import pgbouncer_file
from saanphaen.web.core.config.settings import Settings
from tests.integration.administration.operations.conftest import Installation


def test_the_named_server_is_asked_and_the_pool_is_not(postgres_url, tmp_path):
    server, file = make_url(postgres_url), str(tmp_path / "all.backup")
    pooled = server.set(port=1).update_query_dict({"pooler": "transaction"}).render_as_string(hide_password=False)
    named = f"{server.host}:{server.port}"
    Installation(postgres_url, tmp_path).work(1)

    unnamed = Installation(pooled, tmp_path)("backup", file)
    made = Installation(pooled, tmp_path, {"SAANPHAEN_DATABASE_SERVER": named})("backup", file)

    assert (unnamed.exit_code, made.exit_code) == (1, 0), made.output
    assert "SAANPHAEN_DATABASE_SERVER" in unnamed.stderr
    assert f"port={server.port} " in pgbouncer_file(Settings(database_url=pooled, database_server=named))
