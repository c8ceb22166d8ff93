"""A token of the commission was revoked after the auditor's backup.  It does not work after the restore."""
import time

from case_steps import ALONE, http, listen, must, need, restore, soon, up, work


def scenario():
    up()
    h = "h2" if ALONE else "regulator"
    listen(h)
    token = must(h, "token", "new", "--role", "auditor")[0]

    def works():
        http(h, "POST", "/api/v1/status", {}, token=token["token"])
        return http.status == 200

    need(works, "the token never worked")
    must(h, "backup", work + "/backup", "--unencrypted")
    must(h, "token", "revoke", token["id"])
    time.sleep(6)
    restore(h, work + "/backup")
    soon(lambda: not works(), "the revoked token works again", 0.4)
