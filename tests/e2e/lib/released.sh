# shellcheck shell=bash
LAST_RELEASE=0.17.0 # CI builds only this one.  A test that needs an older release belongs in the full tier.
RELEASE_TABLE=$(realpath "${BASH_SOURCE[0]%/*}/../../../node/manual/en/upgrade.md")

# release_commit RELEASE prints the commit of a version, from the table in the manual.  Any other word is taken as a commit.
release_commit() {
    awk -v release="$1" 'NF == 3 && $1 == release "" { commit = $2 } END { print commit ? commit : release }' "$RELEASE_TABLE"
}

# released RELEASE prints the path of an earlier release's program.  It builds that program from the history of this
# repository into build/released, where it stays for the next run.  Call it as `old=$(released 0.17.0) || exit`:
# the status is 77 (skipped) if the clone lacks the commit, and 1 if the build fails.
# HR_RELEASED_PRESET=unoptimized builds in half the time, which suits tests but no benchmark.
released() {
    local preset=${HR_RELEASED_PRESET:-release} program=build/huren commit to
    commit=$(release_commit "$1")
    git cat-file -e "$commit:scripts/presets/$preset.cmake" 2>/dev/null || preset=release # The first releases have no other.
    to=$(dirname "$HUREN")/released/$commit
    [ "$preset" = release ] || to+=-$preset program=build/$preset/huren
    mkdir -p "${to%/*}"
    ( # A second caller waits for the lock, and then finds the program.
        flock 9
        [ ! -x "$to/$program" ] || exit 0
        git cat-file -e "$commit^{commit}" 2>/dev/null || {
            echo "SKIPPED: this clone lacks release $commit; run git fetch --unshallow" >&2
            exit 77
        }
        unset LD_PRELOAD # The build compares the times of files with the clock.
        rm -rf "$to" && mkdir "$to" && git archive "$commit" | tar -xC "$to" || exit 1
        # Releases were written for compilers that warned of less, and whose {0} cleared a whole union.
        (cd "$to" && CFLAGS='-w -fzero-init-padding-bits=all' CCACHE_BASEDIR=$(pwd -P) scripts/build.sh "$preset" huren) >"$to.log" 2>&1 || {
            tail -20 "$to.log" >&2
            echo "FAILED: release $commit does not build (see $to.log); scripts/setup.sh build released installs what it needs" >&2
            exit 1
        }
    ) 9>"$to.lock" || return
    echo "$to/$program"
}

# build_releases builds the releases that tests run, so that no build counts towards the cost or the timeout of a test.
# A build that fails here fails again in the tests that need it.
build_releases() {
    local version
    for version in $(awk 'NF == 3 && $1 ~ /^[0-9.]+$/ && $2 ~ /^[0-9a-f]+$/ && $3 >= 5 { print $1 }' "$RELEASE_TABLE"); do
        echo "building release $version"
        released "$version" >/dev/null || true
    done
}
