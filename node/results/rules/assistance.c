#include "node/results/rules/assistance.h"

#include "proto/base.h"

/* The rules prescribe a second reading for the kind "imaging", but their documents name only
 * radiology and nuclear medicine. */
bool
assistance_can_reread(const struct hr_item *item)
{
    static const char others[] = "bone_density|electrophysiology|endoscopy|eye|function_test|"
                                 "hearing|lung_function|ultrasound";
    return item == NULL || !text_is_any((struct view){(const uint8_t *)item->category.bytes,
                                                      item->category.size},
                                        others);
}

enum assistance
assistance_of(const struct hr_decision *decision, const struct hr_item *item, bool wanted)
{
    if (decision == NULL || decision->shown == HR_NO_RULE) {
        return ASSISTANCE_NONE;
    }
    const bool rereads = decision->form == HR_REREAD_REISSUE ||
                         (wanted && decision->form == HR_DIRECT_OR_REREAD_REISSUE);
    if (rereads && assistance_can_reread(item)) {
        return ASSISTANCE_REREADING;
    }
    /* A pack with fee rules always has one for a consultation, so any fee rule allows it. */
    return wanted && decision->fee_if_recognized != NULL ? ASSISTANCE_CONSULTATION
                                                         : ASSISTANCE_NONE;
}
