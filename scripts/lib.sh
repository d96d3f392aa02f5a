# Shared by the scripts beside it: where things are, which Java runs them, how a command starts.
# Works with bash 3.2 (macOS) and later; needs nothing but a JDK.

set -euo pipefail

readonly JAVA_MIN=25

# The flags of `jvm.flags` in pom.xml: they silence the warnings about native code and Unsafe.
readonly JVM_FLAGS=(
  -XX:+IgnoreUnrecognizedVMOptions
  --enable-native-access=ALL-UNNAMED
  --sun-misc-unsafe-memory-access=allow
)

# The root is the project's in a clone, and the unpacked directory in a distribution.
STATEHOUSE_ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)"
readonly STATEHOUSE_ROOT

say() { printf '%s\n' "$*" >&2; }

die() {
  say "statehouse: $*"
  exit 1
}

# print_help FILE: prints the comment at the head of a script, which is its help.
print_help() { sed -n '2,/^[^#]/{/^[^#]/d;s/^# \{0,1\}//;p;}' "$1"; }

# asks_for_help ARGUMENT...: whether one of them asks for help. What stands behind -- is no question.
asks_for_help() {
  local word
  for word in "$@"; do
    case "$word" in
      --) return 1 ;;
      -h | --help) return 0 ;;
    esac
  done
  return 1
}

# help_if_asked ARGUMENT...: a script that is asked for help does nothing else.
help_if_asked() {
  if asks_for_help "$@"; then
    print_help "$0"
    exit 0
  fi
}

# help_of_unbuilt ARGUMENT...: what a program that is not built yet can say of itself, for help must not begin to build.
help_of_unbuilt() {
  if asks_for_help "$@"; then
    print_help "$0"
    say "(not built yet; ./scripts/build, and it tells more)"
    exit 0
  fi
}

# take_no_more ARGUMENT...: refuses the first argument that a script does not know.
take_no_more() {
  if [ $# -gt 0 ]; then
    say "$(basename "$0"): unknown argument '$1'; see $0 --help"
    exit 64
  fi
}

# unquoted VARIABLE: prints what a variable of the environment says, without the quotes around it, which lists of Compose and
# Docker's --env-file keep, and without the line ends of Windows.
unquoted() {
  local text="${!1:-}"
  text="${text//$'\r'/}"
  case "$text" in
    \"*\" | \'*\')
      text="${text#?}"
      text="${text%?}"
      ;;
  esac
  printf '%s\n' "$text"
}

# What a user has exported to call another cluster is not meant for the nodes of this machine: they would take a client's
# certificate for theirs.
forget_other_cluster() {
  unset STATEHOUSE_ADDRESS STATEHOUSE_ADDR STATEHOUSE_URL STATEHOUSE_TLS STATEHOUSE_TLS_CA STATEHOUSE_TLS_CERT STATEHOUSE_TLS_KEY
}

# Tells the programs that follow where the cluster of this machine is, and its authority and token if it was started with them.
name_local_cluster() {
  local file="${STATEHOUSE_CLUSTER_DIR:-$STATEHOUSE_ROOT/.statehouse}/client.env" port name value
  forget_other_cluster
  port="$(whole_number STATEHOUSE_API_PORT 50051)"
  export STATEHOUSE_ADDRESS="127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))"
  if [ -r "$file" ]; then
    unset STATEHOUSE_TOKEN
    while IFS='=' read -r name value; do export "$name=$value"; done <"$file"
  fi
}

# whole_number VARIABLE DEFAULT: prints what a variable of the environment says, or the default.
whole_number() {
  local text="${!1:-$2}"
  case "$text" in
    *[!0-9]* | 0?*) die "$1 is '$text'; it must be a whole number, such as $2" ;;
  esac
  printf '%s\n' "$text"
}

# Whether the locale that programs get from here is a UTF-8 one, and is installed: then this letter of three bytes is one.
has_utf8() {
  local letter=$'\xe2\x82\xac'
  [ "${#letter}" -eq 1 ]
}

# Java decodes arguments, variables and file names by the locale, and cron, systemd and containers set none. Every text here is
# UTF-8, so without such a locale one is chosen. On macOS Java needs none.
use_utf8() {
  local locale
  if has_utf8; then return 0; fi
  for locale in C.UTF-8 en_US.UTF-8 other; do
    if [ "$locale" = other ]; then locale="$(locale -a 2>/dev/null | sed -n '/[uU][tT][fF]-*8$/{p;q;}')"; fi
    { export LC_ALL="$locale"; } 2>/dev/null
    if has_utf8; then return 0; fi
  done
  unset LC_ALL
}
use_utf8

