# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_vsd_global_optspecs
    string join \n h/help V/version
end

function __fish_vsd_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_vsd_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_vsd_using_subcommand
    set -l cmd (__fish_vsd_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c vsd -n "__fish_vsd_needs_command" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_needs_command" -s V -l version -d 'Print version'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "init" -d 'Prepare a new node, once: the first of a library, or one that joins'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "serve" -d 'Run a node'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "dev" -d 'Run a throwaway local cluster; its data is deleted on exit'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "check-config" -d 'Check a configuration file'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "healthcheck" -d 'Ask the node on this machine whether it is ready'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "admin-token" -d 'Print a new admin token; run it on the machine of a running node'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "new-key" -d 'Make a key for encryption at rest, or add the next one'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "lost-key" -d 'Let a stopped node go on after a key for encryption at rest was lost'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "fsck" -d 'Check the disks of a stopped node'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "inspect" -d 'Inspect superblocks and chunks on disk; safe while the node runs'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "snapshot" -d 'Save the metadata of a stopped node to a file, or start a new cluster from one'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "rejoin" -d 'Take a stopped node back that was removed or has lost its metadata'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "recover" -d 'Bring a library back from its disks, or from one node of a lost cluster'
complete -c vsd -n "__fish_vsd_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsd -n "__fish_vsd_using_subcommand init" -l join -d 'Join the cluster of these nodes instead of beginning a library' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l user -d 'Give the directories to this user, whom the service runs as' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l config -d 'Configuration file' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand init" -l role -d 'Of metadata, storage, uploader, gateway, worker, live' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l data-dir -d 'Where metadata and chunks are stored' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand init" -l listen -d 'Address and port to listen on' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l advertise -d 'Address that other nodes use for this one' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l zone -d 'Failure domain' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l token-file -d 'File with a token of `vsctl node token`' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand init" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand init" -l new -d 'Begin a library although another one was in the data directory'
complete -c vsd -n "__fish_vsd_using_subcommand init" -l insecure -d 'Listen off loopback without TLS and accounts'
complete -c vsd -n "__fish_vsd_using_subcommand init" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l config -d 'Configuration file' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l role -d 'Of metadata, storage, uploader, gateway, worker, live' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l data-dir -d 'Where metadata and chunks are stored' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l listen -d 'Address and port to listen on' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l advertise -d 'Address that other nodes use for this one' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l zone -d 'Failure domain' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l token-file -d 'File with a token of `vsctl node token`' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l join -d 'Join the cluster of these nodes with an empty data directory' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l dev-faults -d 'Accept faults from labs; the address of the `vsd dev` that started this node' -r
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l insecure -d 'Listen off loopback without TLS and accounts'
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l bootstrap -d 'Begin a library in an empty data directory, as `vsd init` does'
complete -c vsd -n "__fish_vsd_using_subcommand serve" -l new -d 'Begin it although another library was in that directory'
complete -c vsd -n "__fish_vsd_using_subcommand serve" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand dev" -l nodes -d 'Nodes to run, on consecutive ports' -r
complete -c vsd -n "__fish_vsd_using_subcommand dev" -l dir -d 'Where the data is; a temporary folder by default' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand dev" -l port -d 'Port of the first node' -r
complete -c vsd -n "__fish_vsd_using_subcommand dev" -l keep -d 'Keep the data on exit'
complete -c vsd -n "__fish_vsd_using_subcommand dev" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand check-config" -l print-effective -d 'Print every key with its value'
complete -c vsd -n "__fish_vsd_using_subcommand check-config" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l wait -d 'Keep asking for this long, as in 30s, while the node is not ready' -r
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l config -d 'Configuration file' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l role -d 'Of metadata, storage, uploader, gateway, worker, live' -r
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l data-dir -d 'Where metadata and chunks are stored' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l listen -d 'Address and port to listen on' -r
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l advertise -d 'Address that other nodes use for this one' -r
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l zone -d 'Failure domain' -r
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l token-file -d 'File with a token of `vsctl node token`' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -l insecure -d 'Listen off loopback without TLS and accounts'
complete -c vsd -n "__fish_vsd_using_subcommand healthcheck" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l config -d 'Configuration file' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l role -d 'Of metadata, storage, uploader, gateway, worker, live' -r
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l data-dir -d 'Where metadata and chunks are stored' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l listen -d 'Address and port to listen on' -r
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l advertise -d 'Address that other nodes use for this one' -r
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l zone -d 'Failure domain' -r
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l token-file -d 'File with a token of `vsctl node token`' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -l insecure -d 'Listen off loopback without TLS and accounts'
complete -c vsd -n "__fish_vsd_using_subcommand admin-token" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand new-key" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l config -d 'Configuration file' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l role -d 'Of metadata, storage, uploader, gateway, worker, live' -r
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l data-dir -d 'Where metadata and chunks are stored' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l listen -d 'Address and port to listen on' -r
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l advertise -d 'Address that other nodes use for this one' -r
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l zone -d 'Failure domain' -r
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l token-file -d 'File with a token of `vsctl node token`' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l dry-run -d 'Only say what would be set aside'
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -l insecure -d 'Listen off loopback without TLS and accounts'
complete -c vsd -n "__fish_vsd_using_subcommand lost-key" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -l config -d 'Configuration file of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -l data-dir -d 'Data directory of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -l deep -d 'Read every chunk from the disk and check its CRC-32C and SHA-256'
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -l fix -d 'Fix what can be fixed safely'
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -l json -d 'Write one JSON document'
complete -c vsd -n "__fish_vsd_using_subcommand fsck" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and not __fish_seen_subcommand_from superblock chunk help" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and not __fish_seen_subcommand_from superblock chunk help" -f -a "superblock" -d 'Show what is in a superblock file'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and not __fish_seen_subcommand_from superblock chunk help" -f -a "chunk" -d 'Show every record of a chunk, and which one is live'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and not __fish_seen_subcommand_from superblock chunk help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from superblock" -l config -d 'Configuration file of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from superblock" -l data-dir -d 'Data directory of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from superblock" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from superblock" -l json -d 'Write one JSON document'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from superblock" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from chunk" -l asset -d 'Only the chunk of this asset' -r
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from chunk" -l config -d 'Configuration file of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from chunk" -l data-dir -d 'Data directory of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from chunk" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from chunk" -l json -d 'Write one JSON document'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from chunk" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from help" -f -a "superblock" -d 'Show what is in a superblock file'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from help" -f -a "chunk" -d 'Show every record of a chunk, and which one is live'
complete -c vsd -n "__fish_vsd_using_subcommand inspect; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and not __fish_seen_subcommand_from save load info help" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and not __fish_seen_subcommand_from save load info help" -f -a "save" -d 'Write the metadata of a stopped node into a new file'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and not __fish_seen_subcommand_from save load info help" -f -a "load" -d 'Create a single-node cluster from a snapshot, in an empty data directory'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and not __fish_seen_subcommand_from save load info help" -f -a "info" -d 'Read a whole file, check it, and say what is in it'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and not __fish_seen_subcommand_from save load info help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l config -d 'Configuration file of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l data-dir -d 'Data directory of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l json -d 'Write one JSON document'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from save" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l key-file -d 'The key of the tier, or of its snapshots' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l config -d 'Configuration file of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l data-dir -d 'Data directory of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l older -d 'Take the snapshot before the newest; twice for the one before'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l accept-loss -d 'Load it although the chunk directories have a newer journal'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -l dry-run -d 'Say what would be done, and change nothing'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from load" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l url -d 'Server: http[s]://HOST[:PORT] [default: AWS]' -r
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l region -d 'The bucket\'s region [default: us-east-1]' -r
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l credentials-file -d 'Keys in AWS\'s form [default: AWS_* variables]' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l ca-file -d 'Trust the authorities in this PEM file for TLS' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l key-file -d 'The key of the tier, or of its snapshots' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l older -d 'Take the snapshot before the newest; twice for the one before'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -l json -d 'Write one JSON document'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from info" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "save" -d 'Write the metadata of a stopped node into a new file'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "load" -d 'Create a single-node cluster from a snapshot, in an empty data directory'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "info" -d 'Read a whole file, check it, and say what is in it'
complete -c vsd -n "__fish_vsd_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l config -d 'Configuration file' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l role -d 'Of metadata, storage, uploader, gateway, worker, live' -r
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l data-dir -d 'Where metadata and chunks are stored' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l listen -d 'Address and port to listen on' -r
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l advertise -d 'Address that other nodes use for this one' -r
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l zone -d 'Failure domain' -r
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l token-file -d 'File with a token of `vsctl node token`' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -l insecure -d 'Listen off loopback without TLS and accounts'
complete -c vsd -n "__fish_vsd_using_subcommand rejoin" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l from-disks -d 'Rebuild the metadata from these chunk directories [default: the configured ones]' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l user -d 'Give the files to this user, whom the service runs as' -r
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l config -d 'Configuration file of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l data-dir -d 'Data directory of the node' -r -F
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l set -d 'Set any other key of the configuration' -r
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l accept-loss -d 'Go on although changes or directories may be missing'
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l force-new-cluster -d 'Turn this node into a single-node cluster, keeping its data'
complete -c vsd -n "__fish_vsd_using_subcommand recover" -l dry-run -d 'Show what would be done and lost, and change nothing'
complete -c vsd -n "__fish_vsd_using_subcommand recover" -s y -l yes -d 'Do not ask for confirmation'
complete -c vsd -n "__fish_vsd_using_subcommand recover" -s h -l help -d 'Print help'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "init" -d 'Prepare a new node, once: the first of a library, or one that joins'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "serve" -d 'Run a node'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "dev" -d 'Run a throwaway local cluster; its data is deleted on exit'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "check-config" -d 'Check a configuration file'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "healthcheck" -d 'Ask the node on this machine whether it is ready'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "admin-token" -d 'Print a new admin token; run it on the machine of a running node'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "new-key" -d 'Make a key for encryption at rest, or add the next one'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "lost-key" -d 'Let a stopped node go on after a key for encryption at rest was lost'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "fsck" -d 'Check the disks of a stopped node'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "inspect" -d 'Inspect superblocks and chunks on disk; safe while the node runs'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "snapshot" -d 'Save the metadata of a stopped node to a file, or start a new cluster from one'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "rejoin" -d 'Take a stopped node back that was removed or has lost its metadata'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "recover" -d 'Bring a library back from its disks, or from one node of a lost cluster'
complete -c vsd -n "__fish_vsd_using_subcommand help; and not __fish_seen_subcommand_from init serve dev check-config healthcheck admin-token new-key lost-key fsck inspect snapshot rejoin recover help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c vsd -n "__fish_vsd_using_subcommand help; and __fish_seen_subcommand_from inspect" -f -a "superblock" -d 'Show what is in a superblock file'
complete -c vsd -n "__fish_vsd_using_subcommand help; and __fish_seen_subcommand_from inspect" -f -a "chunk" -d 'Show every record of a chunk, and which one is live'
complete -c vsd -n "__fish_vsd_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "save" -d 'Write the metadata of a stopped node into a new file'
complete -c vsd -n "__fish_vsd_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "load" -d 'Create a single-node cluster from a snapshot, in an empty data directory'
complete -c vsd -n "__fish_vsd_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "info" -d 'Read a whole file, check it, and say what is in it'
