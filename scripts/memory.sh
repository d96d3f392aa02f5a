# Sizes a node's memory from the limit of its control group. Sourced by statehoused, because the heap is fixed when the JVM starts.
# shellcheck shell=bash

readonly MEMORY_MIN_MIB=1024
# For classes, compiled code, thread stacks, the collector and compactions.
readonly MEMORY_RESERVE_MIB=256

# limit_files PROC: prints the files that may limit this process's memory: its cgroup's and the visible ancestors', in v1 and v2.
limit_files() {
  local controllers group root mount rest file path
  while IFS=: read -r _ controllers group; do
    case ",$controllers," in ,, | *,memory,*) ;; *) continue ;; esac
    while read -r _ _ _ root mount rest; do
      case "$controllers: $rest," in
        :*' - cgroup2 '*) file=memory.max ;;
        *memory*:*' - cgroup '*,memory,*) file=memory.limit_in_bytes ;;
        *) continue ;;
      esac
      # A container may have only its own part of the hierarchy mounted.
      root="${root%/}"
      case "$group" in "$root"/*) path="${group#"$root"}" ;; *) path='' ;; esac
      while [ -n "$path" ]; do
        printf '%s\n' "$mount$path/$file"
        path="${path%/*}"
      done
      printf '%s\n' "$mount/$file"
    done <"$1/self/mountinfo"
  done <"$1/self/cgroup"
}

# memory_limit_mib PROC: prints the lowest limit, or nothing if none is below the machine's memory.
memory_limit_mib() {
  local machine_kib lowest='' file bytes
  [ -r "$1/self/cgroup" ] && [ -r "$1/self/mountinfo" ] && [ -r "$1/meminfo" ] || return 0
  read -r _ machine_kib _ <"$1/meminfo"
  while IFS= read -r file; do
    if [ -r "$file" ] && read -r bytes <"$file" && [[ "$bytes" =~ ^[0-9]{1,18}$ ]] &&
      [ "$bytes" -le "${lowest:-$((machine_kib << 10))}" ]; then lowest="$bytes"; fi
  done < <(limit_files "$1")
  if [ -n "$lowest" ]; then printf '%s\n' $((lowest >> 20)); fi
}

# memory_flags LIMIT_MIB FLAGS: prints JVM flags for the limit, which may be empty, except those that the user's FLAGS replace.
memory_flags() {
  local limit="$1" own="$2" shared heap
  if [ -n "$limit" ] || [ "${STATEHOUSE_DEDICATED:-}" = 1 ]; then unless_given "$own" -XX:MaxRAMPercentage=50; fi
  [ -n "$limit" ] || return 0
  shared=$(((limit > MEMORY_MIN_MIB ? limit : MEMORY_MIN_MIB) - MEMORY_RESERVE_MIB))
  unless_given "$own" "-Dstatehouse.rocksdb.cache.mib=$((shared / 14))"
  unless_given "$own" "-Dstatehouse.rocksdb.memtables.mib=$((shared / 14 < 256 ? shared / 14 : 256))"
  # A node's buffers grow with its heap, so whoever sizes the heap also answers for direct memory and the total.
  case "$own" in *-Xm[sx]* | *HeapSize=* | *-XX:MaxRAM*) return 0 ;; esac
  if [ "$limit" -lt "$MEMORY_MIN_MIB" ]; then
    # The program decides, because only a serving node needs the minimum.
    printf '%s\n' "-Dstatehouse.memory.limit.mib=$limit" "-Dstatehouse.memory.min.mib=$MEMORY_MIN_MIB"
    return 0
  fi
  heap=$((shared * 4 / 7))
  printf '%s\n' "-Xmx$((heap < limit / 2 ? heap : limit / 2))m"
  unless_given "$own" "-XX:MaxDirectMemorySize=$((shared / 4))m"
}

# unless_given FLAGS NAME=VALUE: prints the flag unless FLAGS sets it. On the command line, it would override JAVA_TOOL_OPTIONS.
unless_given() {
  case "$1" in *"${2%%=*}="*) ;; *) printf '%s\n' "$2" ;; esac
}
