# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_vsctl_global_optspecs
    string join \n C/context= e/endpoint= token-file= stale timeout= v/verbose color= o/output= json columns= no-headers bytes utc y/yes no-input dry-run q/quiet progress= h/help V/version
end

function __fish_vsctl_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_vsctl_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_vsctl_using_subcommand
    set -l cmd (__fish_vsctl_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c vsctl -n "__fish_vsctl_needs_command" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_needs_command" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_needs_command" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_needs_command" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_needs_command" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_needs_command" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_needs_command" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_needs_command" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_needs_command" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_needs_command" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_needs_command" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_needs_command" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_needs_command" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_needs_command" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_needs_command" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_needs_command" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_needs_command" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_needs_command" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_needs_command" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_needs_command" -s V -l version -d 'Print version'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "upload" -d 'Upload videos, with the subtitles and other files beside them'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "import" -d 'Fetch videos, playlists and channels from the web'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "ls" -d 'List videos, newest first'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "find" -d 'Find videos by title, description, tags or file name'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "search" -d 'Search titles, chapters and subtitles; the best match is first'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "search-index" -d 'Look at the search index, or build it again'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "show" -d 'Show a video: its source, tracks, redundancy'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "rm" -d 'Move videos to the trash; `restore` undoes it'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "mv" -d 'Move videos into a folder'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "folder" -d 'List and rename folders, and choose who sees them'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "series" -d 'List series and their episodes'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "playlist" -d 'Keep videos in ordered lists'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "live" -d 'Stream from OBS, ffmpeg or a browser into the library'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "chat" -d 'Read, write and moderate the messages beside a stream or a video'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "rename" -d 'Give a video another title'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "edit" -d 'Change a video\'s title, description, tags, kind or series'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "tag" -d 'Tag a video, or list all tags'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "trash" -d 'List the trash, or move videos to it'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "restore" -d 'Take videos out of the trash'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "purge" -d 'Remove videos for good; asks first'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "clip" -d 'Cut a part out of a video, without loss'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "download" -d 'Get the files of videos back, verified byte for byte'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "df" -d 'Show disk space: used, free, and what comes back when'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "status" -d 'Show the cluster, its nodes and its library on one screen'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "top" -d 'Watch nodes, jobs, viewers and events live'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "doctor" -d 'Check cluster, nodes and disks, and say what to do'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "logs" -d 'Show the last log lines of all nodes, or of one'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "events" -d 'Show what has happened in the cluster'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "sink" -d 'Send events to webhooks, RabbitMQ and Kafka'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "tier" -d 'Keep videos in a bucket of S3'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "backup" -d 'Copy the library into a folder or S3, and get it back'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "login" -d 'Log in to a library, with a token or a password'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "logout" -d 'End the session, and forget the token'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "share" -d 'Print a link that plays videos, a folder or a playlist'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "user" -d 'Manage accounts and their roles'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "group" -d 'Manage groups of accounts'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "token" -d 'Make and revoke tokens for programs'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "audit" -d 'Show who changed what, and who was refused'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "video" -d 'Edit, restore and purge videos'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "track" -d 'Add and remove renditions, subtitles and posters'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "session" -d 'List, resume and cancel uploads in flight'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "chunk" -d 'List, show and verify the chunks that a node holds'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "node" -d 'List, add, drain and remove nodes'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "layout" -d 'Show and plan how data is placed on nodes'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "cluster" -d 'Show Raft members, transfer leadership, take snapshots'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "redundancy" -d 'Show and set how videos are replicated or erasure-coded'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "scrub" -d 'Verify all chunks on a node\'s disks, and show progress'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "repair" -d 'Repair missing and damaged chunks, and show progress'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "rebalance" -d 'Move data to match the current layout, and show progress'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "compact" -d 'Reclaim disk space of deleted chunks, and show progress'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "job" -d 'Show and control background jobs, such as repairs and moves'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "settings" -d 'Show and change cluster-wide settings'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "lab" -d 'Inject faults, compare schedulers, watch consensus'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "bench" -d 'Measure the cluster against its targets'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "config" -d 'Show and change vsctl\'s own configuration'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "context" -d 'Name clusters and choose between them'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "completions" -d 'Print a completion script for your shell'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "man" -d 'Write the manual pages into a folder'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "version" -d 'Print the version, with commit and date'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "consistency" -d 'A topic of `vsctl help`'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "options" -d 'A topic of `vsctl help`: the options of all commands'
complete -c vsctl -n "__fish_vsctl_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l title -d 'The video\'s title [default: from the file\'s path]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l description -d 'What the video is about' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l tag -d 'A tag; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l folder -d 'Put the videos into this folder' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l id-file -d 'Write the ids of the videos to this file' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l renditions -d 'auto, or sizes like 720p,360p' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l keep-original -d 'Keep the file downloadable' -r -f -a "true\t''
false\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l redundancy -d 'auto, replicate[:N] or erasure' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l include -d 'Only such files in folders; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l exclude -d 'No such files in folders; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l files-from -d 'Upload the paths in this list; - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s j -l jobs -d 'Files to upload at the same time' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l on-duplicate -d 'Known bytes: skip, new or error' -r -f -a "skip\t'Return the existing video'
new\t'Create another video'
error\t'Refuse'"
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l bwlimit -d 'Send at most this fast, as in 5MiB/s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l wait -d 'Until stored, ready or none' -r -f -a "stored\t'The uploaded file is stored on a quorum'
ready\t'The video can be played'
none\t'All bytes are sent'"
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l encoding -d 'Of subtitles not in Unicode [default: detected]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l private -d 'Other accounts do not see it'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s r -l recursive -d 'Upload the videos in folders'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l watch -d 'Keep uploading what is added to them'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l no-resume -d 'Start over instead of resuming an earlier upload'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l verify -d 'Read known bytes now; replace them if that fails'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l continue-on-error -d 'Go on with other files when one fails'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand upload" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l from-file -d 'Also those in this file; a line is URL [FOLDER]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l folder -d 'Put the videos into this folder [default: the channel\'s]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l archive -d 'Leave out what this archive file of yt-dlp lists' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l work-dir -d 'Download here [default: below ~/.local/state]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l private -d 'Other accounts do not see them'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l again -d 'Also fetch what was purged'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand import" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l filter -d 'List only videos for which all of these hold' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l folder -d 'Only videos in this folder or below it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l list -d 'continue, next, recent, recorded, films or clips' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l sort -d 'Sort by this key; -KEY for the greatest first' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l limit -d 'At most so many [default: 100; all in a pipe, but for JSON and YAML]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l page-token -d 'Continue from the previous page\'s `next` token' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l as -d 'For admins: list what this account sees' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s w -l watch -d 'Follow changes until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l posters -d 'Draw the poster of each video'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l filter -d 'List only videos for which all of these hold' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l folder -d 'Only videos in this folder or below it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l list -d 'continue, next, recent, recorded, films or clips' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l sort -d 'Sort by this key; -KEY for the greatest first' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l limit -d 'At most so many [default: 100; all in a pipe, but for JSON and YAML]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l page-token -d 'Continue from the previous page\'s `next` token' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l as -d 'For admins: list what this account sees' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s w -l watch -d 'Follow changes until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l posters -d 'Draw the poster of each video'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand find" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l filter -d 'List only videos for which all of these hold' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l folder -d 'Only videos in this folder or below it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l sort -d 'Sort by this key; -KEY for the greatest first' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l limit -d 'At most so many [default: 100; all in a pipe, but for JSON and YAML]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l page-token -d 'Continue from the previous page\'s `next` token' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l as -d 'For admins: list what this account sees' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l list -d 'continue, next, recent, recorded, films or clips' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s w -l watch -d 'Follow changes until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l posters -d 'Draw the poster of each video'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand search" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -f -a "status" -d 'Show the index that each node searches'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -f -a "rebuild" -d 'Build a new index, while searches go on with the old one'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and not __fish_seen_subcommand_from status rebuild help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l wait -d 'Wait until all nodes that are up search the new one'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from rebuild" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show the index that each node searches'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from help" -f -a "rebuild" -d 'Build a new index, while searches go on with the old one'
complete -c vsctl -n "__fish_vsctl_using_subcommand search-index; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l fragments -d 'List the fragments of this track instead' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand mv" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -f -a "ls" -d 'List folders, with the number of their videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -f -a "rename" -d 'Give a folder another name or place'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -f -a "viewers" -d 'Choose the accounts that see a folder'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and not __fish_seen_subcommand_from ls rename viewers help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s r -l recursive -d 'Also list the folders within those'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from rename" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l nobody -d 'Only the owner of each video'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l everyone -d 'Every account'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from viewers" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List folders, with the number of their videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from help" -f -a "rename" -d 'Give a folder another name or place'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from help" -f -a "viewers" -d 'Choose the accounts that see a folder'
complete -c vsctl -n "__fish_vsctl_using_subcommand folder; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -f -a "ls" -d 'List the series, or the episodes of one in order'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and not __fish_seen_subcommand_from ls help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the series, or the episodes of one in order'
complete -c vsctl -n "__fish_vsctl_using_subcommand series; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "create" -d 'Make a playlist'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "ls" -d 'List playlists'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "show" -d 'List the videos of a playlist, in order'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "add" -d 'Add videos, at the end unless you name a place'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "mv" -d 'Move videos, to the end unless you name a place'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "rm" -d 'Take videos out; they stay in the library'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "set" -d 'Change its name, or who sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "delete" -d 'Delete a playlist and end its links; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and not __fish_seen_subcommand_from create ls show add mv rm set delete help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l viewers -d 'Only these accounts see it, and groups as group:NAME' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l private -d 'No other account sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l everyone -d 'Every account sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from create" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l owner -d 'Only those of this account' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l position -d 'The first of them gets this number, from 1' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l before -d 'They come before this video' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l position -d 'The first of them gets this number, from 1' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l before -d 'They come before this video' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from mv" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l name -d 'Its new name' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l viewers -d 'Only these accounts see it, and groups as group:NAME' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l private -d 'No other account sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l everyone -d 'Every account sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from delete" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "create" -d 'Make a playlist'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List playlists'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "show" -d 'List the videos of a playlist, in order'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "add" -d 'Add videos, at the end unless you name a place'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "mv" -d 'Move videos, to the end unless you name a place'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Take videos out; they stay in the library'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change its name, or who sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "delete" -d 'Delete a playlist and end its links; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand playlist; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "create" -d 'Schedule a stream, and print where to send and where to watch'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "ls" -d 'List the streams'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "show" -d 'Show its state and addresses, and why a publisher was disconnected'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "set" -d 'Change its start, or how long it waits for its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "break" -d 'Tell its viewers of a break, and keep it open through that'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "resume" -d 'End a break'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "end" -d 'End it now, which makes its video ready'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "rotate-key" -d 'Give it a new key, and disconnect its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "rm" -d 'Remove it; a recording stays. Asks first if it is live'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "channel" -d 'Keep one key and one address for many streams'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and not __fish_seen_subcommand_from create ls show set break resume end rotate-key rm channel help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l description -d 'Shown below the picture' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l folder -d 'Put it into this folder' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l at -d 'Its start, as in 09:00, "2027-01-08 09:00" or +10m' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l grace -d 'End it after so long without a publisher' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l channel -d 'It is sent with the key of this channel' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l private -d 'Only for its owner, operators, and whoever gets a link'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from create" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l at -d 'Its start, as in 09:00 or +10m, or none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l grace -d 'End it after so long without a publisher, or default' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l for -d 'Its length, for a countdown [default: up to an hour]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from break" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from end" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rotate-key" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "add" -d 'Add a channel, and print where to send and where to watch'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "ls" -d 'List the channels'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "show" -d 'Show what is on or comes next, and its addresses'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "set" -d 'Change it; the videos that it has made stay as they are'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "rotate-key" -d 'Give it a new key, and disconnect its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "rm" -d 'Remove it with its key and its links; its videos stay. Asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from channel" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "create" -d 'Schedule a stream, and print where to send and where to watch'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the streams'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show its state and addresses, and why a publisher was disconnected'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change its start, or how long it waits for its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "break" -d 'Tell its viewers of a break, and keep it open through that'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "resume" -d 'End a break'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "end" -d 'End it now, which makes its video ready'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "rotate-key" -d 'Give it a new key, and disconnect its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove it; a recording stays. Asks first if it is live'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "channel" -d 'Keep one key and one address for many streams'
complete -c vsctl -n "__fish_vsctl_using_subcommand live; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "ls" -d 'List them, the oldest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "post" -d 'Write one'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "rm" -d 'Delete one'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "mute" -d 'Keep somebody from writing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "unmute" -d 'Let somebody write again'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "mode" -d 'Choose who reads and writes'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and not __fish_seen_subcommand_from ls post rm mute unmute mode help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l at -d 'Its time in the video [default: now for a stream, or else 0]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l name -d 'What you are called in a library without accounts' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from post" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mute" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from unmute" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from mode" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List them, the oldest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "post" -d 'Write one'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Delete one'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "mute" -d 'Keep somebody from writing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "unmute" -d 'Let somebody write again'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "mode" -d 'Choose who reads and writes'
complete -c vsctl -n "__fish_vsctl_using_subcommand chat; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rename" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l title -d 'The new title' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l description -d 'The new description; empty removes it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l tag -d 'Set a tag; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l untag -d 'Remove a tag; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l kind -d 'film, episode, clip or extra' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l edition -d 'Its cut, such as Extended; empty for none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l extra-of -d 'Make it an extra of this film or series' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l series -d 'The series that it belongs to; empty for none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l season -d 'Its season; 0 for a special' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l episode -d 'Its number in that season' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l year -d 'The year in which it was made' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l recorded -d 'When it was recorded, as in 2024-07-14' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l if-revision -d 'Refuse unless the video is at this revision' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand edit" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l untag -d 'Remove a tag; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tag" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand trash" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand restore" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand purge" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l from -d 'Keep from here, as in 1:30 or 90s [default: the start]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l to -d 'Keep until here [default: the end]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l title -d 'Of the new video' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l replace -d 'Keep the id and the links; the uncut video goes to the trash'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand clip" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l to -d 'Folder to write to; for one video also a file with an extension' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l folder-tag -d 'The tag that names subfolders; `upload -r` sets `folder`' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l track -d 'Which track: the uploaded file, or one of those `show` lists' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l all -d 'Every video that is not in the trash'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l resume -d 'Continue an interrupted download of one file'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l force -d 'Replace the one file if it exists'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand download" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand df" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l once -d 'Print one frame'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand top" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l fix -d 'Resume what is paused, start overdue scrubs, close secret files'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand doctor" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s n -l limit -d 'Begin with so many lines [default: 50]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s f -l follow -d 'Go on until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand logs" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l since -d 'The events after this one; 0 for all that are kept' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l type -d 'Only these, such as video.ready or node.*' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s n -l limit -d 'Begin with so many lines [default: 50]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s f -l follow -d 'Go on until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand events" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "add" -d 'Deliver the events from now on to a URL'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "ls" -d 'List the sinks with their lag and failures'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "set" -d 'Change a sink, and keep its position'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "test" -d 'Send one event of the type vstack.sink.test'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "pause" -d 'Stop delivering; events wait for as long as they are kept'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "resume" -d 'Go on after a pause, or retry at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "replay" -d 'Deliver events again, or pass over one that the receiver refuses'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "rm" -d 'Remove a sink; asks first if it is stopped while events wait'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and not __fish_seen_subcommand_from add ls set test pause resume replay rm help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l type -d 'Only these events, such as video.ready or node.*' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l secret-file -d 'Has a webhook\'s secret, or a broker\'s password' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l url -d 'Where to deliver from now on' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l type -d 'Only these events, such as video.ready or node.*' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l secret-file -d 'Has a webhook\'s secret, or a broker\'s password' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from test" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from pause" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l since -d 'Go on after this event; 0 for all that are kept' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from replay" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "add" -d 'Deliver the events from now on to a URL'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the sinks with their lag and failures'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change a sink, and keep its position'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "test" -d 'Send one event of the type vstack.sink.test'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "pause" -d 'Stop delivering; events wait for as long as they are kept'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Go on after a pause, or retry at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "replay" -d 'Deliver events again, or pass over one that the receiver refuses'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove a sink; asks first if it is stopped while events wait'
complete -c vsctl -n "__fish_vsctl_using_subcommand sink; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "add" -d 'Try a bucket, and make it a tier'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "ls" -d 'List the tiers, and what lies in them'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "check" -d 'Try the store, and look for missing objects'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "set" -d 'Change how a tier is reached, or enter its secrets again'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "snapshot" -d 'Write the metadata to a tier, so that it survives a fire'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "claim" -d 'Let a recovered library write and delete there; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "give-up" -d 'Mark the videos of a store that is gone as damaged; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "rm" -d 'Remove a tier that has no videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and not __fish_seen_subcommand_from add ls check set snapshot claim give-up rm help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l key-file -d 'Encrypt with this key, which is made if missing' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l encrypt -d 'Encrypt [default: if the nodes encrypt at rest]'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l no-encrypt -d 'Do not encrypt, although the nodes do at rest'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l sse -d 'Ask the store to encrypt with its keys (SSE-S3)'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l default -d 'tier.auto sends videos here [default: the first]'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l claim -d 'Take the prefix from another library; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l deep -d 'Also read and hash every object, at tier.scrub_rate'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from check" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l key-file -d 'The key that `tier add` has written' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l default -d 'tier.auto sends videos here from now on'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l key-file -d 'Encrypt with this key; a missing file gets a new one' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from snapshot" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from claim" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from give-up" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "add" -d 'Try a bucket, and make it a tier'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the tiers, and what lies in them'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "check" -d 'Try the store, and look for missing objects'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change how a tier is reached, or enter its secrets again'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "snapshot" -d 'Write the metadata to a tier, so that it survives a fire'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "claim" -d 'Let a recovered library write and delete there; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "give-up" -d 'Mark the videos of a store that is gone as damaged; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove a tier that has no videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand tier; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "create" -d 'Copy what is new of videos, details, settings and accounts; resumes'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "verify" -d 'Check every file of a backup against its SHA-256'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "ls" -d 'List the runs that a backup keeps, the newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "restore" -d 'Upload the videos of a backup that the library does not have'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "extract" -d 'Write the files of a backup into a folder, named by title'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "claim" -d 'Let a recovered library write to its backup; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "schedule" -d 'Have the cluster back itself up now, and each night'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and not __fish_seen_subcommand_from create verify ls restore extract claim schedule help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l key-file -d 'The key of an encrypted backup in a bucket' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l keep-days -d 'Keep one run a day for N days [default: 31]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l keep-months -d 'Keep one run a month for N months [default: 12]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l sse -d 'Ask the store to encrypt with its keys (SSE-S3)'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l as-files -d 'Name files by title, for use without V-Stack'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l verify -d 'Read every file, and replace damaged ones'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l prune -d 'Delete what has left the library; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l new -d 'Begin again if the backup in the folder is gone'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from create" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l key-file -d 'The key of an encrypted backup in a bucket' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l key-file -d 'The key of an encrypted backup in a bucket' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l key-file -d 'The key of an encrypted backup in a bucket' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l at -d 'As they were in the last run until this day or time' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l account -d 'Also this account, although it was removed; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l removed -d 'Also all videos that had left the library'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l key-file -d 'The key of an encrypted backup in a bucket' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l at -d 'As they were in the last run until this day or time' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l to -d 'The folder for the files' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l removed -d 'Also all videos that had left the library'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from extract" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l key-file -d 'The key of an encrypted backup in a bucket' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from claim" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l node -d 'The node with the folder, if there are several' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l at -d 'The time of day, in UTC' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l key-file -d 'Encrypt with this key, which is made if missing' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l new -d 'Begin again if the backup in the folder is gone'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l off -d 'Make no more backups; those that were made stay'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l encrypt -d 'Encrypt [default: if the nodes encrypt at rest]'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l no-encrypt -d 'Do not encrypt, although the nodes do at rest'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l sse -d 'Ask the store to encrypt with its keys (SSE-S3)'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from schedule" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "create" -d 'Copy what is new of videos, details, settings and accounts; resumes'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "verify" -d 'Check every file of a backup against its SHA-256'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the runs that a backup keeps, the newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "restore" -d 'Upload the videos of a backup that the library does not have'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "extract" -d 'Write the files of a backup into a folder, named by title'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "claim" -d 'Let a recovered library write to its backup; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "schedule" -d 'Have the cluster back itself up now, and each night'
complete -c vsctl -n "__fish_vsctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l user -d 'Log in with the password of this account' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l authority -d 'Trust this authority without asking' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l name -d 'Name of the context [default: the host]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l password-stdin -d 'Read the password from standard input'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and not __fish_seen_subcommand_from approve" -a "approve" -d 'Log in the TV that shows this code'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l user -d 'As this account, if you are an admin [default: yours]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand login; and __fish_seen_subcommand_from approve" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand logout" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l folder -d 'This folder, also videos that are added later' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l playlist -d 'This playlist, also videos that are added later' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l channel -d 'What is on this channel, and its last recording' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l expires -d 'After this time, or never [default: 7d; never with --embed or --channel]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l label -d 'Whom it is for [default: the title]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l site -d 'Only this site may show the player; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l download -d 'It also gives the uploaded file'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l embed -d 'Print the HTML that puts its player into a web site'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -a "ls" -d 'List links'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -a "revoke" -d 'End a link at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and not __fish_seen_subcommand_from ls revoke help" -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l all -d 'Also those that have ended'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from revoke" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List links'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from help" -f -a "revoke" -d 'End a link at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand share; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "ls" -d 'List the accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "add" -d 'Add an account; a viewer unless --role says otherwise'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "invite" -d 'Print a link with which somebody chooses their password'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "set" -d 'Change role, password, quota, folders or display name'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "rm" -d 'Remove an account with its tokens and links; its videos stay'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "passwd" -d 'Change your own password, and end your other sessions'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and not __fish_seen_subcommand_from ls add invite set rm passwd help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l role -d 'viewer, uploader, editor, operator or admin' -r -f -a "viewer\t''
uploader\t''
editor\t''
operator\t''
admin\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l quota -d 'How much it may upload, as in 500GiB, or none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l only -d 'It sees only these folders, and videos that name it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l display-name -d 'What pages call it, in any script' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l password -d 'Ask for a password; without one it can only use tokens'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l password-stdin -d 'Read the password from standard input'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l everything -d 'Lift that limit'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l expires -d 'After this time, or never' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from invite" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l role -d 'viewer, uploader, editor, operator or admin' -r -f -a "viewer\t''
uploader\t''
editor\t''
operator\t''
admin\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l quota -d 'How much it may upload, as in 500GiB, or none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l only -d 'It sees only these folders, and videos that name it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l display-name -d 'What pages call it, in any script' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l password -d 'Ask for a password; without one it can only use tokens'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l password-stdin -d 'Read the password from standard input'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l everything -d 'Lift that limit'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l password-stdin -d 'Read two lines from standard input: the old and the new one'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "add" -d 'Add an account; a viewer unless --role says otherwise'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "invite" -d 'Print a link with which somebody chooses their password'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change role, password, quota, folders or display name'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove an account with its tokens and links; its videos stay'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "passwd" -d 'Change your own password, and end your other sessions'
complete -c vsctl -n "__fish_vsctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -f -a "ls" -d 'List the groups'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -f -a "add" -d 'Add a group'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -f -a "set" -d 'Change the members of a group'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -f -a "rm" -d 'Remove a group; what only its members saw stays closed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and not __fish_seen_subcommand_from ls add set rm help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l members -d 'The accounts in it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l members -d 'Exactly these accounts are in it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l add -d 'These join it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l remove -d 'These leave it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the groups'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from help" -f -a "add" -d 'Add a group'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change the members of a group'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove a group; what only its members saw stays closed'
complete -c vsctl -n "__fish_vsctl_using_subcommand group; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -f -a "create" -d 'Print a new token'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -f -a "ls" -d 'List tokens and sessions: yours, or as an admin everybody\'s'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -f -a "revoke" -d 'End a token or a session at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and not __fish_seen_subcommand_from create ls revoke help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l user -d 'Of this account [default: yours]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l scope -d 'What it may do [default: all that the account may]' -r -f -a "read\t''
upload\t''
edit\t''
metrics\t''
operate\t''
admin\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l expires -d 'After this time, or never' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l label -d 'What it is for' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from create" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l all -d 'Also those that have ended'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from revoke" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from help" -f -a "create" -d 'Print a new token'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List tokens and sessions: yours, or as an admin everybody\'s'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from help" -f -a "revoke" -d 'End a token or a session at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand token; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -f -a "ls" -d 'List the audit log, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and not __fish_seen_subcommand_from ls help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l user -d 'Only of this account' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l since -d 'Only of this time, as in 24h' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l limit -d 'At most so many' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l page-token -d 'Go on where an earlier list ended' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l refused -d 'Only refused attempts'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the audit log, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand audit; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "ls" -d 'List videos, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "show" -d 'Show a video: its source, tracks, redundancy'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "stats" -d 'Show a video\'s views and the time watched, by day'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "edit" -d 'Change a video\'s title, description, tags, kind or series'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "rm" -d 'Move videos to the trash; `restore` undoes it'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "restore" -d 'Take videos out of the trash'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "purge" -d 'Remove videos for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "replace" -d 'Give a video a corrected file'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "reprocess" -d 'Make the tracks of videos anew from their originals'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "viewers" -d 'Choose the accounts that see a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "owner" -d 'Give a video to another account'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "watched" -d 'Mark videos as watched by you, or not'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "mark" -d 'Mark an intro, a recap, credits or a sponsor'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "skip" -d 'Choose the marks that your players skip by themselves'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and not __fish_seen_subcommand_from ls show stats edit rm restore purge replace reprocess viewers owner watched mark skip help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l filter -d 'List only videos for which all of these hold' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l folder -d 'Only videos in this folder or below it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l list -d 'continue, next, recent, recorded, films or clips' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l sort -d 'Sort by this key; -KEY for the greatest first' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l limit -d 'At most so many [default: 100; all in a pipe, but for JSON and YAML]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l page-token -d 'Continue from the previous page\'s `next` token' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l as -d 'For admins: list what this account sees' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s w -l watch -d 'Follow changes until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l posters -d 'Draw the poster of each video'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l fragments -d 'List the fragments of this track instead' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l days -d 'How many days to show, up to 365' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from stats" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l title -d 'The new title' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l description -d 'The new description; empty removes it' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l tag -d 'Set a tag; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l untag -d 'Remove a tag; may be repeated' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l kind -d 'film, episode, clip or extra' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l edition -d 'Its cut, such as Extended; empty for none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l extra-of -d 'Make it an extra of this film or series' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l series -d 'The series that it belongs to; empty for none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l season -d 'Its season; 0 for a special' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l episode -d 'Its number in that season' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l year -d 'The year in which it was made' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l recorded -d 'When it was recorded, as in 2024-07-14' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l if-revision -d 'Refuse unless the video is at this revision' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from edit" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from restore" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from purge" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from replace" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l no-wait -d 'Open the jobs, and do not wait for them'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from reprocess" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l move-to -d 'Also move it into this folder' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l nobody -d 'No other account'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l everyone -d 'Every account'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from viewers" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from owner" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l not -d 'Mark them as not watched, and forget your positions'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from watched" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l from -d 'It begins here, as in 1:30 or 90s [default: the start]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l to -d 'It ends here [default: the end]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l rm -d 'Remove the marks of this kind'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from mark" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l nothing -d 'Players only offer to skip'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from skip" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List videos, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show a video: its source, tracks, redundancy'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "stats" -d 'Show a video\'s views and the time watched, by day'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "edit" -d 'Change a video\'s title, description, tags, kind or series'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Move videos to the trash; `restore` undoes it'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "restore" -d 'Take videos out of the trash'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "purge" -d 'Remove videos for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "replace" -d 'Give a video a corrected file'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "reprocess" -d 'Make the tracks of videos anew from their originals'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "viewers" -d 'Choose the accounts that see a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "owner" -d 'Give a video to another account'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "watched" -d 'Mark videos as watched by you, or not'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "mark" -d 'Mark an intro, a recap, credits or a sponsor'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "skip" -d 'Choose the marks that your players skip by themselves'
complete -c vsctl -n "__fish_vsctl_using_subcommand video; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -f -a "ls" -d 'List the tracks of a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -f -a "add" -d 'Make renditions or a transcript, or add subtitles or a poster'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -f -a "rm" -d 'Remove a track; asks first unless it is a rendition'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and not __fish_seen_subcommand_from ls add rm help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l language -d 'Of subtitles or speech [default: by the file\'s name, or detected]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l encoding -d 'Of subtitles not in Unicode [default: detected]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l wait -d 'Wait until the tracks are made'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the tracks of a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from help" -f -a "add" -d 'Make renditions or a transcript, or add subtitles or a poster'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove a track; asks first unless it is a rendition'
complete -c vsctl -n "__fish_vsctl_using_subcommand track; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -f -a "ls" -d 'List uploads in flight'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -f -a "resume" -d 'Resume an upload, even if another machine started it'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -f -a "cancel" -d 'Cancel an upload and delete its data'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and not __fish_seen_subcommand_from ls resume cancel help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s a -l all -d 'Include those that have finished'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l bwlimit -d 'Send at most this fast, as in 5MiB/s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l wait -d 'Until stored, ready or none' -r -f -a "stored\t'The uploaded file is stored on a quorum'
ready\t'The video can be played'
none\t'All bytes are sent'"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l encoding -d 'Of subtitles not in Unicode [default: detected]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from cancel" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List uploads in flight'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Resume an upload, even if another machine started it'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from help" -f -a "cancel" -d 'Cancel an upload and delete its data'
complete -c vsctl -n "__fish_vsctl_using_subcommand session; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -f -a "ls" -d 'List what a node holds, or the chunks of a video in play order'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -f -a "show" -d 'Show where a node keeps one chunk'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -f -a "verify" -d 'Read chunks from a node\'s disks and check every byte'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and not __fish_seen_subcommand_from ls show verify help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l asset -d 'List only chunks of this asset' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l limit -d 'List at most this many [default: 100; in a pipe all, unless it is JSON or YAML]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l page-token -d 'Continue from the previous page\'s `next` token' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l damaged -d 'List only chunks that were found damaged and not repaired since'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l asset -d 'Which asset\'s copy, where several have the same bytes' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l all -d 'Everything that the node holds'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from verify" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List what a node holds, or the chunks of a video in play order'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show where a node keeps one chunk'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from help" -f -a "verify" -d 'Read chunks from a node\'s disks and check every byte'
complete -c vsctl -n "__fish_vsctl_using_subcommand chunk; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "ls" -d 'List nodes with their state, disk usage and latency'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "show" -d 'Show one node in detail'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "ping" -d 'Measure how fast nodes answer'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "add" -d 'Add a node: set its zone and weight, and wait until it holds its share'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "rm" -d 'Remove a node for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "drain" -d 'Move everything off a node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "undrain" -d 'Return a drained node to service'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "set" -d 'Change a node\'s zone, or its share of the data'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "token" -d 'Print a token with which a new node joins'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "hide" -d 'Leave a removed node out of lists'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and not __fish_seen_subcommand_from ls show ping add rm drain undrain set token hide help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l all -d 'Also hidden nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from ping" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l zone -d 'Failure domain of the node, such as eu-2' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l weight -d 'Share of the data, 1 for an ordinary node' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l no-wait -d 'Do not wait until everything is moved'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l lost -d 'The node is down for good; remove it without draining'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l accept-loss -d 'Also if it has the last copies of videos, which are then lost'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l no-wait -d 'Do not wait until everything is moved'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l no-wait -d 'Do not wait until everything is moved'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from drain" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from undrain" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l zone -d 'Failure domain of the node, such as eu-2' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l weight -d 'Share of the data, 1 for an ordinary node' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l ttl -d 'It expires after this time, or never' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l reusable -d 'For any number of nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from token" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from hide" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List nodes with their state, disk usage and latency'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show one node in detail'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "ping" -d 'Measure how fast nodes answer'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "add" -d 'Add a node: set its zone and weight, and wait until it holds its share'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove a node for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "drain" -d 'Move everything off a node'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "undrain" -d 'Return a drained node to service'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change a node\'s zone, or its share of the data'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "token" -d 'Print a token with which a new node joins'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "hide" -d 'Leave a removed node out of lists'
complete -c vsctl -n "__fish_vsctl_using_subcommand node; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -f -a "show" -d 'Show the nodes of the layout and their shares'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -f -a "plan" -d 'Show what would move if nodes were added, drained or reweighted'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -f -a "locate" -d 'Show which nodes should hold each chunk of a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -f -a "balance" -d 'Compare what nodes hold with what they should'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and not __fish_seen_subcommand_from show plan locate balance help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l epoch -d 'Show this epoch, while something still needs it [default: the current]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l add -d 'Add a node in this zone, with weight W if not 1' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l drain -d 'Move everything off this node' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l undrain -d 'Return this node to service' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l rm -d 'Remove this node' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l weight -d 'Change the weight of this node' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l zone -d 'Move this node to another zone' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from plan" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l track -d 'Only chunks of this track' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l segment -d 'Only chunks of this segment, counted from 0' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l check -d 'Ask every node what it has'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from locate" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from balance" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show the nodes of the layout and their shares'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from help" -f -a "plan" -d 'Show what would move if nodes were added, drained or reweighted'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from help" -f -a "locate" -d 'Show which nodes should hold each chunk of a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from help" -f -a "balance" -d 'Compare what nodes hold with what they should'
complete -c vsctl -n "__fish_vsctl_using_subcommand layout; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "status" -d 'Show the leader and every member\'s log position'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "watch" -d 'Follow the members until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "members" -d 'List the members: who votes, who learns'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "transfer" -d 'Transfer leadership, or the only vote, to another node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "snapshot" -d 'Make a snapshot of the metadata on every member, or on one'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "verify" -d 'Compare the metadata of all members after the same entry'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "accept-size" -d 'Go on with fewer nodes after a loss; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "explain" -d 'Say which failures the voters survive, and why'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "secure" -d 'Switch to TLS and accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "upgrade" -d 'Show the state of an upgrade, or make it final'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and not __fish_seen_subcommand_from status watch members transfer snapshot verify accept-size explain secure upgrade help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from watch" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from members" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from transfer" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l save -d 'Fetch one into a new file, for `vsd snapshot load`' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from snapshot" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from verify" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from accept-size" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l nodes -d 'Number of voters [default: those of this cluster]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from explain" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l prepare -d 'Do not require a log-in yet, so that clients can get theirs first'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from secure" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -f -a "status" -d 'Show the versions, and until when nodes can go back'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -f -a "finish" -d 'Raise the cluster version now; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from upgrade" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show the leader and every member\'s log position'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "watch" -d 'Follow the members until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "members" -d 'List the members: who votes, who learns'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "transfer" -d 'Transfer leadership, or the only vote, to another node'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "snapshot" -d 'Make a snapshot of the metadata on every member, or on one'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "verify" -d 'Compare the metadata of all members after the same entry'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "accept-size" -d 'Go on with fewer nodes after a loss; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "explain" -d 'Say which failures the voters survive, and why'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "secure" -d 'Switch to TLS and accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "upgrade" -d 'Show the state of an upgrade, or make it final'
complete -c vsctl -n "__fish_vsctl_using_subcommand cluster; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -f -a "show" -d 'Show the current and target redundancy of videos, and why'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -f -a "set" -d 'Set the redundancy of videos, overriding the policy'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -f -a "clear" -d 'Remove the override; the policy decides again'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -f -a "recommend" -d 'List videos whose redundancy differs from the target'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -f -a "efficiency" -d 'Compare what the schemes cost, on paper and in this library'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and not __fish_seen_subcommand_from show set clear recommend efficiency help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l limit -d 'List at most this many [default: 100; in a pipe all, unless it is JSON or YAML]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l page-token -d 'Continue from the previous page\'s `next` token' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from clear" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from recommend" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from efficiency" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show the current and target redundancy of videos, and why'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from help" -f -a "set" -d 'Set the redundancy of videos, overriding the policy'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from help" -f -a "clear" -d 'Remove the override; the policy decides again'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from help" -f -a "recommend" -d 'List videos whose redundancy differs from the target'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from help" -f -a "efficiency" -d 'Compare what the schemes cost, on paper and in this library'
complete -c vsctl -n "__fish_vsctl_using_subcommand redundancy; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "start" -d 'Check every chunk now'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "status" -d 'Show progress, last run and damage found on each node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "pause" -d 'Pause until resumed or started, even across restarts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "stop" -d 'End the pass under way; the next begins when it is due'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l wait -d 'Wait until every chunk was checked'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from start" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from pause" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from stop" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from help" -f -a "start" -d 'Check every chunk now'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show progress, last run and damage found on each node'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from help" -f -a "pause" -d 'Pause until resumed or started, even across restarts'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from help" -f -a "stop" -d 'End the pass under way; the next begins when it is due'
complete -c vsctl -n "__fish_vsctl_using_subcommand scrub; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -f -a "status" -d 'Show what is degraded, how far repair is, and what it waits for'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -f -a "start" -d 'Check all chunks for repair now'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -f -a "pause" -d 'Pause repair until resumed or started'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and not __fish_seen_subcommand_from status start pause resume help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from start" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from pause" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show what is degraded, how far repair is, and what it waits for'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from help" -f -a "start" -d 'Check all chunks for repair now'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from help" -f -a "pause" -d 'Pause repair until resumed or started'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand repair; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "start" -d 'Move misplaced data now'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "status" -d 'Show how far it is, and what it waits for'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "pause" -d 'Pause until resumed or started'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "stop" -d 'Stop until started, or until the layout changes'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from start" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from pause" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from stop" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from help" -f -a "start" -d 'Move misplaced data now'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show how far it is, and what it waits for'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from help" -f -a "pause" -d 'Pause until resumed or started'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from help" -f -a "stop" -d 'Stop until started, or until the layout changes'
complete -c vsctl -n "__fish_vsctl_using_subcommand rebalance; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "start" -d 'Start to compact now'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "status" -d 'Show progress and reclaimed space of each node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "pause" -d 'Pause until resumed or started, even across restarts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "stop" -d 'Stop the current run; none starts automatically for an hour'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and not __fish_seen_subcommand_from start status pause resume stop help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l garbage-percent -d 'Take superblocks with this much garbage [default: as the node is set]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from start" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from pause" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l node -d 'Ask this node [default: the one that answers]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from stop" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from help" -f -a "start" -d 'Start to compact now'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show progress and reclaimed space of each node'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from help" -f -a "pause" -d 'Pause until resumed or started, even across restarts'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from help" -f -a "stop" -d 'Stop the current run; none starts automatically for an hour'
complete -c vsctl -n "__fish_vsctl_using_subcommand compact; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "ls" -d 'List unfinished jobs'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "show" -d 'Show the progress of a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "logs" -d 'Show the events of a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "watch" -d 'Show progress until a job has ended'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "retry" -d 'Restart a failed or cancelled job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "cancel" -d 'Cancel a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "pause" -d 'Pause a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "resume" -d 'Resume a paused job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and not __fish_seen_subcommand_from ls show logs watch retry cancel pause resume help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s a -l all -d 'Include those that have finished'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from logs" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from watch" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from retry" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from cancel" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from pause" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from resume" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List unfinished jobs'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show the progress of a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "logs" -d 'Show the events of a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "watch" -d 'Show progress until a job has ended'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "retry" -d 'Restart a failed or cancelled job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "cancel" -d 'Cancel a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "pause" -d 'Pause a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "resume" -d 'Resume a paused job'
complete -c vsctl -n "__fish_vsctl_using_subcommand job; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -f -a "ls" -d 'List every setting with its default'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -f -a "get" -d 'Show one setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -f -a "set" -d 'Change a setting, at once and for all nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -f -a "reset" -d 'Reset a setting to its default'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and not __fish_seen_subcommand_from ls get set reset help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from reset" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List every setting with its default'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from help" -f -a "get" -d 'Show one setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from help" -f -a "set" -d 'Change a setting, at once and for all nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from help" -f -a "reset" -d 'Reset a setting to its default'
complete -c vsctl -n "__fish_vsctl_using_subcommand settings; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "failover" -d 'Kill the leader repeatedly and measure the failover time'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "chaos" -d 'Inject random faults under load and report which guarantees held'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "smart-vs-naive" -d 'Compare the player\'s schedulers on slow and failing networks'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "consensus" -d 'Show a chunk\'s quorum write and a Raft round, step by step'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "netem" -d 'List the network profiles of the labs'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "redundancy" -d 'Show what each scheme costs and survives'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and not __fish_seen_subcommand_from failover chaos smart-vs-naive consensus netem redundancy help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l times -d 'How many times' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l fault -d 'How to take the leader down' -r -f -a "kill\t'Kill the process'
freeze\t'Stop the process for a while'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l pause-max -d 'Longest acceptable stall of reads and writes' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from failover" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l seconds -d 'How long to inject faults, in seconds' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l minutes -d 'The same in minutes' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l seed -d 'Seed of the fault schedule [default: random]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l faults -d 'Kinds of faults [default: all of crash, freeze, partition, latency, loss, slow-disk, full-disk, read-error, memory, corrupt]' -r -f -a "crash\t'Kill nodes, then restart them'
freeze\t'Freeze nodes, then let them go on'
partition\t'Cut nodes off from the others'
latency\t'Delay messages between nodes'
loss\t'Drop packets between nodes'
slow-disk\t'Slow disks down'
full-disk\t'Let disks report that they are full'
read-error\t'Let reads from disks fail'
memory\t'Take memory away'
corrupt\t'Flip bits of stored chunks'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l video -d 'The MP4 file to upload copies of [default: one made with ffmpeg]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l pause-max -d 'Longest acceptable stall of reads and writes' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l recovery-max -d 'Longest acceptable recovery after a fault' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l i-know -d 'Allow clusters not started by `vsd dev`; they get load but no faults'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l keep -d 'Keep the uploaded videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from chaos" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l seeds -d 'Runs for each network; at least one for each trace' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l affected -d 'How many of the three nodes have the profile' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l traces -d 'A trace, or a folder of them [default: three built in]' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l real -d 'Also play a test video from the cluster through each profile [default: 60]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l serve -d 'Draw buffers and stalls in a browser [default: on a free port]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from smart-vs-naive" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l scenario -d 'What happens [default: normal, or with --serve each in turn]' -r -f -a "normal\t'One edit'
concurrent\t'Three edits at once, through different nodes'
node-failure\t'The leader is killed first'
conflict\t'Two edits at once that expect the same revision'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l serve -d 'Draw the steps in a browser [default: on a free port]' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from consensus" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from netem" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l size -d 'Size of the library' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l downtime -d 'How much of the time each node is down' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from redundancy" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "failover" -d 'Kill the leader repeatedly and measure the failover time'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "chaos" -d 'Inject random faults under load and report which guarantees held'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "smart-vs-naive" -d 'Compare the player\'s schedulers on slow and failing networks'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "consensus" -d 'Show a chunk\'s quorum write and a Raft round, step by step'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "netem" -d 'List the network profiles of the labs'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "redundancy" -d 'Show what each scheme costs and survives'
complete -c vsctl -n "__fish_vsctl_using_subcommand lab; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -f -a "run" -d 'Measure all targets, in about two minutes'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -f -a "ls" -d 'List the targets, and how each is measured'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -f -a "compare" -d 'Compare two reports'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and not __fish_seen_subcommand_from run ls compare help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l report -d 'Also write the results as JSON' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l junit -d 'Also write them as JUnit XML' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l players -d 'Players at the same time' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l seconds -d 'How long they play' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from run" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l tolerance -d 'A change of up to this many percent counts as none' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from compare" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "run" -d 'Measure all targets, in about two minutes'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List the targets, and how each is measured'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "compare" -d 'Compare two reports'
complete -c vsctl -n "__fish_vsctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -f -a "view" -d 'Show the value of every setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -f -a "get" -d 'Print the value of one setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -f -a "set" -d 'Set a default, or a value of one context'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -f -a "unset" -d 'Remove a default, or a value of one context'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -f -a "path" -d 'Print where the configuration file is'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and not __fish_seen_subcommand_from view get set unset path help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l origin -d 'Show where each value came from'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from view" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l for -d 'For this context only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from set" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l for -d 'For this context only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from unset" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from path" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from help" -f -a "view" -d 'Show the value of every setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from help" -f -a "get" -d 'Print the value of one setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from help" -f -a "set" -d 'Set a default, or a value of one context'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from help" -f -a "unset" -d 'Remove a default, or a value of one context'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from help" -f -a "path" -d 'Print where the configuration file is'
complete -c vsctl -n "__fish_vsctl_using_subcommand config; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -f -a "ls" -d 'List contexts, the current one marked'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -f -a "add" -d 'Add a context, or change its endpoints'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -f -a "use" -d 'Make a context the current one'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -f -a "accept" -d 'Accept the cluster that answers now as that of the context'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -f -a "rm" -d 'Remove a context'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and not __fish_seen_subcommand_from ls add use accept rm help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from ls" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l use -d 'Make it the current one'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from use" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from accept" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from rm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "ls" -d 'List contexts, the current one marked'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "add" -d 'Add a context, or change its endpoints'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "use" -d 'Make a context the current one'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "accept" -d 'Accept the cluster that answers now as that of the context'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "rm" -d 'Remove a context'
complete -c vsctl -n "__fish_vsctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l dynamic -d 'Complete ids, titles and contexts too'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand completions" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand man" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand version" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand consistency" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s C -l context -d 'Use this context of the configuration file' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s e -l endpoint -d 'Nodes to ask, HOST:PORT[,…]; the first to answer is used' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l token-file -d 'Read the token from this file, - for stdin' -r -F
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l timeout -d 'Give up after this long, as in 30s' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l color -d 'When to use colours' -r -f -a "auto\t'On a terminal, unless NO_COLOR is set or TERM is dumb'
always\t''
never\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s o -l output -d 'How to write results' -r -f -a "table\t'For people'
wide\t'For people, with every column'
json\t'One document; the stable contract'
jsonl\t'One JSON object a line'
yaml\t''
csv\t'With a header line, exact values'
name\t'Ids only'"
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l columns -d 'Show these columns or keys only' -r
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l progress -d 'How to show progress' -r -f -a "auto\t'Bars on a terminal, plain lines elsewhere'
bar\t''
plain\t'A line every five seconds'
json\t'An object a second'
none\t''"
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l stale -d 'Allow stale reads from the answering node'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s v -l verbose -d 'Log to stderr: -v steps, -vv calls, -vvv everything'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l json -d 'Same as -o json'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l no-headers -d 'Leave out the header line'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l bytes -d 'Exact sizes in tables'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l utc -d 'Exact times in tables, in UTC'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s y -l yes -d 'Skip confirmation prompts'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l no-input -d 'Never prompt; fail where a confirmation is needed'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -l dry-run -d 'Show what would be done, change nothing'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s q -l quiet -d 'Print ids only, and no messages'
complete -c vsctl -n "__fish_vsctl_using_subcommand options" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "upload" -d 'Upload videos, with the subtitles and other files beside them'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "import" -d 'Fetch videos, playlists and channels from the web'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "ls" -d 'List videos, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "find" -d 'Find videos by title, description, tags or file name'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "search" -d 'Search titles, chapters and subtitles; the best match is first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "search-index" -d 'Look at the search index, or build it again'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "show" -d 'Show a video: its source, tracks, redundancy'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "rm" -d 'Move videos to the trash; `restore` undoes it'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "mv" -d 'Move videos into a folder'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "folder" -d 'List and rename folders, and choose who sees them'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "series" -d 'List series and their episodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "playlist" -d 'Keep videos in ordered lists'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "live" -d 'Stream from OBS, ffmpeg or a browser into the library'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "chat" -d 'Read, write and moderate the messages beside a stream or a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "rename" -d 'Give a video another title'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "edit" -d 'Change a video\'s title, description, tags, kind or series'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "tag" -d 'Tag a video, or list all tags'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "trash" -d 'List the trash, or move videos to it'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "restore" -d 'Take videos out of the trash'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "purge" -d 'Remove videos for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "clip" -d 'Cut a part out of a video, without loss'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "download" -d 'Get the files of videos back, verified byte for byte'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "df" -d 'Show disk space: used, free, and what comes back when'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "status" -d 'Show the cluster, its nodes and its library on one screen'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "top" -d 'Watch nodes, jobs, viewers and events live'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "doctor" -d 'Check cluster, nodes and disks, and say what to do'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "logs" -d 'Show the last log lines of all nodes, or of one'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "events" -d 'Show what has happened in the cluster'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "sink" -d 'Send events to webhooks, RabbitMQ and Kafka'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "tier" -d 'Keep videos in a bucket of S3'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "backup" -d 'Copy the library into a folder or S3, and get it back'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "login" -d 'Log in to a library, with a token or a password'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "logout" -d 'End the session, and forget the token'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "share" -d 'Print a link that plays videos, a folder or a playlist'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "user" -d 'Manage accounts and their roles'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "group" -d 'Manage groups of accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "token" -d 'Make and revoke tokens for programs'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "audit" -d 'Show who changed what, and who was refused'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "video" -d 'Edit, restore and purge videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "track" -d 'Add and remove renditions, subtitles and posters'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "session" -d 'List, resume and cancel uploads in flight'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "chunk" -d 'List, show and verify the chunks that a node holds'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "node" -d 'List, add, drain and remove nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "layout" -d 'Show and plan how data is placed on nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "cluster" -d 'Show Raft members, transfer leadership, take snapshots'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "redundancy" -d 'Show and set how videos are replicated or erasure-coded'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "scrub" -d 'Verify all chunks on a node\'s disks, and show progress'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "repair" -d 'Repair missing and damaged chunks, and show progress'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "rebalance" -d 'Move data to match the current layout, and show progress'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "compact" -d 'Reclaim disk space of deleted chunks, and show progress'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "job" -d 'Show and control background jobs, such as repairs and moves'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "settings" -d 'Show and change cluster-wide settings'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "lab" -d 'Inject faults, compare schedulers, watch consensus'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "bench" -d 'Measure the cluster against its targets'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "config" -d 'Show and change vsctl\'s own configuration'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "context" -d 'Name clusters and choose between them'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "completions" -d 'Print a completion script for your shell'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "man" -d 'Write the manual pages into a folder'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "version" -d 'Print the version, with commit and date'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "consistency" -d 'A topic of `vsctl help`'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "options" -d 'A topic of `vsctl help`: the options of all commands'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and not __fish_seen_subcommand_from upload import ls find search search-index show rm mv folder series playlist live chat rename edit tag trash restore purge clip download df status top doctor logs events sink tier backup login logout share user group token audit video track session chunk node layout cluster redundancy scrub repair rebalance compact job settings lab bench config context completions man version consistency options help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from search-index" -f -a "status" -d 'Show the index that each node searches'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from search-index" -f -a "rebuild" -d 'Build a new index, while searches go on with the old one'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from folder" -f -a "ls" -d 'List folders, with the number of their videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from folder" -f -a "rename" -d 'Give a folder another name or place'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from folder" -f -a "viewers" -d 'Choose the accounts that see a folder'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from series" -f -a "ls" -d 'List the series, or the episodes of one in order'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "create" -d 'Make a playlist'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "ls" -d 'List playlists'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "show" -d 'List the videos of a playlist, in order'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "add" -d 'Add videos, at the end unless you name a place'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "mv" -d 'Move videos, to the end unless you name a place'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "rm" -d 'Take videos out; they stay in the library'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "set" -d 'Change its name, or who sees it'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from playlist" -f -a "delete" -d 'Delete a playlist and end its links; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "create" -d 'Schedule a stream, and print where to send and where to watch'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "ls" -d 'List the streams'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "show" -d 'Show its state and addresses, and why a publisher was disconnected'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "set" -d 'Change its start, or how long it waits for its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "break" -d 'Tell its viewers of a break, and keep it open through that'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "resume" -d 'End a break'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "end" -d 'End it now, which makes its video ready'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "rotate-key" -d 'Give it a new key, and disconnect its publisher'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "rm" -d 'Remove it; a recording stays. Asks first if it is live'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from live" -f -a "channel" -d 'Keep one key and one address for many streams'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chat" -f -a "ls" -d 'List them, the oldest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chat" -f -a "post" -d 'Write one'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chat" -f -a "rm" -d 'Delete one'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chat" -f -a "mute" -d 'Keep somebody from writing'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chat" -f -a "unmute" -d 'Let somebody write again'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chat" -f -a "mode" -d 'Choose who reads and writes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "add" -d 'Deliver the events from now on to a URL'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "ls" -d 'List the sinks with their lag and failures'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "set" -d 'Change a sink, and keep its position'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "test" -d 'Send one event of the type vstack.sink.test'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "pause" -d 'Stop delivering; events wait for as long as they are kept'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "resume" -d 'Go on after a pause, or retry at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "replay" -d 'Deliver events again, or pass over one that the receiver refuses'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from sink" -f -a "rm" -d 'Remove a sink; asks first if it is stopped while events wait'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "add" -d 'Try a bucket, and make it a tier'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "ls" -d 'List the tiers, and what lies in them'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "check" -d 'Try the store, and look for missing objects'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "set" -d 'Change how a tier is reached, or enter its secrets again'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "snapshot" -d 'Write the metadata to a tier, so that it survives a fire'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "claim" -d 'Let a recovered library write and delete there; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "give-up" -d 'Mark the videos of a store that is gone as damaged; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from tier" -f -a "rm" -d 'Remove a tier that has no videos'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "create" -d 'Copy what is new of videos, details, settings and accounts; resumes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "verify" -d 'Check every file of a backup against its SHA-256'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "ls" -d 'List the runs that a backup keeps, the newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "restore" -d 'Upload the videos of a backup that the library does not have'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "extract" -d 'Write the files of a backup into a folder, named by title'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "claim" -d 'Let a recovered library write to its backup; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "schedule" -d 'Have the cluster back itself up now, and each night'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from login" -f -a "approve" -d 'Log in the TV that shows this code'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from share" -f -a "ls" -d 'List links'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from share" -f -a "revoke" -d 'End a link at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "ls" -d 'List the accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "add" -d 'Add an account; a viewer unless --role says otherwise'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "invite" -d 'Print a link with which somebody chooses their password'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "set" -d 'Change role, password, quota, folders or display name'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "rm" -d 'Remove an account with its tokens and links; its videos stay'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "passwd" -d 'Change your own password, and end your other sessions'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from group" -f -a "ls" -d 'List the groups'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from group" -f -a "add" -d 'Add a group'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from group" -f -a "set" -d 'Change the members of a group'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from group" -f -a "rm" -d 'Remove a group; what only its members saw stays closed'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from token" -f -a "create" -d 'Print a new token'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from token" -f -a "ls" -d 'List tokens and sessions: yours, or as an admin everybody\'s'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from token" -f -a "revoke" -d 'End a token or a session at once'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from audit" -f -a "ls" -d 'List the audit log, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "ls" -d 'List videos, newest first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "show" -d 'Show a video: its source, tracks, redundancy'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "stats" -d 'Show a video\'s views and the time watched, by day'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "edit" -d 'Change a video\'s title, description, tags, kind or series'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "rm" -d 'Move videos to the trash; `restore` undoes it'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "restore" -d 'Take videos out of the trash'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "purge" -d 'Remove videos for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "replace" -d 'Give a video a corrected file'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "reprocess" -d 'Make the tracks of videos anew from their originals'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "viewers" -d 'Choose the accounts that see a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "owner" -d 'Give a video to another account'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "watched" -d 'Mark videos as watched by you, or not'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "mark" -d 'Mark an intro, a recap, credits or a sponsor'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from video" -f -a "skip" -d 'Choose the marks that your players skip by themselves'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from track" -f -a "ls" -d 'List the tracks of a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from track" -f -a "add" -d 'Make renditions or a transcript, or add subtitles or a poster'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from track" -f -a "rm" -d 'Remove a track; asks first unless it is a rendition'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from session" -f -a "ls" -d 'List uploads in flight'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from session" -f -a "resume" -d 'Resume an upload, even if another machine started it'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from session" -f -a "cancel" -d 'Cancel an upload and delete its data'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chunk" -f -a "ls" -d 'List what a node holds, or the chunks of a video in play order'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chunk" -f -a "show" -d 'Show where a node keeps one chunk'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from chunk" -f -a "verify" -d 'Read chunks from a node\'s disks and check every byte'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "ls" -d 'List nodes with their state, disk usage and latency'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "show" -d 'Show one node in detail'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "ping" -d 'Measure how fast nodes answer'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "add" -d 'Add a node: set its zone and weight, and wait until it holds its share'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "rm" -d 'Remove a node for good; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "drain" -d 'Move everything off a node'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "undrain" -d 'Return a drained node to service'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "set" -d 'Change a node\'s zone, or its share of the data'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "token" -d 'Print a token with which a new node joins'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from node" -f -a "hide" -d 'Leave a removed node out of lists'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from layout" -f -a "show" -d 'Show the nodes of the layout and their shares'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from layout" -f -a "plan" -d 'Show what would move if nodes were added, drained or reweighted'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from layout" -f -a "locate" -d 'Show which nodes should hold each chunk of a video'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from layout" -f -a "balance" -d 'Compare what nodes hold with what they should'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "status" -d 'Show the leader and every member\'s log position'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "watch" -d 'Follow the members until interrupted'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "members" -d 'List the members: who votes, who learns'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "transfer" -d 'Transfer leadership, or the only vote, to another node'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "snapshot" -d 'Make a snapshot of the metadata on every member, or on one'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "verify" -d 'Compare the metadata of all members after the same entry'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "accept-size" -d 'Go on with fewer nodes after a loss; asks first'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "explain" -d 'Say which failures the voters survive, and why'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "secure" -d 'Switch to TLS and accounts'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from cluster" -f -a "upgrade" -d 'Show the state of an upgrade, or make it final'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from redundancy" -f -a "show" -d 'Show the current and target redundancy of videos, and why'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from redundancy" -f -a "set" -d 'Set the redundancy of videos, overriding the policy'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from redundancy" -f -a "clear" -d 'Remove the override; the policy decides again'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from redundancy" -f -a "recommend" -d 'List videos whose redundancy differs from the target'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from redundancy" -f -a "efficiency" -d 'Compare what the schemes cost, on paper and in this library'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from scrub" -f -a "start" -d 'Check every chunk now'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from scrub" -f -a "status" -d 'Show progress, last run and damage found on each node'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from scrub" -f -a "pause" -d 'Pause until resumed or started, even across restarts'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from scrub" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from scrub" -f -a "stop" -d 'End the pass under way; the next begins when it is due'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from repair" -f -a "status" -d 'Show what is degraded, how far repair is, and what it waits for'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from repair" -f -a "start" -d 'Check all chunks for repair now'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from repair" -f -a "pause" -d 'Pause repair until resumed or started'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from repair" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from rebalance" -f -a "start" -d 'Move misplaced data now'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from rebalance" -f -a "status" -d 'Show how far it is, and what it waits for'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from rebalance" -f -a "pause" -d 'Pause until resumed or started'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from rebalance" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from rebalance" -f -a "stop" -d 'Stop until started, or until the layout changes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from compact" -f -a "start" -d 'Start to compact now'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from compact" -f -a "status" -d 'Show progress and reclaimed space of each node'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from compact" -f -a "pause" -d 'Pause until resumed or started, even across restarts'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from compact" -f -a "resume" -d 'Resume where it was paused'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from compact" -f -a "stop" -d 'Stop the current run; none starts automatically for an hour'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "ls" -d 'List unfinished jobs'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "show" -d 'Show the progress of a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "logs" -d 'Show the events of a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "watch" -d 'Show progress until a job has ended'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "retry" -d 'Restart a failed or cancelled job'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "cancel" -d 'Cancel a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "pause" -d 'Pause a job'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from job" -f -a "resume" -d 'Resume a paused job'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from settings" -f -a "ls" -d 'List every setting with its default'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from settings" -f -a "get" -d 'Show one setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from settings" -f -a "set" -d 'Change a setting, at once and for all nodes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from settings" -f -a "reset" -d 'Reset a setting to its default'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from lab" -f -a "failover" -d 'Kill the leader repeatedly and measure the failover time'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from lab" -f -a "chaos" -d 'Inject random faults under load and report which guarantees held'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from lab" -f -a "smart-vs-naive" -d 'Compare the player\'s schedulers on slow and failing networks'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from lab" -f -a "consensus" -d 'Show a chunk\'s quorum write and a Raft round, step by step'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from lab" -f -a "netem" -d 'List the network profiles of the labs'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from lab" -f -a "redundancy" -d 'Show what each scheme costs and survives'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "run" -d 'Measure all targets, in about two minutes'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "ls" -d 'List the targets, and how each is measured'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "compare" -d 'Compare two reports'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from config" -f -a "view" -d 'Show the value of every setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from config" -f -a "get" -d 'Print the value of one setting'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from config" -f -a "set" -d 'Set a default, or a value of one context'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from config" -f -a "unset" -d 'Remove a default, or a value of one context'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from config" -f -a "path" -d 'Print where the configuration file is'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "ls" -d 'List contexts, the current one marked'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "add" -d 'Add a context, or change its endpoints'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "use" -d 'Make a context the current one'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "accept" -d 'Accept the cluster that answers now as that of the context'
complete -c vsctl -n "__fish_vsctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "rm" -d 'Remove a context'