is_clone() { [ -f "$STATEHOUSE_ROOT/pom.xml" ]; }

# The jars that run: assembled by scripts/build in a clone, shipped in a distribution.
distribution() {
  if is_clone; then
    printf '%s\n' "${STATEHOUSE_DIST:-$STATEHOUSE_ROOT/dist}"
  else
    printf '%s\n' "$STATEHOUSE_ROOT"
  fi
}

# Prints the major version of the JDK in a directory. Its release file tells sooner than a JVM that is started to ask.
java_major() {
  local version=''
  [ -x "$1/bin/java" ] || return 1
  if [ -f "$1/release" ]; then version="$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$1/release")"; fi
  if [ -z "$version" ]; then version="$("$1/bin/java" -version 2>&1 | awk -F '"' '/ version "/ && !told { print $2; told = 1 }')"; fi
  version="${version#1.}"
  version="${version%%[.+-]*}"
  case "$version" in
    '' | *[!0-9]*) return 1 ;;
  esac
  printf '%s\n' "$version"
}

# Every place a JDK is usually found, the one the user chose first.
jdk_candidates() {
  local on_path
  if [ -n "${JAVA_HOME:-}" ]; then printf '%s\n' "$JAVA_HOME"; fi
  if on_path="$(command -v javac)" || on_path="$(command -v java)"; then
    dirname "$(dirname "$(readlink -f "$on_path")")"
  fi
  local home
  for home in \
    /usr/lib/jvm/* \
    /usr/java/* \
    /opt/java/* \
    /opt/jdk* \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* \
    "${HOME:-/nonexistent}"/.jdks/* \
    "${HOME:-/nonexistent}"/.asdf/installs/java/* \
    "${HOME:-/nonexistent}"/.local/share/mise/installs/java/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-/nonexistent}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    if [ -d "$home" ]; then printf '%s\n' "$home"; fi
  done
}

# Prints the home of the first JDK that is new enough and can compile.
find_jdk() {
  local home major
  while IFS= read -r home; do
    major="$(java_major "$home")" || continue
    if [ "$major" -ge "$JAVA_MIN" ] && [ -x "$home/bin/javac" ]; then
      printf '%s\n' "$home"
      return 0
    fi
  done <<CANDIDATES
$(jdk_candidates)
CANDIDATES
  return 1
}

require_jdk() {
  find_jdk && return 0
  say "statehouse: no JDK $JAVA_MIN or newer was found (JAVA_HOME, PATH, /usr/lib/jvm, SDKMAN and the like)."
  say "Install one; it need not become the default. For example:"
  say "  Debian 13, Ubuntu:  sudo apt-get install openjdk-25-jdk-headless"
  say "  Fedora:             sudo dnf install java-25-openjdk-devel"
  say "  macOS:              brew install openjdk@25"
  say "  anywhere:           https://sdkman.io, then: sdk install java 25-tem"
  exit 1
}

# Whether there are npm and a Node for what is written in TypeScript.
has_node() {
  local major
  command -v npm >/dev/null || return 1
  IFS=. read -r major _ <<<"$(node --version 2>/dev/null)"
  major="${major#v}"
  [ "${major:-0}" -ge 26 ]
}

require_node() {
  has_node && return 0
  say "statehouse: Node 26 or newer and npm are needed for what is written in TypeScript."
  say "Install nodejs and npm. Where that Node is older, as in Debian, add another one for this clone:"
  say "  npm install --prefix target/node node@26 npm@11 && export PATH=\"\$PWD/target/node/node_modules/.bin:\$PATH\""
  exit 1
}

# Prints the home of the Java that runs the programs: the distribution's own, or a JDK that was found.
runtime_home() {
  local own
  own="$(distribution)/runtime"
  if [ -x "$own/bin/java" ]; then
    printf '%s\n' "$own"
  else
    require_jdk
  fi
}

# Prints the class path of a program in the order its list gives.
class_path() {
  local dist list jar path=''
  dist="$(distribution)"
  list="$dist/lib/$1.classpath"
  [ -f "$list" ] || die "$dist holds no built Statehouse; run ./scripts/build first"
  while IFS= read -r jar; do
    path="$path:$dist/lib/$jar"
  done <"$list"
  printf '%s\n' "${path#:}"
}

# copy_manual FOLDER: copies the manual for those who have the programs without the sources. The scripts are in bin there, the class
# path of the client is in lib, and files beside the manual are named instead of linked.
copy_manual() {
  local page
  cp -R "$STATEHOUSE_ROOT/docs" "$1/"
  for page in "$STATEHOUSE_ROOT"/docs/*.md; do
    sed -E -e 's#/scripts/(statehoused|statehousectl|cluster|certs|demo|quickstart|warm)#/bin/\1#g' \
      -e 's#dist/client\.args#lib/client.args#g' -e 's#PWD/scripts:#PWD/bin:#' -e '/^[$] \.\/scripts\/build$/d' \
      -e 's,\[([^]]*)\]\(\.\./([^)#]*)[^)]*\),\1 (`\2` in the sources),g' "$page" >"$1/docs/${page##*/}"
  done
}

