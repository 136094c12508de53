"""
Ceph with its S3 interface, whole on this machine's loopback and in one folder, until standard input ends.

    /usr/bin/python3 ceph-s3.py FOLDER ACCESS-KEY SECRET

Makes the bucket "backups" and prints its URL. Whoever has the access key "writer" and the same secret owns nothing.
"""

import base64
import email.utils
import hashlib
import hmac
import os
import shutil
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
import uuid

folder, access_key, secret = os.path.abspath(sys.argv[1]), *sys.argv[2:]
cluster, osd = uuid.uuid4(), uuid.uuid4()
children = []


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


monitor, port = free_port(), free_port()
settings = f"""[global]
fsid = {cluster}
monmap = {folder}/monmap
ms bind msgr2 = false
auth cluster required = none
auth service required = none
auth client required = none
mon data = {folder}/mon
osd data = {folder}/osd
osd objectstore = memstore
memstore device bytes = 2147483648
osd pool default size = 1
osd pool default pg num = 1
osd pool default pg autoscale mode = off
osd crush chooseleaf type = 0
osd crush update on start = false
osd class update on start = false
mon allow pool size one = true
mon max pg per osd = 1000
paxos propose interval = 0.05
rgw data = {folder}/rgw
rgw dns name = s3.test
run dir = {folder}
admin socket =
pid file =
log file = {folder}/log
mon cluster log file = {folder}/cluster.log
"""


def run(*command):
    subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log, check=True, timeout=30)


def start(*command):
    children.append(subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log))


def make_bucket(name):
    date = email.utils.formatdate(usegmt=True)
    signature = base64.b64encode(hmac.digest(secret.encode(), f"PUT\n\n\n{date}\n/{name}".encode(), hashlib.sha1)).decode()
    request = urllib.request.Request(f"http://127.0.0.1:{port}/{name}", method="PUT", headers={"Date": date, "Authorization": f"AWS {access_key}:{signature}"})
    for _ in range(300):
        try:
            return urllib.request.urlopen(request).close()
        except urllib.error.HTTPError:
            raise
        except OSError:
            time.sleep(0.1)  # it does not listen yet
    raise TimeoutError


def serve():
    for name in "mon", "osd", "rgw":
        shutil.rmtree(f"{folder}/{name}", ignore_errors=True)
        os.mkdir(f"{folder}/{name}")
    run("monmaptool", "--create", "--clobber", "--fsid", str(cluster), "--addv", "a", f"[v1:127.0.0.1:{monitor}]", f"{folder}/monmap")
    run("ceph-mon", "--mkfs", "--id", "a", "--monmap", f"{folder}/monmap")
    start("ceph-mon", "--foreground", "--id", "a")
    run("ceph-osd", "--mkfs", "--id", "0", "--osd-uuid", str(osd))
    run("ceph", "osd", "new", str(osd), "0")
    run("ceph", "osd", "crush", "add", "0", "1", "root=default", "host=this")
    start("ceph-osd", "--foreground", "--id", "0")
    for user, key in ("nodes", access_key), ("writer", "writer"):
        run("radosgw-admin", "user", "create", "--uid", user, "--display-name", user, "--access-key", key, "--secret", secret)
    start("radosgw", "--foreground", "--name", "client.rgw", f"--rgw-frontends=beast endpoint=127.0.0.1:{port}")
    make_bucket("backups")


def stop():
    while children:
        child = children.pop()
        child.kill()
        child.wait()


with open(os.path.join(folder, "ceph.conf"), "w") as file:
    file.write(settings)
environment = {**os.environ, "CEPH_CONF": file.name}
log = open(os.path.join(folder, "output"), "w")
try:
    for attempt in range(5):
        try:
            serve()
            break
        except (subprocess.SubprocessError, OSError):
            stop()  # now and then, one of its programs asks before it has been told the cluster's id, and is refused
    else:
        log.flush()
        sys.exit("Ceph did not start:\n" + "".join(open(log.name).readlines()[-20:]))
    print(f"http://127.0.0.1:{port}", flush=True)
    sys.stdin.read()
finally:
    stop()
