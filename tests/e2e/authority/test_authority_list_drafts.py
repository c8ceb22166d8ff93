# Tier: full
# Goal: each province's pack and the template yield a sound local pack, and drafts keep lists and suspensions
# while officials sign in turn or a list waits for its day.  Invitations ask for the city, and a drive carries its pack.
# A change that no drive has taken is a task.
# Method: it founds networks without daemons, and reads their charters and pack files.
import pytest

from local_lists import by_drive, history, invitations, notice, page_mark, parents, refusals, signing_in_turn, starts, unsent, waiting


@pytest.mark.parametrize("story", [parents, refusals, starts, notice, history, signing_in_turn, waiting, invitations, by_drive, unsent, page_mark])
def test_story(story):
    story()
