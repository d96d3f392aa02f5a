#!/usr/bin/env bash
# Fails if the first pods that an update would stop are needed for the majority.
#   check-update.sh MEMBERS_FILE NEW_REPLICAS WAIT_SECONDS
# The file lists the members before the update. For a StatefulSet that the chart adopts, ADOPTED_MEMBERS lists them.
set -euo pipefail

members="${ADOPTED_MEMBERS:-}" replicas="$2"
if [ -f "$1" ]; then members="$(<"$1")"; fi

ids=() addresses='' is_serving=''
for member in $members; do
  address="${member#*/}"
  ids+=("${member%%=*}")
  addresses+="${addresses:+,}$address"
  if [ -z "$is_serving" ] && timeout 5 bash -c ": </dev/tcp/${address/://}" 2>/dev/null; then is_serving=yes; fi
done
if [ -z "$is_serving" ]; then
  echo "No member is serving, so the update interrupts nothing."
  exit 0
fi

# A rolling update starts with the last pod. Asking about that one alone lets a rollback replace it after a failed rollout.
stopping=("${ids[-1]}")
if [ "${#ids[@]}" -gt "$replicas" ]; then stopping=("${ids[@]:replicas}"); fi

while [ "${#stopping[@]}" -gt 0 ]; do
  status=0
  verdict="$(statehousectl --address "$addresses" cluster may-stop "${stopping[@]}" --wait "$3s" 2>&1)" || status=$?
  if ! [[ "$verdict" =~ "no voter is named "([a-z0-9-]+) ]]; then
    echo "$verdict"
    # Exit code 2 means that the majority is already lost; the update may be the repair.
    exit $((status == 2 ? 0 : status))
  fi
  # Growth can leave a listed pod unscheduled, and must then be reversible.
  echo "${BASH_REMATCH[1]} is not a voter, so it may stop."
  mapfile -t stopping < <(printf '%s\n' "${stopping[@]}" | grep -vx "${BASH_REMATCH[1]}")
done
