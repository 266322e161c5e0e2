# Completion of vsctl for fish. The program finds the candidates.

function __vsctl_complete
    set -l program (string replace -r '^~/' $HOME/ -- (commandline -opc)[1])
    set -l answer (env VS_COMPLETE=fish $program --complete (commandline -pc | string collect) 2>/dev/null)
    if test "$answer[1]" = files
        # fish completes files for a command that it does not know.
        complete --do-complete "__vsctl_files "(commandline -tc)
    else
        string join -- \n $answer[2..]
    end
end

complete --command vsctl --no-files --keep-order --arguments '(__vsctl_complete)'
