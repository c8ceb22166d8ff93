#include "node/app/web/clinic/paths.h"

#include "node/app/web/message.h"

/* The paths that a hosted clinic may use.  Each also permits the paths below it. */
static const char *const paths[] = {
    /* The physician's pages, except for copying images, because the PACS belongs to the
     * host. */
    "/", "/again", "/all", "/attachment", "/basis", "/corrections", "/doubt", "/grounds",
    "/images", "/lookup", "/noted", "/outcome", "/read", "/result", "/take", "/undo",
    "/unwarned", "/scan", "/photo", "/paper", "/unpaper", "/en", "/zh",

    /* The pages of the operator and of medical affairs. */
    "/access/emergencies", "/access/patient", "/affairs", "/codes", "/doubts", "/erase",
    "/quarantine", "/recalls", "/setup/patients", "/setup/results", "/tokens", "/today",
    "/reports",

    /* The API endpoints. */
    "/api/v1/catalog", "/api/v1/doubt", "/api/v1/emergency", "/api/v1/launch", "/api/v1/lookup",
    "/api/v1/openapi.json", "/api/v1/optout", "/api/v1/orders", "/api/v1/outcome",
    "/api/v1/recall", "/api/v1/results", "/cds-services", "/fhir"};

bool
clinic_may_use(const char *path)
{
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        if (live_path_below(path, paths[i]) != NULL) {
            return true;
        }
    }
    return false;
}
