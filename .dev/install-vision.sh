#!/usr/bin/env bash
# Builds vsd-vision, and installs it with a model into PREFIX. `make install-vision` runs it.
#
#   install-vision.sh PREFIX [MODEL]     MODEL is a folder, or else the name of a SigLIP model on Hugging Face
set -euo pipefail
prefix=$1
model=${2:-google/siglip-base-patch16-224}
files=(config.json tokenizer.json model.safetensors)
sources=$(realpath "$(dirname "$0")/..")
target=${CARGO_TARGET_DIR:-$sources/target}/vision

fail() {
  echo "install-vision: $1" >&2
  exit 1
}

# The model comes first, since a wrong name should not cost a build.
if [ -d "$model" ]; then
  folder=$model
elif [[ $model =~ ^[[:alnum:]][[:alnum:]._-]*/[[:alnum:]][[:alnum:]._-]*$ ]]; then
  folder=$target/models/$model
  for file in "${files[@]}"; do
    [ ! -f "$folder/$file" ] || continue
    echo "downloading $file of $model"
    curl --fail --location --progress-bar --create-dirs --continue-at - --output "$folder/$file.part" \
      "https://huggingface.co/$model/resolve/main/$file" ||
      fail "cannot download $model. Run this again to go on, or give a folder: make install-vision MODEL=FOLDER"
    mv "$folder/$file.part" "$folder/$file"
  done
else
  fail "$model is neither a folder nor the name of a model, such as google/siglip-base-patch16-224"
fi
for file in "${files[@]}"; do
  [ -f "$folder/$file" ] || fail "$folder has no $file; a model is ${files[*]}"
done

cargo build --release --locked --manifest-path "$sources/vsd/vision/Cargo.toml" --target-dir "$target"
program=$target/release/vsd-vision
echo test | "$program" queries --model "$folder" > /dev/null || fail "$model is not a SigLIP model, so nothing was installed"

# The program comes last, because a running vsd starts it as soon as it is there.
sudo=()
mkdir -p "$prefix/bin" 2> /dev/null && [ -w "$prefix/bin" ] || sudo=(sudo)
"${sudo[@]}" install -D -m 644 -t "$prefix/share/vsd-vision" "${files[@]/#/"$folder"/}"
"${sudo[@]}" install -D -m 755 -t "$prefix/bin" "$program"
echo "installed $prefix/bin/vsd-vision; vsd begins to index once it finds that in its PATH"
