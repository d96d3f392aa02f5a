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

ask() {
  status=0
  verdict="$(statehousectl --address "$addresses" cluster may-stop "${stopping[@]}" --wait "$1s" 2>&1)" || status=$?
}
ask "$3"

# Growth can leave a listed pod unscheduled, and must then be reversible.
if [[ "$verdict" =~ "must name voters, which are "([a-z0-9, -]+) ]]; then
  mapfile -t stopping < <(printf '%s\n' "${stopping[@]}" | grep -Ex "${BASH_REMATCH[1]//, /|}")
  if [ "${#stopping[@]}" = 0 ]; then
    echo "The first pods to stop are not voters."
    exit 0
  fi
  ask "$3"
fi

echo "$verdict"
# Exit code 2 means that the majority is already lost; the update may be the repair.
exit $((status == 2 ? 0 : status))
