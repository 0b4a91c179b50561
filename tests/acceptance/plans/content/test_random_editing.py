"""No office changes anything outside its share, and undoing everything restores a plan exactly."""

from contextlib import closing

from tests.support.plans.random_editing import RandomEditing
from tests.support.speedups.sampling import rounds


def test_offices_stay_in_their_shares_and_every_change_can_be_undone(tmp_path):
    with closing(RandomEditing(tmp_path)) as editing:
        for seed in range(rounds(3, 20)):
            editing.search(seed)
    assert {"edit by an office", "undo_step by an office", "undo_step", "refused"} <= set(+editing.accepted)
