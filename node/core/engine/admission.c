#include "node/core/engine/admission.h"

#include "node/core/home/pending_io.h"
#include "proto/base.h"

bool
admission_is_awaited(const struct network *network)
{
    char error[FILE_ERROR_CHARS];
    struct invitation invitation;
    return charter_member(network->charter, network->engine->institution) == NULL &&
           pending_read(network->engine->path, &invitation, error) == STATUS_OK &&
           strcmp(invitation.network, network->name) == 0;
}
