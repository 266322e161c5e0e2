# Completion of PROGRAM for bash. The program finds the candidates, and quotes them.
# shellcheck shell=bash

_PROGRAM() {
  local answer
  mapfile -t answer < <(VS_COMPLETE=bash "${1/#\~\//$HOME/}" --complete "${COMP_LINE:0:COMP_POINT}" "$2" "$COMP_TYPE" 2>/dev/null)
  COMPREPLY=("${answer[@]:1}")

  if [[ ${answer[0]-} == files ]]; then
    compopt -o default
  elif [[ ${COMPREPLY[0]-} == *[/=] ]]; then
    compopt -o nospace
  fi
}

complete -F _PROGRAM PROGRAM
