#!/usr/bin/env bash
# Makes the videos on which `vsctl duplicates` is measured. Those whose names agree up to `--` show one recording.
#
#   tests/outside/make-copies.sh MEDIA DIR    MEDIA is the collection that VS_MEDIA names
set -euo pipefail
media=$(realpath "$1")
mkdir -p "$2"
cd "$2"

encode() {
  ffmpeg -nostdin -v error -y "${@:1:$#-1}" -an -c:v libx264 -preset veryfast -pix_fmt yuv420p "${!#}"
}

# copies NAME FILE START SECONDS: an original, and four copies of it.
copies() {
  local original="$1--original.mp4"
  encode -ss "$3" -t "$4" -i "$media/$2" -vf "scale='min(640,iw)':-2" -crf 18 "$original"

  ffmpeg -nostdin -v error -y -i "$original" -c copy "$1--remuxed.mkv"
  encode -i "$original" -crf 32 "$1--encoded.mp4"
  encode -i "$original" -vf scale=trunc\(iw/4\)*2:-2,fps=15 -crf 28 "$1--scaled.mp4"
  encode -ss "$(($4 * 230))ms" -t "$(($4 * 600))ms" -i "$original" -crf 26 "$1--cut.mp4"
}

# The first four are two takes from each of two tripods.
copies square-1 avi/opencv_vtest.avi 0 18
copies square-2 avi/opencv_vtest.avi 20 18
copies cars-1 no-audio/car-detection.mp4 0 14
copies cars-2 no-audio/car-detection.mp4 15 14
copies bunny h264-aac-mp4/bbb_480p_30s.mp4 0 30
copies bikes h264-aac-mp4/bikes.mp4 0 10
copies chaplin h264-aac-mp4/chaplin.mp4 0 9
copies count multi-audio/count-video.mp4 0 24
copies carphone no-audio/carphone_pristine.mp4 0 4
copies screen vfr/cursed-vfr.mp4 0 8
copies trailer avi/sample.avi 0 4
copies sign mkv/asl_sister.mkv 0 3
copies bear vp9-opus-webm/bear-vp9.webm 0 3
copies fire h264-aac-mp4/fire2.mp4 0 2

# Each begins with eight seconds that others have too, and goes on with two of its own.
own=("mandelbrot=s=320x180" "life=s=320x180:mold=10:seed=1" "testsrc2=s=320x180")
for number in 0 1 2; do
  for opening in "black color=black:s=320x180:d=8" "intro sierpinski=s=320x180:seed=1,trim=end=8"; do
    flip=$([ "${opening%% *}" = black ] && echo null || echo vflip,negate)
    encode -f lavfi -i "${opening#* },fps=25[a];${own[number]},$flip,fps=25,trim=end=2[b];[a][b]concat" \
      "${opening%% *}-$number--only.mp4"
  done
done

# Talks with one template, whose slides change at the same times.
for talk in "Fourier series" "Laplace transforms" "Z transforms of signals"; do
  slides="color=white:s=640x360:r=10:d=12,drawbox=h=60:c=navy:t=fill"
  for slide in 0 1 2; do
    shown="enable='between(t,4*$slide,4*$slide+3.99)'"
    slides+=",drawtext=text='Part $slide':x=20:y=15:fontsize=32:fontcolor=white:$shown"
    slides+=",drawtext=text='$talk':x=40:y=100+70*$slide:fontsize=28:$shown"
  done
  encode -f lavfi -i "$slides" "slides-${talk%% *}--only.mp4"
done
