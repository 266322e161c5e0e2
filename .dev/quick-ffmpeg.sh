#!/usr/bin/env bash
# Writes scripts named ffmpeg and ffprobe into a folder, which .dev/test.sh puts first in PATH.
#
#   quick-ffmpeg.sh FOLDER
#
# The tests start these programs 3,000 times, and most runs take less time than the start. The scripts run the machine's
# own programs with their own libraries, and differ in two ways:
#
# - The loader searches 200 libraries in turn for each of 40,000 symbols. LD_PRELOAD names the same libraries, and puts
#   those first in which most searches end. That saves a third of a start. A symbol that two libraries define may then
#   come from the other one, which happens to some of PulseAudio and libm.
# - Every node asks for the version. It gets the answer that the program has given here.
set -euo pipefail
folder=$1

libraries_by_use() {
  LD_DEBUG=bindings "$1" -version 2>&1 |
    awk '$2 == "binding" && $7 ~ /^\/.*\/lib[^\/]*\.so/ { uses[$7]++ } END { for (path in uses) print uses[path], path }' |
    sort -rn | cut -d ' ' -f 2 | xargs
}

for name in ffmpeg ffprobe; do
  program=$(command -v $name)
  "$program" -version > "$folder/$name.version"

  cat > "$folder/$name" << END
#!/bin/sh
[ "\$*" != -version ] || exec cat '$folder/$name.version'
LD_PRELOAD='$(libraries_by_use "$program")' exec '$program' "\$@"
END
  chmod +x "$folder/$name"
done
