#compdef PROGRAM
# Completion of PROGRAM for zsh. The program finds the candidates.

_PROGRAM() {
  local -a answer whole partial
  answer=("${(@f)$(VS_COMPLETE=zsh ${(Q)words[1]/#\~\//$HOME/} --complete "${(j: :)words[1,CURRENT]}" 2>/dev/null)}")
  if [[ $answer[1] == files ]]; then
    compset -P '--*='
    _files
    return
  fi

  # No space follows a folder, or the key of a filter.
  shift answer
  partial=(${(M)answer:#*[/=]})
  whole=(${answer:#*[/=]})
  _describe -V value whole -M 'm:{a-zA-Z}={A-Za-z} l:|=*' -- partial -M 'm:{a-zA-Z}={A-Za-z}' -S ''
}

# When the file is autoloaded, it has to answer the first tab too.
if [[ $funcstack[1] == _PROGRAM && $zsh_eval_context[-1] != file ]]; then
  _PROGRAM "$@"
else
  compdef _PROGRAM PROGRAM
fi
