#!/usr/bin/env bash
# Makes COPY hold the files of the current checkout that are committed or would be, and writes only those that differ.
#
#   .ci/copy-sources.sh COPY
#
# Cargo judges sources by their dates, so it would compile all of a new clone again. In the copy, a file is as old as
# its contents. Setting the dates of the checkout back would do the same, but would mislead other builds of it.
set -euo pipefail

copy=$(realpath -m -- "$1")
git init --quiet "$copy"

# The index is new each time, so git reads every file and trusts no date.
index=$copy/.git/incoming-index
rm -f "$index" "$index.lock" "$copy/.git/index.lock"
git -c 'safe.directory=*' ls-files -z --cached --others --exclude-standard |
  GIT_INDEX_FILE=$index git --git-dir="$copy/.git" --work-tree=. update-index --add --remove -z --stdin
tree=$(GIT_INDEX_FILE=$index git -C "$copy" write-tree)

git -C "$copy" read-tree --reset -u "$tree"
git -C "$copy" clean --quiet --force -d -x --exclude=node_modules
git -C "$copy" prune
