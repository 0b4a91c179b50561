"""Old data is converted once, in batches, and a database is refused until that has happened."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from threading import Barrier

import pytest
from sqlalchemy import select

from saanphaen.engine import DatabaseUnavailable, InvalidArgument, ProcessEngine
from saanphaen.web.conversions import runner
from saanphaen.web.conversions.conversion import Conversion
from saanphaen.web.conversions.pending import pending_conversions, step_modules
from saanphaen.workflows.core.models import DataConversion, Setting
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Preference
from saanphaen.workflows.notifications.preference_commands import get_preferences
from tests.support.core.conversions import make_pending, run_conversion

KEYS = [("record", number) for number in range(7)]


def store_key(uow, key, _installation):
    """Insert a row, which fails if the key is converted twice."""
    uow.session.add(Setting(name=f"converted:{key[1]}", value=""))


def converted(url):
    with closing(ProcessEngine.open(url)) as engine, engine.reading() as read:
        return len(read.session.scalars(select(Setting).where(Setting.name.startswith("converted:"))).all())


@pytest.fixture
def pending_step(database_url, monkeypatch):
    """Return a function that makes a conversion of `KEYS`, two at a time, the only pending one."""
    with closing(open_engine(database_url)) as engine:
        make_pending(engine, "sealed_drafts")

    def install(convert, find=lambda _read: KEYS):
        monkeypatch.setattr(runner, "load_conversion", lambda _number: Conversion("Test", find, convert, batch_size=2))

    return install


def test_a_new_database_needs_no_conversion_and_every_conversion_loads():
    with closing(open_engine("sqlite://")) as engine, engine.reading() as read:
        finished = read.session.scalars(select(DataConversion.number).where(DataConversion.finished_at.is_not(None)))
        assert sorted(finished) == list(step_modules())
        assert all(runner.load_conversion(number).title for number in step_modules())


@pytest.mark.both_databases
def test_an_interrupted_conversion_blocks_the_database_and_then_continues(database_url, pending_step):
    def fail_at_five(uow, key, installation):
        if key[1] == 5:
            raise InvalidArgument("The record is damaged.")
        store_key(uow, key, installation)

    pending_step(fail_at_five)
    with pytest.raises(DatabaseUnavailable, match=r"conversion 2 \(Test\).*5.*The record is damaged"):
        open_engine(database_url, migrate=True)
    assert converted(database_url) == 4
    with pytest.raises(DatabaseUnavailable) as refused:
        open_engine(database_url)
    assert (refused.value.facts["reason"], refused.value.facts["conversions"]) == ("outdated", [2])

    pending_step(store_key)
    progress = []
    with closing(ProcessEngine.open(database_url)) as engine:
        runner.convert_old_data(engine, report_progress=lambda *state: progress.append(state))

    assert progress == [("Test", 6, 7), ("Test", 7, 7)]
    open_engine(database_url, migrate=True).close()
    assert converted(database_url) == 7


@pytest.mark.both_databases
def test_two_upgrades_at_once_convert_each_record_once(database_url, pending_step):
    both_have_looked = Barrier(2, timeout=60)

    def find(_read):
        both_have_looked.wait()
        return KEYS

    pending_step(store_key, find)
    with ThreadPoolExecutor(2) as pool:
        list(pool.map(lambda _: open_engine(database_url, migrate=True).close(), range(2)))

    assert converted(database_url) == 7


def test_a_conversion_that_needs_the_settings_waits_for_the_command(database_url, pending_step):
    pending_step(lambda _uow, _key, installation: installation.files)

    with pytest.raises(DatabaseUnavailable, match="saanphaen db upgrade"):
        open_engine(database_url, migrate=True)

    with closing(ProcessEngine.open(database_url)) as engine, engine.reading() as read:
        assert pending_conversions(read.session) == [2]


@pytest.mark.parametrize(
    ("choices", "digest", "channels", "timing"),
    [
        ('{"*": ["email"], "proposal_decided": []}', True, (), "morning"),
        ('{"*": [], "proposal_decided": ["line"]}', False, ("line",), "at_once"),
        ('{"proposal_decided": [], "not_migrated": ["email"]}', True, ("email",), "morning"),
    ],
)
def test_older_notification_settings_keep_their_meaning(sqlite_url, choices, digest, channels, timing):
    with closing(open_engine(sqlite_url)) as engine:
        with engine.unit_of_work() as uow:
            uow.session.add(
                Preference(person_id="a", choices=choices, digest=digest, language="th", changed_at=uow.now)
            )

        run_conversion(engine, "notification_preferences")

        with engine.reading() as read:
            preferences = get_preferences(read.session, "a")
    assert (preferences.channels(MessageKind.NOT_MIGRATED), preferences.new_tasks) == (channels, timing)
