"""No series of staff changes reaches a protected position or a shut account without an administrator."""

import shutil
from contextlib import closing
from itertools import count

import pytest

from tests.support.organization.random_staffing import RandomStaffing, history
from tests.support.organization.staffed_province import Province
from tests.support.random_actions import play_or_shrink
from tests.support.speedups.sampling import rounds

SEEDS = range(rounds(2, 60))


@pytest.mark.parametrize("seed", SEEDS)
def test_random_staff_changes_get_the_approval_that_their_result_needs(sqlite_template, tmp_path, mail_server, seed):
    copies = (tmp_path / f"{number}.db" for number in count())

    def play(actions):
        database = shutil.copyfile(sqlite_template, next(copies))
        province = Province(f"sqlite:///{database}", tmp_path, mail_server)
        with closing(province.engine):
            RandomStaffing(province).play(actions)

    play_or_shrink(play, history(seed))
