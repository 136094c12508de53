#!/usr/bin/env bash
# Machines for a script, each with a real systemd, its own files, and the addresses 10.0.0.N and fd00::N. Source it after lib.bash.
#
#   boot 2                          a new machine, whose home folder is /tmp/hosts/2/root here
#   on 2 systemctl status           runs a command there, as root
#   destroy 2                       ends it, and deletes its disk
#
# All machines have mounted /tmp/hosts/shared at /mnt. Their systemd knows only the journal's units, so it changes nothing in the kernel.
# shellcheck disable=SC2016 # Inner shells expand what stands in single quotes.
hosts=/tmp/hosts
mkdir -p $hosts/{shared,cgroup}
mount -t cgroup2 none $hosts/cgroup
groups=$(mktemp -d "$hosts/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/restreplicas-XXXXXX")

for i in 1 2 3 4 9; do ip address delete "10.0.0.$i/32" dev lo; done
ip link add switch address 02:00:00:00:00:09 type bridge
ip address add 10.0.0.9/24 dev switch
ip address add fd00::9/64 dev switch nodad
ip link set switch up

# start_systemd DISK: becomes the first process of a machine.
start_systemd() {
    set -e
    local name
    mount -t tmpfs -o mode=755 none "$1/dev"
    for name in null zero random urandom; do cp -a "/dev/$name" "$1/dev/"; done
    mkdir "$1"/dev/{pts,shm}
    mount -t devpts -o newinstance none "$1/dev/pts"
    ln -s pts/ptmx "$1/dev/ptmx"
    mount --bind "$1/../shared" /mnt
    mount -t tmpfs -o mode=755 none /run
    mount -t sysfs -o ro none /sys
    mount -t cgroup2 none /sys/fs/cgroup
    mount --bind -o ro /proc/sys /proc/sys
    for name in dev etc var usr/local root tmp; do mount --rbind "$1/$name" "/$name"; done
    mount --make-rshared /
    exec env -i container=test SYSTEMD_UNIT_PATH=/etc/systemd/system SYSTEMD_GENERATOR_PATH=/none \
        /lib/systemd/systemd --unit=multi-user.target
}
export -f start_systemd

# make_disk DISK
make_disk() {
    local target units=$1/etc/systemd/system
    mkdir -p "$1"/{dev,root,usr/local/bin,var/{lib,cache,log}}
    install -d -m 1777 "$1/tmp" "$1/var/tmp"
    cp -a /etc "$1/"
    rm -rf "$units" && mkdir "$units"
    cp /lib/systemd/system/systemd-journald.{service,socket} "$units/"
    for target in sysinit basic multi-user; do printf '[Unit]\nWants=systemd-journald.service\n' >"$units/$target.target"; done
    printf '[Journal]\nReadKMsg=no\nAudit=\n' >"$1/etc/systemd/journald.conf"
    # shellcheck disable=SC2154 # lib.bash sets it.
    printf '[Manager]\nDefaultEnvironment=%s DOTNET_EnableWriteXorExecute=0\n' "${patience[*]}" >"$1/etc/systemd/system.conf"
}

boot() {
    local disk=$hosts/$1 group cable=cable$RANDOM
    make_disk "$disk"
    group=$(mktemp -d "$groups/XXXXXX") && chmod 755 "$group"
    (
        echo $BASHPID >"$group/cgroup.procs"
        exec unshare --mount --net --uts --ipc --cgroup --pid --fork --kill-child --mount-proc bash -c 'start_systemd "$1"' - "$disk"
    ) &
    until_true 10 pgrep --parent $! --exact systemd >"$disk/pid"
    ip link add "$cable" type veth peer name eth0 address "02:00:00:00:00:0$1" netns "$(<"$disk/pid")"
    ip link set "$cable" master switch up
    echo "$cable" >"$disk/cable"
    on "$1" sh -c "ip address add 10.0.0.$1/24 dev eth0 && ip address add fd00::$1/64 dev eth0 nodad && ip link set eth0 up"
    until_true 30 on "$1" systemctl is-active --quiet multi-user.target
}

on() {
    nsenter --target "$(<"$hosts/$1/pid")" --mount --net --uts --ipc --pid \
        env -i --chdir /root HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin DOTNET_EnableWriteXorExecute=0 "${@:2}"
}

destroy() {
    local process
    process=$(<"$hosts/$1/pid")
    # Open connections keep a dead machine's network alive, which would refuse the connections to its successor.
    ip link delete "$(<"$hosts/$1/cable")" || true
    kill -KILL "$process"
    until_true 30 test ! -e "/proc/$process"
    rm -rf "${hosts:?}/$1"
}

# destroy_all: control groups would outlive the script.
destroy_all() {
    local code=$? i
    for i in {1..8}; do
        [[ -s $hosts/$i/pid ]] || continue
        ((code == 0)) || on "$i" journalctl --unit restreplicas --lines 12 --output cat --no-pager || true
        destroy "$i"
    done
    until_true 10 find "$groups" -depth -type d -delete
}
trap destroy_all EXIT

# scp -r FILE... HOST: copies to the home folder of 10.0.0.N or nN.example.org.
scp() {
    local host=${!#}
    host=${host#10.0.0.}
    cp --remove-destination "${@:1:$#-1}" "$hosts/${host//[^0-9]/}/root/"
}

# is_well: but for slow machines and networks, which may be true.
is_well() {
    sleep 2
    restreplicas cluster status | tee /tmp/status || { grep -q ' is slow' /tmp/status && ! grep '^- ' /tmp/status | grep -qv ' is slow'; }
}

# fails_with TEXT COMMAND...
fails_with() { ! "${@:2}" 2>&1 | tee /tmp/refusal && grep -qF "$1" /tmp/refusal; }

# prints TEXT COMMAND...
prints() { "${@:2}" 2>&1 | tee /tmp/printed && grep -qF "$1" /tmp/printed; }

# start_package N NAME: starts Debian's service with its own configuration, as apt-get does. These machines have no syslog.
start_package() {
    grep -v '^BindReadOnlyPaths=/dev/log' "/lib/systemd/system/$2.service" >"$hosts/$1/etc/systemd/system/$2.service"
    on "$1" mkdir -p {/run,/var/lib,/var/log}/"$2"
    [[ $2 != prometheus ]] || on "$1" chown prometheus /var/lib/prometheus
    on "$1" systemctl daemon-reload
    on "$1" systemctl start "$2"
}

# run_on N: runs the commands of its input on that machine.
run_on() { on "$1" bash -ec "$(sed 's/^sudo //')"; }
