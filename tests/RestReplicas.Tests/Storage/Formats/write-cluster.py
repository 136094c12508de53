#!/usr/bin/env python3
"""Lets three nodes of a release crash, and packs their data directories and their backups beside this script, for StoredClusterTests.

    write-cluster.py /path/to/RestReplicas.dll VERSION LEVEL

The leader has an entry that no other node has. The follower has an acknowledged write that it has not applied. n3 lacks all writes.
expected.json has that release's own responses. libfaketime puts the nodes' clocks 400 days back, so that no test passes only while the
archive is new.
"""
import concurrent.futures
import contextlib
import datetime
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request

from features import (
    API_KEYS, DOCUMENTS, Target, call, create_index, free_port, key_settings, lasting_part, node_time, send, sql, use_keys, use_level_4,
    use_level_5, use_level_6, use_level_7, use_level_8, wait_until,
)

PROGRAM, VERSION, LEVEL = sys.argv[1], sys.argv[2], int(sys.argv[3])
PORTS = {name: (free_port(), free_port()) for name in ("n1", "n2", "n3")}
DAYS_AGO = 400
CLOCK = {
    "LD_PRELOAD": str(next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketime.so.1"))),
    "FAKETIME": f"-{DAYS_AGO}d", "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0",
}
Target.clock_offset = datetime.timedelta(days=-DAYS_AGO)
Target.api_key = API_KEYS["admin"] if LEVEL >= 7 else None
processes: dict[str, subprocess.Popen] = {}


def start(folder: pathlib.Path, names: list[str], *settings: str) -> None:
    for name in names:
        public, peer = PORTS[name]
        processes[name] = subprocess.Popen([
            "dotnet", PROGRAM, f"--Node:Name={name}", f"--Node:DataDirectory={folder / name}", "--Node:Rehearse=false",
            f"--Node:PublicUrl=http://127.0.0.1:{public}", f"--Node:PeerUrl=http://127.0.0.1:{peer}", "--Cluster:Name=archive",
            *(f"--Cluster:Voters:{voter}=http://127.0.0.1:{ports[1]}" for voter, ports in PORTS.items()),
            "--Writes:TimeLimit=00:00:50", "--Replication:SaveLimit=00:00:30", "--Replication:QuorumTimeout=00:00:08",
            "--Replication:ElectionSilence=00:00:09", "--Replication:CampaignLimit=00:00:05", "--Storage:Reserve=1048576",
            "--Lease:Ttl=00:00:20",
            *(["--Replication:KeepSlowLeader=true"] if LEVEL >= 6 else []),
            *(key_settings() if LEVEL >= 7 else []),
            *(["--Documents:ExtendedIds=true"] if VERSION == "1.0.2555" else []),
            *settings,
        ], cwd=folder, env=os.environ | CLOCK)
    wait_until(find_leader)


def find_leader() -> str | None:
    """Makes the leader the target of all requests, and returns its name."""
    for name in processes:
        Target.port = PORTS[name][0]
        if send("GET", "/health/leader").status == 200:
            return name
    return None


def end(name: str, how: signal.Signals) -> None:
    process = processes.pop(name)
    process.send_signal(how)
    process.wait()


def is_ready(name: str) -> bool:
    Target.port = PORTS[name][0]
    return send("GET", "/health/ready").status == 200


def use_features() -> dict:
    for path, body in DOCUMENTS.items():
        call("PUT", f"/v1/{path}", body)
    reads = [create_index("books", "pages", '{"path":"pages"}'), "/v1/books?pages[lt]=100"]
    features = {4: use_level_4, 5: use_level_5, 6: use_level_6}
    reads += [path for level, use in features.items() if level <= LEVEL for path in use()]
    revoked_key = use_level_7() if LEVEL >= 7 else None
    more_reads, bulk_request = use_level_8() if LEVEL >= 8 else ([], None)
    return {"revokedKey": revoked_key, "bulkRequest": bulk_request, "keys": use_keys("before-backup"), "reads": reads + more_reads}


def change_after_backup() -> list[str]:
    """Returns the reads that show the changes."""
    call("PUT", "/v1/later/changed", '{"n":1}')
    call("PUT", "/v1/later/changed", '{"n":2}')
    call("PUT", "/v1/later/deleted", '{"n":3}')
    call("DELETE", "/v1/later/deleted")
    return [create_index("later", "n", '{"path":"n"}'), "/v1/later?sort=n"]


def copy_backups(folder: pathlib.Path, location: pathlib.Path) -> None:
    """Below level 4, there is no archived log, and a backup is a file from the leader."""
    if LEVEL < 4:
        urllib.request.urlretrieve(f"http://127.0.0.1:{Target.port}/cluster/backup", folder / "backups")
        return

    written = node_time().strftime("%Y-%m-%dT%H:%M:%S.999Z")
    wait_until(lambda: any(until > written for until in restorable_times(call("GET", "/cluster"))))
    shutil.copytree(location, folder / "backups")


def restorable_times(status: dict) -> list[str]:
    return [part.split('"')[0] for part in json.dumps(status).split('"restorableUntil": "')[1:]]


def crash(leader: str, follower: str) -> str:
    """Ends both nodes in the middle of their work. Returns the version of the last acknowledged write."""
    with concurrent.futures.ThreadPoolExecutor() as threads:
        processes[follower].send_signal(signal.SIGSTOP)
        acknowledged = threads.submit(call, "PUT", "/v1/last/acknowledged", "{}")
        time.sleep(0.5)  # the entry now waits in the follower's socket
        processes[leader].send_signal(signal.SIGSTOP)
        processes[follower].send_signal(signal.SIGCONT)
        time.sleep(1)
        end(follower, signal.SIGKILL)
        processes[leader].send_signal(signal.SIGCONT)
        version = acknowledged.result()["version"]
        threads.submit(send, "PUT", "/v1/last/uncommitted", "{}")
        time.sleep(1)
        end(leader, signal.SIGKILL)
    return version


def check_crash(folder: pathlib.Path, expected: dict) -> None:
    """Reads copies, because SQLite would move the WAL into the database."""
    def applied_and_last(name: str) -> tuple[int, int]:
        with tempfile.TemporaryDirectory() as scratch:
            copy = shutil.copytree(folder / name, pathlib.Path(scratch, name))
            return sql(copy, "SELECT idx FROM applied"), sql(copy, "SELECT max(idx) FROM log")

    acknowledged = int(expected["acknowledged"].split(".")[1])
    applied, last = applied_and_last(expected["follower"])
    assert applied < acknowledged == last, f"the follower has applied {applied} of {last}"
    assert applied_and_last(expected["leader"])[1] > acknowledged
    assert applied_and_last("n3")[1] < int(expected["documents"]["books/edda"]["etag"].strip('"').split(".")[1])


def write(folder: pathlib.Path, location: pathlib.Path) -> dict:
    """Returns the content of expected.json."""
    start(folder, list(PORTS))
    wait_until(lambda: is_ready("n3"))
    end("n3", signal.SIGTERM)
    wait_until(find_leader)
    assert call("GET", "/cluster").get("level", 1) == LEVEL
    expected = use_features()
    if LEVEL >= 4:
        for name in list(processes):
            end(name, signal.SIGKILL)
        start(folder, ["n1", "n2"], f"--Backups:To={location}", "--Backups:LogEvery=00:00:00.2")
        wait_until(lambda: restorable_times(call("GET", "/cluster")))

    reads = expected["reads"] + change_after_backup()
    expected["keys"] += use_keys("after-backup")
    expected["reads"] = {path: lasting_part(call("GET", path)) for path in reads}
    documents = {path: send("GET", f"/v1/{path}") for path in DOCUMENTS}
    expected["documents"] = {path: {"etag": found.getheader("ETag"), "body": found.text} for path, found in documents.items()}
    copy_backups(folder, location)
    leader = find_leader()
    follower = next(name for name in processes if name != leader)
    return expected | {"leader": leader, "follower": follower, "acknowledged": crash(leader, follower), "at": node_time().isoformat()}


def main() -> None:
    with tempfile.TemporaryDirectory() as name, tempfile.TemporaryDirectory() as location, contextlib.ExitStack() as cleanup:
        cleanup.callback(lambda: [end(node, signal.SIGKILL) for node in list(processes)])
        folder = pathlib.Path(name)
        expected = write(folder, pathlib.Path(location))
        check_crash(folder, expected)
        (folder / "expected.json").write_text(json.dumps(expected, indent=1))
        with tarfile.open(pathlib.Path(__file__).with_name(f"{VERSION}-cluster.tar.gz"), "w:gz") as archive:
            archive.add(folder, ".")


main()
