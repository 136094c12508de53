#!/usr/bin/env bash
# A real Kubernetes in this script's namespaces: a control plane with DNS, and four machines with containerd, kubelet and kube-proxy.
# Sourced after lib.bash; it ends with the script. It pulls no image, and its network has no link to the host.
# Stand-ins: the base images, volumes that are folders without a size limit, and a network plugin that enforces no policy.
# shellcheck disable=SC2016 # Inner shells expand what stands in single quotes.
export kubernetes=/tmp/kubernetes control=10.77.0.1
export KUBECONFIG=$kubernetes/admin.json KUBECACHEDIR=$kubernetes/cache PATH=$PATH:$kubernetes/tools/bin:/usr/sbin
machines=(m1 m2 m3 m4)

# The control groups of the machines lie below this script's own, in each hierarchy.
group=restreplicas-kubernetes-$SRANDOM
mapfile -t hierarchies < <(findmnt --noheadings --raw --types cgroup,cgroup2 --output TARGET)

# group_in HIERARCHY: the folder of our group.
group_in() {
    local controllers=${1##*/}
    [[ $(findmnt --noheadings --output FSTYPE "$1") != cgroup2 ]] || controllers=''
    echo "$1$(sed -n "s/^[0-9]*:\(name=\)\?$controllers://p" /proc/self/cgroup)/$group"
}

# daemon NAME COMMAND...: in the background, with a log.
daemon() { "${@:2}" >"$kubernetes/logs/$1" 2>&1 3>&- 4>&- & disown; }

# on MACHINE COMMAND...
on() { nsenter --target "$(<"$kubernetes/$1/pid")" --net --mount --uts --cgroup "${@:2}"; }

address_of() { echo "10.77.0.1${1#m}"; }

# route_services MACHINE: this script reaches the Services through that machine's kube-proxy.
route_services() { ip route replace 10.96.0.0/16 via "$(address_of "$1")"; }

# switch_off MACHINE: kills all its processes, among them the containers.
switch_off() {
    local folder
    folder=$(group_in "${hierarchies[0]}")/$1
    until_true 30 eval "! find '$folder' -name cgroup.procs -exec cat {} + | grep . | xargs kill -KILL 2>/dev/null"
}

# end_kubernetes: after a failure, it first shows the pods and what they said last.
end_kubernetes() {
    local code=$? hierarchy machine
    if ((code != 0)); then
        kubectl get pods,pvc --output wide || true
        kubectl events --types Warning | tail -n 15 | cut -c 1-300 || true
        kubectl logs --selector app --prefix --tail 12 --max-log-requests 9 | cut -c 1-300 || true
    fi
    for machine in "${machines[@]}"; do switch_off "$machine"; done
    for hierarchy in "${hierarchies[@]}"; do until_true 30 find "$(group_in "$hierarchy")" -depth -type d -delete; done
}

# protect_kernel_settings: kubelet insists on some settings of the whole host. It gets files in their place, and cannot write the others.
protect_kernel_settings() {
    local setting file
    mount --bind /proc/sys /proc/sys
    mount --bind /proc/sys/net /proc/sys/net
    mount -o remount,bind,ro /proc/sys
    for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1,keys/root_max{keys=1000000,bytes=25000000}}; do
        file=$(mktemp)
        echo "${setting#*=}" >"$file"
        mount --bind "$file" "/proc/sys/${setting%=*}"
    done
}

start_control_plane() {
    local token
    token=$(openssl rand -hex 16)
    ip link add hub up type bridge
    ip address add $control/24 dev hub
    sysctl --quiet net.ipv4.ip_forward=1
    echo "nameserver $control" >resolv.conf
    echo "$token,admin,admin,system:masters" >tokens
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -addext "subjectAltName=IP:$control" -keyout api.key -out api.pem 2>/dev/null
    kubectl config set-cluster test --server https://$control:6443 --certificate-authority api.pem --embed-certs
    kubectl config set-credentials admin --token "$token"
    kubectl config set-context test --cluster test --user admin
    kubectl config use-context test
    cp "$KUBECONFIG" system.json # the page changes the namespace in the other file

    daemon etcd etcd --data-dir etcd --unsafe-no-fsync
    daemon api kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $control --service-cluster-ip-range 10.96.0.0/16 \
        --tls-cert-file api.pem --tls-private-key-file api.key --token-auth-file tokens --authorization-mode RBAC \
        --service-account-issuer https://api --service-account-key-file api.key --service-account-signing-key-file api.key \
        --kubelet-preferred-address-types InternalIP
    until_true 120 kubectl get --raw /readyz &>/dev/null
    daemon controllers kube-controller-manager --kubeconfig system.json --leader-elect=false --secure-port 0 --root-ca-file api.pem \
        --service-account-private-key-file api.key --flex-volume-plugin-dir flex
    daemon scheduler kube-scheduler --kubeconfig system.json --leader-elect=false --secure-port 0
    # Answers are kept for 30 seconds, as in most clusters.
    printf '%s\n' '. {' "bind $control" 'kubernetes cluster.local {' 'kubeconfig system.json test' 'ttl 30' '}' 'cache 30' '}' >Corefile
    daemon dns coredns
}

