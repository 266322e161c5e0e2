complete -c vsplay -l folder -d 'Play the videos of an uploaded folder, by file name' -r
complete -c vsplay -l playlist -d 'Play a playlist, such as favourites or watch-later' -r
complete -c vsplay -s Q -l quality -d 'Video track, as `vsctl show` names it' -r
complete -c vsplay -l start -d 'Start position, as in 90s or 1:30' -r
complete -c vsplay -l end -d 'End position' -r
complete -c vsplay -l speed -d 'From 0.25 to 4' -r
complete -c vsplay -l audio -d 'Audio track by language or name [default: the file\'s]' -r
complete -c vsplay -l subs -d 'Subtitles by language or name [default: forced ones]' -r
complete -c vsplay -l video -d 'auto, kitty, sixel, octant, quadrant, half, ascii, off' -r -f -a "auto\t''
kitty\t''
sixel\t''
octant\t''
quadrant\t''
half\t''
ascii\t''
off\t''"
complete -c vsplay -l player -d 'builtin, mpv, ffplay or none' -r -f -a "builtin\t''
mpv\t''
ffplay\t''
none\t''"
complete -c vsplay -s O -l output -d 'Write the played track to a file' -r -F
complete -c vsplay -l report -d 'Write a report as JSON at the end' -r -F
complete -c vsplay -l status-json -d 'Write the state as a JSON object every second' -r -F
complete -c vsplay -l serve -d 'Dashboard as a web page [default: 127.0.0.1:8888]' -r
complete -c vsplay -l concurrency -d 'Chunks fetched at a time' -r
complete -c vsplay -l target-buffer -d 'Seconds to fetch ahead' -r
complete -c vsplay -l low-water -d 'Leave slow nodes sooner below this [default: 15]' -r
complete -c vsplay -l start-buffer -d 'Buffer that always starts playback [default: 10]' -r
complete -c vsplay -l mem -d 'Memory for chunks; up to 2 GiB more go to TMPDIR or /var/tmp' -r
complete -c vsplay -l ping-interval -d 'How often nodes are pinged' -r
complete -c vsplay -l scheduler -d 'How nodes are chosen' -r -f -a "smart\t''
score\t''
round-robin\t''
random\t''"
complete -c vsplay -l hedge -d 'Whether the smart scheduler asks a second node for a late chunk' -r -f -a "auto\t''
off\t''"
complete -c vsplay -l zone -d 'Prefer the nodes of this zone while they are fast enough' -r
complete -c vsplay -l cost -d 'Price of a GiB from a node or zone: the cheapest that is fast enough is used' -r
complete -c vsplay -l netem -d 'Slow down the links to N of every three nodes (default 1), as `vsctl lab netem` lists' -r
complete -c vsplay -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsplay -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsplay -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsplay -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsplay -l color -d 'Colour output: auto, always or never' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsplay -l resume -d 'Go on where the video was left, also with --headless'
complete -c vsplay -l no-resume -d 'Start at the beginning, not where the video was left'
complete -c vsplay -l dashboard -d 'Start with all panes, also with one node or in a small terminal'
complete -c vsplay -s h -l help -d 'Print help'
complete -c vsplay -l help-all -d 'Also the options for buffer, scheduler and hedging'
complete -c vsplay -l headless -d 'Play without a terminal'
complete -c vsplay -l no-clock -d 'Play as fast as data arrives, not in real time'
complete -c vsplay -l stale -d 'Do not ask other nodes for the latest state'
complete -c vsplay -s v -l verbose -d 'Log to stderr; -vv and -vvv log more'
complete -c vsplay -s V -l version -d 'Print version'
