# Read by compose-test, whose functions and image it uses: runs the pods of the Kubernetes manifest as containers, with the
# environment, the user, the certificates and the volumes that it gives them, in a network where a name resolves only while its
# container runs, and where a container that is made anew has another address.

readonly PODS="statehouse-0 statehouse-1 statehouse-2"
readonly SERVICE=statehouse.default.svc.cluster.local
pods_network="$project-pods"
pods_started=''
pods_bootstrap="$(openssl rand -hex 32)"
pods_token=''

# environment_of POD: NAME=VALUE of each variable that the manifest gives its container.
environment_of() {
  awk '
    function say(name, value) { gsub(/^"|"$/, "", value); print name "=" value }
    /^ *#/ { next }
    /^          env:/ { inside = 1; next }
    /^          ports:/ { inside = 0 }
    !inside { next }
    /- \{ name: / { sub(/^ *- \{ name: /, ""); sub(/ \}$/, ""); at = index($0, ", value: "); say(substr($0, 1, at - 1), substr($0, at + 9)); next }
    /- name: / { name = $3; next }
    /value: >-/ { next }
    /valueFrom:/ { next }
    { sub(/^ */, ""); say(name, $0) }
  ' "$STATEHOUSE_ROOT/statehouse-node/src/dist/kubernetes/statehouse.yaml" |
    sed -e "s/\$(NAMESPACE)/default/g" -e "s/\$(STATEHOUSE_NODE_ID)/$1/g"
  printf 'STATEHOUSE_NODE_ID=%s\nSTATEHOUSE_AUTH_BOOTSTRAP=%s\n' "$1" "$pods_bootstrap"
}

# The volume's root belongs to root and to the group of the pod, as fsGroup makes it.
make_pod_volume() {
  docker volume create "$pods_network-$1" >/dev/null
  docker run --rm -u 0 -v "$pods_network-$1:/volume" --entrypoint /bin/bash "$image" \
    -c 'chown 0:10001 /volume && chmod 2775 /volume && mkdir -p /volume/lost+found'
}

# start_pod POD: makes its container anew, on the volume that it has.
start_pod() {
  environment_of "$1" >"$work/$1.env"
  docker run -d --name "$pods_network-$1" --network "$pods_network" --network-alias "$1.$SERVICE" --hostname "$1" \
    --env-file "$work/$1.env" -e STATEHOUSE_JVM_OPTS=-Xmx256m --cpus 0.6 --memory 1g -p 127.0.0.1::3030 \
    --group-add "$(id -g)" --read-only --cap-drop ALL --security-opt no-new-privileges --tmpfs /tmp:size=64m,exec \
    -v "$pods_network-$1:/var/lib/statehouse" -v "$work/certs:/etc/statehouse:ro" "$image" >/dev/null
}
delete_pod() { docker rm -fv "$pods_network-$1" >/dev/null; }
in_pod() { local pod="$1"; shift; docker exec -e "STATEHOUSE_TOKEN=$pods_token" "$pods_network-$pod" "$@"; }
pod_ctl() { local pod="$1"; shift; in_pod "$pod" statehousectl --address "$pod.$SERVICE:50051" --tls-ca /etc/statehouse/ca.pem "$@"; }
address_of() { docker inspect -f "{{(index .NetworkSettings.Networks \"$pods_network\").IPAddress}}" "$pods_network-$1"; }
pods_log() {
  local pod
  [ -n "$pods_started" ] || return 0
  for pod in $PODS; do docker logs --tail 40 "$pods_network-$pod"; done
}
# probe POD PATH: asks what the kubelet asks, which calls a pod by its address, and no certificate has that. Ports of an engine of
# its own are published in the network that goes with it.
probe() {
  printf 'GET %s HTTP/1.0\r\nHost: %s:3030\r\n\r\n' "$2" "$(address_of "$1")" |
    ${engine:+nsenter -t "$engine" -n} openssl s_client -quiet -connect "$(docker port "$pods_network-$1" 3030)"
}
all_pods_ready() { local pod; for pod in $PODS; do pod_ctl "$pod" health || return 1; done; }
pods_hold() { local pod; for pod in $PODS; do [ "$(pod_ctl "$pod" keys ada | grep -c '^  - k')" -eq "$1" ] || return 1; done; }
pod_writes() { local n; for n in $2; do pod_ctl "$1" put ada "k$n" "$n" || return 1; done; }

remove_pods() {
  [ -n "$pods_started" ] || return 0
  local pod
  for pod in $PODS; do delete_pod "$pod"; docker volume rm "$pods_network-$pod"; done >/dev/null 2>&1
  docker rm -fv "$pods_network-other" >/dev/null 2>&1
  docker network rm "$pods_network" >/dev/null 2>&1
  pods_started=''
}

test_pods() {
  local pod before after
  mkdir -p "$work/certs"
  for pod in $PODS; do
    "$STATEHOUSE_ROOT/scripts/certs" --dir "$work/certs" node "$pod" "$pod.$SERVICE" statehouse "$SERVICE" localhost 127.0.0.1 >/dev/null
  done
  # A Secret is read by a group of the pod: that of whoever runs this.
  chmod 0750 "$work/certs"
  chmod 0440 "$work"/certs/*
  chmod 0711 "$work"
  pods_started=yes
  docker network create --subnet 10.213.78.0/24 "$pods_network" >/dev/null
  for pod in $PODS; do make_pod_volume "$pod"; done

  claim "a pod starts before the names of the others resolve" start_pod statehouse-0
  sleep 5
  claim "it waits for them" is_as true docker inspect -f '{{.State.Running}}' "$pods_network-statehouse-0"
  claim "the others start" eval 'start_pod statehouse-1 && start_pod statehouse-2'
  within $READY_SECONDS_MAX all_pods_ready || die "the pods are not ready"
  ok "all pods are ready"
  for pod in $PODS; do soon "the kubelet finds $pod ready" has '^HTTP/1.1 200 ' probe "$pod" /readyz; done
  claim "a write without a token is refused" eval '! pod_writes statehouse-0 0'
  pods_token="$pods_bootstrap"
  pods_token="$(pod_ctl statehouse-0 token create root --grant 'admin:*' --quiet)" || die "the bootstrap secret creates no token"
  claim "writes are acknowledged" pod_writes statehouse-0 "1 2 3"

  before="$(address_of statehouse-1)"
  claim "a pod is deleted" delete_pod statehouse-1
  claim "another container takes its address" docker run -d --name "$pods_network-other" --network "$pods_network" \
    --ip "$before" --entrypoint /bin/sleep "$image" 3600
  claim "the pod is made anew" start_pod statehouse-1
  after="$(address_of statehouse-1)"
  claim "its address is another" [ "$before" != "$after" ]
  soon "all pods are ready" all_pods_ready
  soon "writes are acknowledged through it" pod_writes statehouse-1 "4 5"

  for pod in $PODS; do delete_pod "$pod"; done
  docker rm -fv "$pods_network-other" >/dev/null
  claim "all pods are made anew at once, in another order" eval 'start_pod statehouse-2 && start_pod statehouse-1 && start_pod statehouse-0'
  within $READY_SECONDS_MAX all_pods_ready || die "the pods are not ready"
  soon "they hold every write" pods_hold 5
  claim "writes are acknowledged" pod_writes statehouse-2 "6 7"
}
