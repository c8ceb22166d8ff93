# Tier: full
# Goal: governing.md also puts the townships of Hubei and Hunan under the duty to recognize, and the pages offer its steps.
# Method: the other cases of test_authority_consortium.py.
import pytest

from consortium import hubei, hunan, pages
from harness import needs

pytestmark = needs("chromium")


@pytest.mark.parametrize("story", [hubei, hunan, pages])
def test_story(county, story):
    story(county)
