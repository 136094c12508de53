#!/usr/bin/env bash
# A Docker engine of this machine's own, and images under the names that compose/ asks for: Redis, HAProxy, Prometheus and .NET as they are
# installed here. No test downloads the real ones. Sourced after lib.bash; it ends with the script.
export DOCKER_HOST=unix:///tmp/engine/docker.sock
control_group=restreplicas-tests

# docker: Debian has "docker compose" as a command of its own.
docker() { if [[ $1 == compose ]]; then docker-compose "${@:2}"; else command docker "$@"; fi; }

# copy_programs FOLDER FILE...: these, and the libraries that they load.
copy_programs() {
    mkdir -p "$1"/usr/{bin,sbin,lib,lib64} "$1"/{etc,root,proc,run,tmp,var/lib}
    chmod 1777 "$1/tmp"
    ln -s usr/bin usr/sbin usr/lib usr/lib64 "$1"
    { printf '%s\n' "${@:2}" && { ldd "${@:2}" || true; } | sed -n 's/.* => \(\/[^ ]*\).*/\1/p; s/^\t\(\/[^ ]*\) (.*/\1/p'; } |
        sort -u | xargs cp -L --parents --target-directory "$1"
}

# image NAME LINE...: one more, with these lines of a Dockerfile.
image() { printf '%s\n' 'FROM base' "${@:2}" | command docker build --quiet --tag "$1" -; }

# empty_image NAME ARCHITECTURE: one without files. "docker import" would give it this machine's architecture.
empty_image() (
    cd "$(mktemp -d)" || exit
    tar -c --files-from /dev/null >layer.tar
    printf '{"architecture":"%s","os":"linux","config":{"Env":["APP_UID=1654"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
        "$2" "$(sha256sum layer.tar | cut -c -64)" >config.json
    printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$1" >manifest.json
    tar -c layer.tar config.json manifest.json | command docker load
)

# weigh_containers N: together they get the processor time of N processes. With the usual 1, a busy machine starves them until no leader stays.
weigh_containers() {
    local version1=/sys/fs/cgroup/cpu/$control_group/cpu.shares version2=/sys/fs/cgroup/$control_group/cpu.weight
    [[ ! -e $version1 ]] || echo $(($1 * 1024)) >$version1
    [[ ! -e $version2 ]] || echo $(($1 * 100)) >$version2
}

# end_engine: after a failure, it first shows what the containers said last.
end_engine() {
    local code=$? container
    for container in $(command docker ps --all --format '{{.Names}}'); do
        ((code == 0)) || { echo "--- $container" && command docker logs --tail 12 "$container" 2>&1 | cut -c 1-300; } || true
        command docker rm --force "$container" >/dev/null || true
    done
    weigh_containers 1
    kill "$(</tmp/engine/pid)"
    wait
}

engine() {
    mkdir -p /tmp/engine/root
    dockerd --data-root /tmp/engine/data --exec-root /tmp/engine/exec --pidfile /tmp/engine/pid -H "$DOCKER_HOST" \
        --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent /$control_group >/tmp/engine/log 2>&1 &
    trap end_engine EXIT
    until_true 60 command docker info

    local root=/tmp/engine/root sdk programs architecture
    sdk=$(dirname "$(readlink -f "$(type -P dotnet)")")
    mapfile -t programs < <(type -P sh bash cat ls cp mkdir chmod chown sleep touch env openssl git redis-server haproxy prometheus && find "$sdk/shared" -name '*.so')
    copy_programs $root "${programs[@]}"
    rm -r "$root$sdk"
    printf '%s:/tmp:/bin/sh\n' root:x:0:0: haproxy:x:99:99: app:x:1654:1654: nobody:x:65534:65534: >$root/etc/passwd
    tar -C $root -c . | command docker import - base
    image redis:7-alpine 'VOLUME /data' 'WORKDIR /data' 'ENTRYPOINT ["sh", "-c", "exec \"$@\" --protected-mode no", "-"]'
    image haproxy:2.8-alpine 'USER haproxy' 'STOPSIGNAL SIGUSR1' 'CMD ["haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]'
    image prom/prometheus:v2.53.0 'RUN mkdir /prometheus && chown nobody /prometheus' 'USER nobody' 'ENTRYPOINT ["prometheus"]' \
        'CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]'

    # Restore works without a network, from the packages that are restored here.
    for architecture in x64 arm64; do
        NUGET_PACKAGES=/tmp/engine/nuget dotnet restore src/RestReplicas.Local --os linux --arch $architecture -p:Configuration=Release \
            -p:SelfContained=true
    done
    tar -c -C $root . -C / "${sdk#/}" -C /tmp/engine nuget | command docker import --change "ENV PATH=$sdk:/usr/bin:/usr/sbin" \
        --change 'ENV NUGET_PACKAGES=/nuget DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1' - mcr.microsoft.com/dotnet/sdk:11.0
    tar -c -C $root . -C / "${sdk#/}"/{dotnet,host,shared} | command docker import --change "ENV PATH=$sdk:/usr/bin:/usr/sbin" \
        --change 'ENV APP_UID=1654 DOTNET_RUNNING_IN_CONTAINER=true' - mcr.microsoft.com/dotnet/aspnet:11.0
    rm -r $root /tmp/engine/nuget
}
