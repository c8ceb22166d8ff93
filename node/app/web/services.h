/* web/services.h: the client-side functions of features that pages and HTTP calls use.
 *
 * A page that needs only the daemon sends an RPC (turn_call) and has no row here.  A row is for
 * work in the client process, such as reading the code map.  The feature declares the function
 * in its services.h, defines it in its cli/ folder and calls it from its command too; a page
 * calls it by TURN_SERVICE.  The site sees only pointers, so pages stay pure and tests can
 * replace any function. */
#ifndef NODE_LIVE_SERVICES_H
#define NODE_LIVE_SERVICES_H

#include "proto/base.h"

#include "node/core/commands/services.h"
#include "node/core/tokens/token.h"
#include "node/exchange/bundle/services.h"
#include "node/exchange/erase/services.h"
#include "node/exchange/evidence/services.h"
#include "node/exchange/images/services.h"
#include "node/exchange/paper/services.h"
#include "node/operations/setup/services.h"
#include "node/operations/status/services.h"
#include "node/oversight/audit/services.h"
#include "node/oversight/authority/services.h"
#include "node/oversight/office/services.h"
#include "node/results/import/services.h"
#include "node/results/source/services.h"
#include "node/results/worklist/services.h"

/* clang-format off */
#define SERVICES(X) \
    X(service_rpc) \
    X(images_copy) \
    X(import_upload) \
    X(import_apply_changes) \
    X(import_list_unmapped) \
    X(map_add) \
    X(map_exact) \
    X(dictionary_upload) \
    X(dictionary_show) \
    X(review_show) \
    X(review_decide) \
    X(review_write_book) \
    X(review_read_book) \
    X(quarantine_list) \
    X(quarantine_find) \
    X(quarantine_drop) \
    X(erase_one_patient) \
    X(audit_who_table) \
    X(report_print_own) \
    X(slips_scan_photo) \
    X(drive_store) \
    X(drive_read) \
    X(drive_write) \
    X(drive_fetch) \
    X(drive_tasks) \
    X(ping_member) \
    X(token_create) \
    X(token_extend) \
    X(token_limit) \
    X(token_invite_staff) \
    X(office_physicians) \
    X(token_list_all) \
    X(token_list_changes) \
    X(token_revoke_id) \
    X(office_load) \
    X(office_keep) \
    X(office_decode) \
    X(office_workbook) \
    X(oversight_list) \
    X(office_evidence) \
    X(repeats_deliver) \
    X(import_by_hand) \
    X(source_open_draft) \
    X(source_try_draft) \
    X(source_upload) \
    X(worklist_show) \
    X(worklist_add) \
    X(worklist_act) \
    X(source_delete) \
    X(source_saved_revision) \
    X(source_explain_files) \
    X(source_dismiss) \
    X(source_read_now) \
    X(images_dicomweb) \
    X(images_check) \
    X(alarm_test) \
    X(operation_show) \
    X(status_report) \
    X(verify_upload) \
    X(verify_roots) \
    X(govern_show) \
    X(govern_act) \
    X(govern_review) \
    X(charter_refused_note)
/* clang-format on */

#define SERVICE_MEMBER(name) typeof(name) *(name);
struct services {
    SERVICES(SERVICE_MEMBER)
};
#undef SERVICE_MEMBER

#endif
