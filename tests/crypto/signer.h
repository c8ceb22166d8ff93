/* signer.h: signers of the running example of proto/FORMATS.md: their seed counts up
 * from `first`.  Include after cmocka.h. */
#ifndef TESTS_CRYPTO_SIGNER_H
#define TESTS_CRYPTO_SIGNER_H

#include "crypto/tlog/note.h"
#include "proto/text.h"

static inline void
make_signer(const char *name, uint8_t type, uint8_t first, struct note_signer *out)
{
    uint8_t seed[NOTE_SEED_BYTES];
    for (unsigned i = 0; i < sizeof seed; i++) {
        seed[i] = (uint8_t)(first + i);
    }
    assert_int_equal(note_signer_make(text_view(name), type, seed, out), STATUS_OK);
}

#endif
