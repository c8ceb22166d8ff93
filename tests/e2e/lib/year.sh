#!/usr/bin/env bash
# For HR_BEFORE_START of scripts/alliance.sh: gives each hospital of DIR an invented history that ends now.
# HR_MONTHS (default 12) and HR_VISITS per month (default 150) set its size.  h2 lags, h3 often gives the reason "other",
# and h4 records few outcomes.
set -euo pipefail
now=$(($(date +%s) - 60))
for home in "$1"/h[0-9]*; do
    n=${home##*/h}
    "$(dirname "$HUREN")/history" "$home" "$1/authority" "$now" "${HR_MONTHS:-12}" "${HR_VISITS:-150}" \
        $((n == 2 ? 55 : 78 + n * 7 % 13)) $((n == 4 ? 85 : 3)) $((n == 3 ? 60 : 6)) "${HR_SEED:-1}" >/dev/null
done
