/* parts.c: the features of the daemon.  No other file lists them (engine/parts.h). */
#include "node/core/engine/parts.h"
#include "node/exchange/access/daemon/opt_out.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/daemon/lookup_rate.h"
#include "node/exchange/lookup/daemon/repeated.h"
#include "node/results/publish/daemon/publishing.h"

/* The parts' hooks run in the order of this list, except `close`, which runs in reverse. */
/* clang-format off */
#define PARTS(X) \
    X(engine_archive_part) \
    X(engine_missing_files_part) \
    X(engine_block_fetch_part) \
    X(engine_rules_part) \
    X(engine_upgrade_part) \
    X(engine_clock_part) \
    X(engine_gate_part) \
    X(engine_room_part) \
    X(engine_pacing_part) \
    X(engine_own_logs_part) \
    X(engine_gossip_part) \
    X(engine_charter_part) \
    X(engine_keys_part) \
    X(engine_lost_keys_part) \
    X(engine_packs_part) \
    X(engine_standing_part) \
    X(engine_outside_task_part) \
    X(engine_recover_part) \
    X(engine_rebuild_part) \
    X(engine_sharing_part) \
    X(engine_assumptions_part) \
    X(engine_receipt_part) \
    X(engine_queue_part) \
    X(engine_correction_part) \
    X(engine_lookup_part) \
    X(engine_recall_part) \
    X(engine_doubt_part) \
    X(engine_recall_unread_part) \
    X(engine_recall_duplicates_part) \
    X(engine_recall_list_part) \
    X(engine_recall_telephone_part) \
    X(engine_recall_told_part) \
    X(engine_recall_restore_part) \
    X(engine_missing_part) \
    X(engine_incomplete_part) \
    X(engine_release_part) \
    X(engine_patient_grants_part) \
    X(engine_oversight_part) \
    X(engine_cancelled_part) \
    X(engine_reading_part) \
    X(engine_intake_part) \
    X(engine_members_part) \
    X(engine_neighbours_part) \
    X(engine_probes_part) \
    X(engine_blind_spots_part) \
    X(engine_later_part) \
    X(engine_bundle_part) \
    X(engine_bundle_state_part) \
    X(engine_border_part) \
    X(engine_bundle_clocks_part) \
    X(engine_acknowledged_part) \
    X(engine_seen_part) \
    X(engine_ping_part) \
    X(engine_progress_part) \
    X(engine_releases_part) \
    X(engine_reachability_part) \
    X(engine_erase_part) \
    X(engine_indexer_part) \
    X(engine_expire_part) \
    X(engine_stale_copies_part) \
    X(engine_wipe_part) \
    X(engine_attachments_part) \
    X(engine_images_part) \
    X(engine_images_door_part) \
    X(engine_images_keep_part) \
    X(engine_transfers_part) \
    X(engine_places_part) \
    X(engine_digests_part) \
    X(engine_chores_part) \
    X(engine_letters_part) \
    X(engine_log_part) \
    X(engine_fork_part) \
    X(engine_who_part) \
    X(engine_sample_part) \
    X(engine_sample_check_part) \
    X(engine_nightly_part) \
    X(engine_figures_part) \
    X(engine_publish_part) \
    X(engine_outbox_part) \
    X(engine_targets_part) \
    X(engine_uncoded_part) \
    X(engine_meanings_part) \
    X(engine_remap_part) \
    X(engine_review_part) \
    X(engine_quarantine_part) \
    X(engine_publishing_part) \
    X(engine_backlog_part) \
    X(engine_feeds_part) \
    X(engine_sources_part) \
    X(engine_source_calls_part) \
    X(engine_misread_part) \
    X(engine_worklist_part) \
    X(engine_resending_part) \
    X(engine_adopt_files_part) \
    X(engine_enrol_listener_part) \
    X(engine_enrol_pending_part) \
    X(engine_enrol_restored_part) \
    X(engine_drafts_part) \
    X(engine_status_part) \
    X(engine_counters_part) \
    X(engine_report_name_part) \
    X(engine_sent_forms_part) \
    X(engine_noted_part) \
    X(engine_alarm_test_part) \
    X(engine_backups_part) \
    X(engine_drop_part) \
    X(engine_close_part) \
    X(engine_stated_part) \
    X(engine_configured_part) \
    X(engine_certificates_part) \
    X(engine_upgrade_advice_part) \
    X(engine_tokens_part) \
    X(engine_events_part) \
    X(engine_outcome_part) \
    X(engine_repeated_part) \
    X(engine_ordered_part) \
    X(engine_lookup_rate_part) \
    X(engine_waiting_part) \
    X(engine_access_policy_part) \
    X(engine_emergency_part) \
    X(engine_opt_out_part) \
    X(engine_answer_part)
/* clang-format on */

#define DECLARE(name) extern const struct part name;
#define ADDRESS(name) &(name),
PARTS(DECLARE)
const struct part *const engine_parts[] = {PARTS(ADDRESS) NULL};

extern const struct lookup_watcher images_watcher, emergency_watcher, repeated_watcher,
    lookup_rate_watcher;
const struct lookup_watcher *const lookup_watchers[] = {
    &images_watcher, &emergency_watcher, &repeated_watcher, &lookup_rate_watcher, NULL};

static enum status
watch_publication(struct network *network, struct store_txn *txn,
                  const struct publish_step *step, uint64_t leaf)
{
    TRY(engine_repeated_look(network, txn, step, leaf));
    return lookup_rate_note_publication(network, txn, step, leaf);
}

enum status (*const publish_watcher)(struct network *, struct store_txn *,
                                     const struct publish_step *, uint64_t) = watch_publication;
enum status (*const outbox_opt_out_handler)(struct network *, struct store_txn *,
                                            const json_t *) = opt_out_record_queued;
