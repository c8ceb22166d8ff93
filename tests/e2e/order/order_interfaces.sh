#!/usr/bin/env bash
# Tier: change
# Goal: the table, the API and FHIR mark a value as the page does, and never preselect one that the page knows a possible successor of.
# Method: order_interfaces.py asks each of them about the same patients.
. tests/e2e/lib/common.sh
HUREN_LOOKUP_TIMEOUT_MS=8000 python3 -B "$beside/order_interfaces.py" "$work" || fail "the interfaces disagree"
