#include "node/operations/backup/cli/archive/summary.h"

void
archive_show(struct cli *cli, const json_t *status)
{
    const json_t *archive = json_object_get(status, "archive");
    const json_t *disks = json_object_get(status, "disks");
    if (json_number(archive, "entries") > 0) {
        cli_print(cli, "archive: %lld log entries take %lld bytes in %s\n",
                  json_number(archive, "entries"), json_number(archive, "bytes"),
                  json_text(archive, "folder"));
    }
    if (json_text(archive, "alarm")[0] != '\0') {
        cli_print(cli, "archive: WARNING: %s\n", json_text(archive, "alarm"));
    }

    JSON_EACH (disk, disks) {
        if (json_object_get(disk, "days_left") == NULL) {
            cli_print(cli, "disk: %s is not growing\n", json_text(disk, "folder"));
        } else {
            cli_print(
                cli, "disk: %s grows by %.1f MB a day, and at this rate is full in %lld days\n",
                json_text(disk, "folder"), (double)json_number(disk, "bytes_per_day") / 1e6,
                json_number(disk, "days_left"));
        }
    }
}