# boot MACHINE: the first process of a machine, in its new namespaces. It sees only its own control groups, /run, /var/lib and /var/log.
boot() {
    set -euo pipefail
    local point type options
    hostname "$1"
    findmnt --noheadings --raw --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS >hierarchies
    umount --recursive /sys/fs/cgroup
    mount -t sysfs -o ro sysfs /sys || mount -o remount,bind,ro /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    while read -r point type options; do mount --mkdir -t "$type" -o "${options/,release_agent=*,/,}" cgroup "$point"; done <hierarchies
    mount -t tmpfs tmpfs /run
    for point in lib log; do mkdir $point && mount --bind $point /var/$point; done
    mount --make-rshared /
    echo $$ >pid
    exec sleep infinity
}
export -f boot

write_machine_settings() {
    mkdir cni
    cat >cni/pods.conflist <<END
{ "cniVersion": "0.4.0", "name": "pods",
  "plugins": [{ "type": "ptp", "ipam": { "type": "host-local", "subnet": "$1", "routes": [{ "dst": "0.0.0.0/0" }] } }] }
END
    cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
disable_apparmor = true
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni" }
END
    cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDNS: [$control]
clusterDomain: cluster.local
resolvConf: $kubernetes/resolv.conf
volumePluginDir: $PWD/flex
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
# The host is shared, so this kubelet manages none of its resources.
cgroupsPerQOS: false
enforceNodeAllocatable: []
evictionHard: { memory.available: 0%, nodefs.available: 0%, imagefs.available: 0% }
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
END
}

# machine_daemon MACHINE PROGRAM ARGUMENT...: in the machine's control groups and namespaces.
machine_daemon() { daemon "$1-$2" in_groups_of "$1" on "$@"; }

in_groups_of() {
    local hierarchy folders=()
    for hierarchy in "${hierarchies[@]}"; do folders+=("$(group_in "$hierarchy")/$1"); done
    for folder in "${folders[@]}"; do echo $BASHPID >"$folder/cgroup.procs"; done
    "${@:2}"
}

create_groups() {
    local hierarchy folder name file
    for hierarchy in "${hierarchies[@]}"; do
        for name in '' "${machines[@]}"; do
            folder=$(group_in "$hierarchy")/$name
            mkdir "$folder"
            for file in cpuset.{cpus,mems}; do [[ ! -e $folder/$file ]] || cat "$folder/../$file" >"$folder/$file"; done
        done
        # The group has dozens of processes. With the weight of one, a busy host would starve it.
        folder=$(group_in "$hierarchy")
        [[ ! -e $folder/cpu.shares ]] || echo 16384 >"$folder/cpu.shares"
    done
}

start_machine() (
    local address pods=10.244.${1#m}.0/24
    address=$(address_of "$1")
    mkdir "$1" && cd "$1" || exit
    write_machine_settings "$pods"
    daemon "$1" in_groups_of "$1" unshare --net --mount --uts --cgroup bash -c 'boot "$1"' - "$1"
    until_true 10 test -s pid
    ip link add "$1" up master hub type veth peer name eth0 netns "$(<pid)"
    ip route add "$pods" via "$address"
    on "$1" ip -batch - <<<"link set lo up"$'\n'"link set eth0 up"$'\n'"address add $address/24 dev eth0"$'\n'"route add default via $control"
    on "$1" sysctl --quiet net.ipv4.ip_forward=1

    machine_daemon "$1" containerd --config "$PWD/containerd.toml"
    until_true 60 on "$1" test -S /run/containerd/containerd.sock
    machine_daemon "$1" kubelet --config "$PWD/kubelet.yaml" --kubeconfig $kubernetes/system.json --node-ip "$address" --housekeeping-interval 1m
    machine_daemon "$1" kube-proxy --kubeconfig $kubernetes/system.json --cluster-cidr 10.244.0.0/16 --oom-score-adj 0 \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
)

create_storage_class() {
    kubectl create --filename - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: folders, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
}

# create_volumes NAME COUNT CONDITION: volumes that can be mounted on the machines whose names meet the condition. A volume is used once.
create_volumes() {
    local name
    for name in $(seq --format "$1-%g" "$2"); do
        install -d -m 700 "$kubernetes/volumes/$name/lost+found"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: $name }
spec:
  storageClassName: folders
  accessModes: [ReadWriteOnce]
  capacity: { storage: 10Gi }
  local: { path: $kubernetes/volumes/$name }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, $3 }] }] } }
