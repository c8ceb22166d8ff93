#!/usr/bin/env bash
# Run seeds of both simulators on all cores: scripts/sim_sweep.sh COUNT [FIRST_SEED].
# One seed is one world (node/docs/DEVELOPING.md).  For a seed that fails, the output names
# the file with its trace (in SIM_TRACE_DIR, else /tmp).
set -euo pipefail
cd "$(dirname "$0")/.."
if [ $# -lt 1 ] || [ $# -gt 2 ] || ! [[ "$1$([ $# -eq 2 ] && echo "$2")" =~ ^[0-9]+$ ]] || [ "$1" -eq 0 ]; then
    echo "usage: scripts/sim_sweep.sh COUNT [FIRST_SEED]" >&2
    exit 2
fi
scripts/build.sh release sim sim_machines >&2
seeds=(--count "$1" --seed "${2:-1}" --jobs "$(nproc)")
build/sim "${seeds[@]}"
python3 -B tests/sim/worlds.py build/sim_machines "${seeds[@]}"
