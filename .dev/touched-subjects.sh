#!/usr/bin/env bash
# Prints the subjects of tests that the changes in the current checkout touch, one on each line. `make check` runs them.
#
# The changes are the uncommitted files, and the commits that the branch's upstream lacks. Without an upstream, they are
# the commits that `main` lacks. BASE names another commit to compare with.
#
# Code that all subjects share, such as proto/core, selects none: the main stories cover it.
set -euo pipefail

# The first pattern that matches decides.
subjects_of() {
  case $1 in
    tests/tests/*/*) echo "$(cut -d / -f 3 <<<"$1")::" ;;
    # Only `make browsers` runs these three.
    tests/browser/cut.test.js | tests/browser/engines.test.js | tests/browser/media.test.js) ;;
    tests/browser/*.test.js) echo "browser::$(basename "$1" .test.js)" ;;
    tests/drift/tests/guide.rs | README.md | man/guide/*) echo guide:: hints:: ;;
    tests/drift/tests/exit_codes/*) echo exit_codes:: ;;
    tests/drift/tests/backup/*) echo backup::every_ ;;
    tests/fixtures/*) echo compatibility:: ;;
    tests/sim/* | tests/mutants/*) echo vs-sim:: ;;
    *.md) ;;

    vsd/access/* | vsd/src/port/* | vsd/meta/src/tls/* | vsd/core/state/src/access/*) echo security:: ;;
    vsd/gateway/src/auth.rs | vsd/gateway/src/guard.rs | vsd/gateway/src/sharing.rs) echo security:: ;;
    vsd/admin/src/backup/* | vsctl/backup/* | proto/export/*) echo recovery:: backup::every_ ;;
    vsd/admin/src/disks/* | vsd/cluster/src/disk*) echo disks:: ;;
    vsd/admin/src/nodes/* | vsd/core/cluster/src/layout/*) echo moves:: ;;
    vsd/*cluster/src/journal/* | vsd/src/commands/recover/*) echo journal:: ;;
    vsd/*cluster/src/tier/* | proto/client/src/s3/*) echo s3:: ;;
    vsd/core/cluster/src/derive/*) echo space:: ;;
    vsd/*cluster/*) echo redundancy:: ;;
    vsd/core/engine/* | vsd/store/*) echo storage:: ;;
    vsd/core/frames/* | vsd/library/src/frames/* | vsd/search/src/frames/*) echo footage:: ;;
    vsd/core/catalog/* | vsd/gateway/src/dav/* | proto/library/*) echo browsing:: ;;
    vsd/live/* | vsd/gateway/src/live/* | vsd/core/media/src/live/* | vsd/core/media/src/rtmp/*) echo live:: ;;
    vsd/core/media/src/encode/* | vsd/library/src/encode/* | vsd/library/src/ffmpeg/*) echo media:: ;;
    vsd/core/media/* | vsd/library/src/upload/*) echo tracks:: ;;
    vsd/core/state/*) echo compatibility:: ;;
    vsd/events/*) echo events:: ;;
    vsd/gateway/src/web/* | vsd/gateway/src/assets/*) echo browser::pages browser::manage ;;
    vsd/gateway/*) echo gateway:: ;;
    vsd/jellyfin/*) echo apps:: ;;
    vsd/library/*) echo library:: ;;
    vsd/meta/*) echo consensus:: ;;
    vsd/search/*) echo search:: ;;
    vsd/src/commands/extract/*) echo extract:: ;;
    vsd/admin/* | vsd/src/* | config/*) echo operations:: ;;

    vsctl/console/* | proto/screen/*) echo terminal:: ;;
    vsctl/lab/*) echo labs:: ;;
    vsctl/transfer/*) echo cards:: ;;
    vsctl/src/*) echo guide:: hints:: ;;
    vsplay/*) echo playback:: vsplay:: ;;
  esac
}

base=${BASE:-$(git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD main)}
{
  git diff -z --name-only --no-renames "$base" -- . ':!tests'
  # A deleted test may have been the last one of its subject.
  git diff -z --name-only --no-renames --diff-filter=d "$base" -- tests
  git ls-files -z --others --exclude-standard
} | while IFS= read -r -d '' file; do subjects_of "$file"; done | tr ' ' '\n' | sort --unique