# native_library [SYSTEM]: prints which of RocksDB's native libraries runs here, or on another system.
native_library() {
  case "${1:-$(uname -s)-$(uname -m)}" in
    Linux-x86_64) printf '%s\n' librocksdbjni-linux64.so ;;
    Linux-aarch64) printf '%s\n' librocksdbjni-linux-aarch64.so ;;
    Darwin-x86_64) printf '%s\n' librocksdbjni-osx-x86_64.jnilib ;;
    Darwin-arm64) printf '%s\n' librocksdbjni-osx-arm64.jnilib ;;
    *) return 1 ;;
  esac
}

# The archive that scripts/warm makes of what a program loads at its start. Each Java needs its own.
startup_archive() { printf '%s/run/%s-java%s.archive\n' "$(distribution)" "$1" "$(java_major "$2")"; }

# Prints the flags that make a program's archive (make FILE) or use it (use FILE), silent where it does not fit.
archive_flags() {
  # The JVM would also cache machine code for this CPU, and run it unchecked on one that lacks its instructions. Images and home
  # directories are shared between machines.
  printf '%s\n' -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching
  case "$1" in
    make) printf '%s\n' "-XX:AOTCacheOutput=$2" ;;
    use) printf '%s\n' "-XX:AOTCache=$2" '-Xlog:disable' '-Xlog:all=error:stderr' '-Xlog:aot*=off:stderr' '-Xlog:cds*=off:stderr' ;;
  esac
}

# Prints the path of this installation's AOT cache in the user's cache directory. Fails if it has no use for one: a checkout and
# a warmed installation have their own archive.
user_startup_cache() {
  local directory="${XDG_CACHE_HOME:-}" runtime="$STATEHOUSE_ROOT/runtime" major key
  if is_clone || ! major="$(java_major "$runtime")" ||
    [ -f "$STATEHOUSE_ROOT/run/statehoused-java$major.archive" ]; then return 1; fi
  if [ -z "$directory" ]; then
    [ -n "${HOME:-}" ] || return 1
    if [ "$(uname -s)" = Darwin ]; then directory="$HOME/Library/Caches"; else directory="$HOME/.cache"; fi
  fi
  # The JVM accepts a cache only for the jars that it was made from.
  key="$(LC_ALL=C TZ=UTC ls -gno "$STATEHOUSE_ROOT"/lib/*.jar "$runtime/lib/modules" | awk '{ $1 = $2 = ""; print }' | cksum)"
  printf '%s/statehouse/statehoused-%s.aot\n' "$directory" "${key%% *}"
}

# run_java NAME MAIN-CLASS ARGUMENT…: becomes the program. The jars travel in the environment, so that process lists stay
# readable; the symbolic link gives the process its name where the system names it after the file.
run_java() {
  local name="$1" process="$1" java_home java link_dir archive flags=() flag mask
  shift
  java_home="$(runtime_home)"
  java="$java_home/bin/java"
  if [ -n "${STATEHOUSE_ARCHIVE:-}" ]; then
    # A training run is not to be mistaken for a node.
    process=statehouse-warm
  elif [ -x "$java_home/bin/$name" ]; then
    # Wheels and npm packages cannot contain links, so they have a copy of the launcher.
    java="$java_home/bin/$name"
  elif [ "$(uname -s)" = Linux ]; then
    link_dir="$(distribution)/run"
    if [ ! "$link_dir/$name" -ef "$java" ] && mkdir -p "$link_dir" 2>/dev/null; then
      ln -s "$java" "$link_dir/.$name.$$" 2>/dev/null && mv -f "$link_dir/.$name.$$" "$link_dir/$name" 2>/dev/null || true
    fi
    if [ "$link_dir/$name" -ef "$java" ]; then java="$link_dir/$name"; fi
  fi
  archive="${startup_cache:-$(startup_archive "$name" "$java_home")}"
  if [ -n "${STATEHOUSE_ARCHIVE:-}" ]; then
    while IFS= read -r flag; do flags+=("$flag"); done < <(archive_flags make "$STATEHOUSE_ARCHIVE")
  elif [ -f "$archive" ] && [ -z "$(find "$(distribution)/lib" -name '*.jar' -newer "$archive" -print | sed -n 1p)" ]; then
    # One that is older than a jar would run the classes of before.
    while IFS= read -r flag; do flags+=("$flag"); done < <(archive_flags use "$archive")
  fi
  CLASSPATH="$(class_path "$name")"
  export CLASSPATH
  # What a program writes is data, so it is for its owner alone unless STATEHOUSE_UMASK says more; the archive that it makes for its start is for everybody.
  if [ -z "${STATEHOUSE_ARCHIVE:-}" ]; then
    mask="$(unquoted STATEHOUSE_UMASK)"
    umask "${mask:-077}"
  fi
  exec -a "$process" "$java" ${flags[@]+"${flags[@]}"} "$@"
}

