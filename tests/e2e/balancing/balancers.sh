#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# HAProxy and nginx from a clone, and as Debian's services. There is no systemd here: this runs what their units run.
sudo() { "$@"; }
systemctl() {
    case $* in
        'restart haproxy')
            (
                export CONFIG=/etc/haproxy/haproxy.cfg PIDFILE=/run/haproxy.pid
                # shellcheck source=/dev/null
                set -a && source /etc/default/haproxy
                read -ra command < <(sed -n 's/^ExecStart=//p' /lib/systemd/system/haproxy.service | envsubst)
                exec "${command[@]}"
            ) &
            ;;
        'reload nginx') if [[ -s /run/nginx.pid ]]; then nginx -s reload; else nginx -g 'daemon off;' & fi ;;
    esac
}
mount -t tmpfs none /run && mkdir /run/haproxy
writes_through() { curl -sfo /dev/null -X POST "$1/v1/books" -H 'Content-Type: application/json' -d '{"title":"Edda"}'; }
installed
patient_checks -i compose/haproxy/haproxy.cfg
(cd /tmp && Writes__OnFollower=Forward exec restreplicas) &
until_true 60 curl -sfo /dev/null http://127.0.0.1:8081/health/ready

step "HAProxy from a clone, before the nodes of the one command"
here() { sed 's/^haproxy/exec &/'; }
(page docs/operate/manual-setup.md 'Load balancing' 1) &
until_true 20 writes_through http://127.0.0.1:8080
here() { sed 's/^curl/& -sf/'; }
page docs/operate/manual-setup.md 'Load balancing' 2
kill %2

step "HAProxy as a service, which is not root"
wait $! || true # the first one, which would take the write until it has ended
nodes_here() { sed 's/10\.0\.0\.\([123]\):8081/127.0.0.1:808\1/g'; }
here() { nodes_here; }
page docs/operate/manual-setup.md 'Load balancing' 3
until_true 20 writes_through http://127.0.0.1:8080
[[ $(ps -o user= -C haproxy) == *haproxy* ]]

step "nginx as a service, on the port of Debian's own site"
here() { nodes_here | sed 's/BIND=8080/BIND=80/'; }
page docs/operate/manual-setup.md 'Load balancing' 4
until_true 20 writes_through http://127.0.0.1
until_true 20 writes_through http://localhost

step "nginx gets the lines of a new node, and loses those of a removed one"
here() { nodes_here | sed 's/10\.0\.0\.4:8081/127.0.0.1:8084/'; }
page docs/operate/manual-setup.md 'Updating the balancer' 1
lines_of() { grep -c "server 127.0.0.1:808$1 " /etc/nginx/conf.d/restreplicas.conf || true; }
[[ $(lines_of 1) == 0 && $(lines_of 3) == 5 && $(lines_of 4) == 5 ]]
until_true 20 writes_through http://127.0.0.1
