#!/usr/bin/env python3
"""Lets a release of level 4 or higher write a data directory, and packs it beside this script for FormatTests.

    write-directory.py /path/to/RestReplicas.dll

expected.json in the archive has that release's own responses. Add a function to features.py for each new level.
"""
import contextlib
import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile

from features import (
    DOCUMENTS, SHORT_STEPS, Target, call, create_index, free_port, interrupt_bulk_change, key_settings, lasting_part, send, sql, use_keys,
    use_level_4, use_level_5, use_level_6, use_level_7, use_level_8, wait_until,
)

SHORT_LOG = ("--Storage:LogWindowBytes=65536", "--Storage:LogBytes=65536")
PORTS = {name: (free_port(), free_port()) for name in ("n1", "n2")}
Target.port = PORTS["n1"][0]


@contextlib.contextmanager
def node(directory, *settings):
    public, peer = PORTS[directory.name]
    process = subprocess.Popen([
        "dotnet", sys.argv[1], f"--Node:Name={directory.name}", f"--Node:DataDirectory={directory}", "--Node:Rehearse=false",
        f"--Node:PublicUrl=http://127.0.0.1:{public}", f"--Node:PeerUrl=http://127.0.0.1:{peer}",
        "--Cluster:Name=archive", f"--Cluster:Voters:n1=http://127.0.0.1:{PORTS['n1'][1]}", "--Writes:TimeLimit=00:00:50",
        "--Replication:SaveLimit=00:00:30", "--Replication:QuorumTimeout=00:00:03", "--Replication:ElectionSilence=00:00:04", *settings,
    ], cwd=directory.parent)
    try:
        wait_until(lambda: send("GET", "/health/leader").status == 200)
        yield
    finally:
        process.terminate()
        process.wait()


def write(directory):
    """Returns the content of expected.json."""
    with node(directory, *SHORT_LOG):
        status = call("GET", "/cluster")

    # A node whose setting names only itself promotes no other node.
    with node(directory, *SHORT_LOG, f"--Cluster:Voters:n2=http://127.0.0.1:{PORTS['n2'][1]}"):
        with node(directory.with_name("n2")):
            wait_until(lambda: send("PUT", "/cluster/voters/n2").status == 200)
            wait_until(lambda: send("DELETE", "/cluster/voters/n2").status == 200)
        for path, body in DOCUMENTS.items():
            call("PUT", f"/v1/{path}", body)
        create_index("books", "pages", '{"path":"pages"}')
        features = {4: use_level_4, 5: use_level_5, 6: use_level_6}
        reads = [path for level, use in features.items() if level <= status["level"] for path in use()]

    revoked_key = bulk_request = None
    if status["level"] >= 7:
        with node(directory, *key_settings()):
            revoked_key = use_level_7()
    if status["level"] >= 8:
        with node(directory, "--Documents:ExtendedIds=true"):
            more_reads, bulk_request = use_level_8()
        reads += more_reads
    with node(directory, *SHORT_LOG):
        saved_keys = use_keys("saved")
        for number in range(200):
            call("PUT", f"/v1/filler/{number}", json.dumps({"text": "x" * 1000}))
        wait_until(lambda: send("GET", "/v1/payments/_changes?since=" + saved_keys[-1]["position"]).status == 410)

    # With the default window, the node trims no more entries, and so saves no more keys.
    unfinished_change = None
    if tuple(map(int, status["nodes"][0]["version"].split("."))) >= (1, 0, 2776):
        with node(directory, SHORT_STEPS):
            unfinished_change = interrupt_bulk_change()
    with node(directory):
        order = call("POST", "/v1/orders", '{"item":"hat"}', {"Idempotency-Key": "order-1"})
        documents = {path: send("GET", f"/v1/{path}") for path in DOCUMENTS}
        return {
            "replay": {"key": "order-1", "position": order["version"]},
            "revokedKey": revoked_key,
            "bulkRequest": bulk_request,
            "unfinishedChange": unfinished_change,
            "savedKeys": saved_keys,
            "loggedKeys": use_keys("logged"),
            "documents": {path: {"etag": response.getheader("ETag"), "body": response.text} for path, response in documents.items()},
            "count": sum(collection["count"] for collection in call("GET", "/v1")["collections"]),
            "reads": {path: lasting_part(call("GET", path)) for path in reads},
        }


def main():
    with tempfile.TemporaryDirectory() as folder:
        directory = pathlib.Path(folder, "n1")
        expected = write(directory)
        version = sql(directory, "SELECT version FROM release")
        expected["damagedEntry"] = sql(directory, "SELECT idx + 5 FROM base")
        sql(directory, "UPDATE log SET payload = zeroblob(length(payload)) WHERE idx = ?", expected["damagedEntry"])
        (directory / "expected.json").write_text(json.dumps(expected, indent=1))
        with tarfile.open(pathlib.Path(__file__).with_name(f"{version}.tar.gz"), "w:gz") as archive:
            archive.add(directory, ".")


main()
