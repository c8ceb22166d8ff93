/* vrf.h: a verifiable random function: a number that follows from a text and a secret key.
 *
 * Source: RFC 9381, ECVRF-EDWARDS25519-SHA512-TAI.  Only who has the secret key can compute the
 * number, and it can prove it to everybody.  For one key and text there is only one number: a
 * signature would not do, because its maker can choose among many valid ones.  Pure.
 *
 * The key may also sign notes.  A proof draws its nonce from 32 bytes, and no note is so short,
 * so that both never use the same one.  The caller has called sodium_init(). */
#ifndef CRYPTO_VRF_H
#define CRYPTO_VRF_H

#include "crypto/sha256.h"
#include "crypto/tlog/notekey.h"

enum { VRF_PROOF_BYTES = 80, VRF_NUMBER_BYTES = 64 };

/* Prove what the number of `text` is under the signer's key.  The proof is verified before it
 * is handed out.  STATUS_BAD_KEY: the signer's secret does not belong to its public key, or the
 * machine computed something wrong. */
MUST_USE enum status vrf_prove(const struct note_signer *signer, struct view text,
                               uint8_t proof[VRF_PROOF_BYTES]);

/* Check a proof.  STATUS_OK, STATUS_BAD_PROOF. */
MUST_USE enum status vrf_check(const uint8_t public_key[KEY_BYTES], struct view text,
                               const uint8_t proof[VRF_PROOF_BYTES]);

/* The number that a proof shows, whether it is true or not.  STATUS_BAD_PROOF: it is none. */
MUST_USE enum status vrf_number(const uint8_t proof[VRF_PROOF_BYTES],
                                uint8_t out[VRF_NUMBER_BYTES]);

#endif
