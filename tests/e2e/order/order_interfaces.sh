#!/usr/bin/env bash
# Tier: change
# Goal: the table and FHIR mark a value as the page does, and neither the table nor the API preselects one that an unmapped result may follow.
# Method: order_interfaces.py asks each of them about the same patients.
. tests/e2e/lib/common.sh
HUREN_LOOKUP_TIMEOUT_MS=8000 python3 -B "$beside/order_interfaces.py" "$work" || fail "the interfaces disagree"