END
    done | kubectl create --filename - >/dev/null
}

# tie_volumes: each volume that is claimed from now on is tied to one machine, as a local disk is.
tie_volumes() {
    local machine
    kubectl get pv --output 'jsonpath={.items[?(@.status.phase=="Available")].metadata.name}' | xargs kubectl delete pv >/dev/null
    for machine in "${machines[@]}"; do create_volumes "$machine" 10 "operator: In, values: [$machine]"; done
}

# load_image NAME FOLDER CONFIGURATION: gives all machines an image with these files. The configuration is JSON, as in OCI.
load_image() (
    cd "$(mktemp -d)" || exit
    tar -C "$2" -cf layer.tar .
    printf '{"os":"linux","architecture":"%s","config":%s,"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
        "$(dpkg --print-architecture)" "$3" "$(sha256sum layer.tar | cut -c -64)" >config.json
    printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$1" >manifest.json
    tar -cf image.tar layer.tar config.json manifest.json
    for machine in "${machines[@]}"; do on "$machine" ctr --namespace k8s.io images import "$PWD/image.tar"; done
    rm -r "$PWD" "$2"
)

# base_image FILE...: prints a new folder with these programs, their libraries, and the users of the real images.
base_image() {
    local root
    root=$(mktemp -d)
    chmod 755 "$root"
    copy_programs "$root" "$@"
    printf '%s:/tmp:/bin/sh\n' root:x:0:0: redis:x:999:1000: app:x:1654:1654: >"$root/etc/passwd"
    echo "$root"
}

# build_image NAME: the product's image. The program is not compiled ahead, but the Dockerfile's own command makes its wrappers.
build_image() {
    local root sdk files
    sdk=$(dirname "$(readlink -f "$(type -P dotnet)")")
    mapfile -t files < <(type -P sh bash cat ls cp mkdir chmod sleep env openssl && find "$sdk/shared" -name '*.so')
    root=$(base_image "${files[@]}")
    cp --archive --parents "$sdk"/{dotnet,host,shared} "$root"
    ln -s "$sdk/dotnet" "$root/usr/bin"
    cp --archive $kubernetes/program "$root/app"
    cp --archive --parents compose/check-health.sh "$root"
    chroot "$root" /bin/sh -c "$(sed -n '/^RUN cp /,/[^\\]$/{s/^RUN //;p}' compose/Dockerfile)"
    chown 1654:1654 "$root"/volumes/*
    mv "$root"/commands/* "$root/usr/bin"
    mv "$root"/volumes/* "$root"
    load_image "$1" "$root" '{"User":"1654","WorkingDir":"/app","Entrypoint":'"$(sed -n 's/^ENTRYPOINT //p' compose/Dockerfile)"',
        "Env":["PATH=/usr/bin","DOTNET_RUNNING_IN_CONTAINER=true","Node__DataDirectory=/data"]}'
}

start_kubernetes() {
    local machine
    mkdir -p $kubernetes/logs
    # With the network outside, from which packages come.
    nsenter --net=/proc/1/ns/net micromamba create --yes --quiet --prefix $kubernetes/tools --channel conda-forge \
        kubernetes-{server,node,client}=1.34 coredns
    dotnet publish src/RestReplicas.Local --configuration Release --output $kubernetes/program --nologo --verbosity quiet
    unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

    pushd $kubernetes >/dev/null || exit
    protect_kernel_settings
    create_groups
    trap end_kubernetes EXIT
    start_control_plane
    for machine in "${machines[@]}"; do start_machine "$machine"; done
    route_services m1
    create_storage_class
    create_volumes folder 30 'operator: Exists' # as the disks of a cloud
    popd >/dev/null || exit

    load_image localhost/pause:1 "$(base_image /usr/bin/sleep)" '{"User":"65535","Entrypoint":["/usr/bin/sleep","infinity"]}'
    # As the real image, it names no user, and has no protected mode.
    load_image redis:7-alpine "$(base_image /usr/bin/{sh,redis-server})" \
        '{"Env":["PATH=/usr/bin"],"Entrypoint":["sh","-c","exec \"$@\" --protected-mode no","-"]}'
    until_true 120 kubectl wait --for condition=Ready "${machines[@]/#/node/}"
}
