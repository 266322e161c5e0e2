complete -c vsplay -s Q -l quality -d 'Video track, as `vsctl show` names it' -r
complete -c vsplay -l start -d 'Start position, as in 90s or 1:30' -r
complete -c vsplay -l end -d 'End position' -r
complete -c vsplay -l audio -d 'Audio track by language or name [default: the first]' -r
complete -c vsplay -l subs -d 'Subtitles to download, not shown yet' -r
complete -c vsplay -l video -d 'Draw the video in half-blocks (half) or not (off)' -r -f -a "auto\t''
half\t''
off\t''
kitty\t''
sixel\t''
ascii\t''"
complete -c vsplay -s O -l output -d 'Write the played track to a file' -r -F
complete -c vsplay -l report -d 'Write a report as JSON at the end' -r -F
complete -c vsplay -l status-json -d 'Write the state as a JSON object every second' -r -F
complete -c vsplay -l concurrency -d 'Chunks fetched at a time' -r
complete -c vsplay -l target-buffer -d 'Seconds to fetch ahead' -r
complete -c vsplay -l low-water -d 'Leave slow nodes sooner below this' -r
complete -c vsplay -l start-buffer -d 'Buffer that always starts playback' -r
complete -c vsplay -l mem -d 'Memory limit for chunks' -r
complete -c vsplay -l ping-interval -d 'How often nodes are pinged' -r
complete -c vsplay -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsplay -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsplay -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsplay -l color -d 'Colour output: auto, always or never' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsplay -s h -l help -d 'Print help'
complete -c vsplay -l headless -d 'Play without a terminal'
complete -c vsplay -l no-clock -d 'Play as fast as data arrives, not in real time'
complete -c vsplay -l stale -d 'Do not ask other nodes for the latest state'
complete -c vsplay -s v -l verbose -d 'Log to stderr; -vv and -vvv log more'
complete -c vsplay -s V -l version -d 'Print version'