# sources_are_older_than STAMP: whether nothing that a build reads has changed since the file was made.
sources_are_older_than() {
  [ -f "$1" ] || return 1
  local newer
  newer="$(find "$STATEHOUSE_ROOT" \
    \( -name .git -o -name target -o -name dist -o -name .statehouse \) -prune -o \
    -type f \( -path '*/src/main/*' -o -name pom.xml \) -newer "$1" -print 2>/dev/null | sed -n 1p)"
  [ -z "$newer" ]
}

# The Maven of the wrapper on the JDK that was found, with Maven's own warnings about newer Javas silenced.
maven() {
  JAVA_HOME="$(require_jdk)" || exit 1
  export JAVA_HOME
  # What `statehousectl version` answers. Sources without their repository, as in a container, have only GIT_SHA to name it.
  local sha
  sha="$(git -C "$STATEHOUSE_ROOT" rev-parse HEAD 2>/dev/null)" || sha="${GIT_SHA:-unknown}"
  # The breadth-first collector downloads POMs in parallel, which shortens a first build.
  MAVEN_OPTS="${JVM_FLAGS[*]} ${MAVEN_OPTS:-}" "$STATEHOUSE_ROOT/mvnw" -f "$STATEHOUSE_ROOT/pom.xml" -B -Dgit.sha="$sha" \
    -Daether.dependencyCollector.impl=bf -Dmaven.source.skip=true "$@"
}

# Newer sources do not rebuild here: a command that is asked something should answer it.
build_if_missing() {
  if is_clone && [ ! -f "$(distribution)/lib/statehoused.classpath" ]; then
    help_of_unbuilt "$@"
    "$STATEHOUSE_ROOT/scripts/build"
  fi
}

# Sets STATEHOUSE_DIST to the server that a demo runs, in the order that the Python client uses: the one that is named there, the
# statehouse-server wheel if PYTHON has it, or the checkout's, which is built if necessary.
choose_server() {
  if [ -z "${STATEHOUSE_DIST:-}" ]; then
    STATEHOUSE_DIST="$("${PYTHON:-python3}" -c 'import statehouse_server; print(statehouse_server.HOME)' 2>/dev/null)" || STATEHOUSE_DIST=''
  fi
  build_if_missing
  STATEHOUSE_DIST="$(distribution)"
  export STATEHOUSE_DIST
}

# Builds Statehouse and what cluster-tests runs on it, if sources changed, in a directory of the harness's own, and leads the
# class path there.
build_harness() {
  STATEHOUSE_DIST="$STATEHOUSE_ROOT/cluster-tests/target/dist"
  export STATEHOUSE_DIST
  local stamp="$STATEHOUSE_DIST/.harness"
  if ! sources_are_older_than "$stamp"; then
    say "Building Statehouse and $1 ..."
    mkdir -p "$STATEHOUSE_DIST"
    : >"$stamp.building"
    maven -q -Dquick -DskipTests -pl cluster-tests -am package >&2
    "$STATEHOUSE_ROOT/scripts/build" --assemble --warm
    # What changed while it was being built is newer than the stamp.
    mv -f "$stamp.building" "$stamp"
  fi
  CLASSPATH="$STATEHOUSE_ROOT/cluster-tests/target/classes:$(cat "$STATEHOUSE_ROOT/cluster-tests/target/runtime.classpath")"
  export CLASSPATH
}
