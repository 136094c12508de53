#!/usr/bin/env python3
"""Lets a release of level 4 or higher write a data directory, and packs it beside this script for FormatTests.

    write-directory.py /path/to/RestReplicas.dll

expected.json in the archive has that release's own responses. Add a function for the features of each new level.
"""
import contextlib
import datetime
import hashlib
import http.client
import json
import pathlib
import socket
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import time
import uuid

DOCUMENTS = {
    "books/edda": r'{ "title" : "Edda \u00e9\ud83d\ude00 \"x\"\n",  "pages":300.0, "big":12345678901234567890.10, "far":1E400, "Ⅷ":"ﬁ " }',
    "books/egil": '{"pages":10}',
    "books/wake": "{}",
}
SHORT_LOG = ("--Storage:LogWindowBytes=65536", "--Storage:LogBytes=65536")
API_KEYS = {name: f"rr_{name}_{'a' * 43}" for name in ("admin", "leaked")}


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


PORTS = {name: (free_port(), free_port()) for name in ("n1", "n2")}


def send(method, path, body=None, headers=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", PORTS["n1"][0], timeout=90)) as connection:
        connection.request(method, path, body and body.encode(), {"Content-Type": "application/json", **(headers or {})})
        response = connection.getresponse()
        response.text = response.read().decode()
        return response


def call(method, path, body=None, headers=None):
    response = send(method, path, body, headers)
    assert response.status < 300, f"{method} {path}: {response.text}"
    return json.loads(response.text or "null")


def wait_until(condition):
    deadline = time.monotonic() + 180
    while time.monotonic() < deadline:
        with contextlib.suppress(ConnectionError):
            if condition():
                return
        time.sleep(0.2)
    raise TimeoutError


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


def sql(directory, statement, *values):
    with contextlib.closing(sqlite3.connect(directory / "gen-1/replica.db")) as database, database:
        row = database.execute(statement, values).fetchone()
        return row and row[0]


def create_index(collection, name, definition):
    path = f"/v1/{collection}/_indexes/{name}"
    call("PUT", path, definition)
    wait_until(lambda: call("GET", path)["state"] == "ready")
    return path


def restore_point():
    """Returns a time whose state stays readable. At level 4, restore points are ten seconds apart."""
    time.sleep(11)
    now = datetime.datetime.now(datetime.timezone.utc)
    time.sleep(1)
    return now.strftime("%Y-%m-%dT%H:%M:%SZ")


def use_keys(name):
    """Stores one payment with a client's key, and one with a relay's key."""
    keys = [name, f"relay:{time.time_ns() // 1_000_000}-{uuid.uuid4().hex}"]
    return [{"key": key, "position": call("POST", "/v1/payments", "{}", {"Idempotency-Key": key})["version"]} for key in keys]


def use_level_4():
    """Uses expiry, history, an emptied collection, and indexes of arrays and instants. Returns the reads that show them."""
    indexes = [create_index("trips", "start", '{"path":"start"}'), create_index("trips", "tags", '{"path":"tags[]"}')]
    call("PUT", "/v1/trips/east", '{"start":"2026-06-01T12:00:00+09:00","tags":["sea","rail"]}')
    call("PUT", "/v1/trips/west", '{"start":"2026-06-01T08:00:00Z","tags":["rail"]}')
    call("PUT", "/v1/sessions/open?expires=24h", "{}")
    for path in ("notes/changed", "notes/deleted", "drafts/emptied"):
        call("PUT", f"/v1/{path}", '{"n":1}')
    before = restore_point()
    call("PUT", "/v1/notes/changed", '{"n":2}')
    call("DELETE", "/v1/notes/deleted")
    call("DELETE", "/v1/drafts?all=true")
    return [
        *indexes, "/v1/trips?sort=start", "/v1/trips?start[lt]=2026-06-01T05:00:00Z", "/v1/trips?tags[contains]=sea", "/v1/sessions",
        "/v1/notes", f"/v1/notes?.at={before}", "/v1/notes/changed/_versions", "/v1/drafts", f"/v1/drafts?.at={before}",
    ]


def use_level_5():
    """Uses authors, erasure, and an index of several paths."""
    index = create_index("stays", "room", '{"paths":["room","start"]}')
    call("PUT", "/v1/stays/erased", '{"room":1,"guest":"Eve"}')
    call("PUT", "/v1/stays/erased", '{"room":1,"start":"2026-06-01T08:00:00Z"}')
    call("DELETE", "/v1/stays/erased/_versions")
    call("PUT", "/v1/stays/signed", '{"room":1,"start":"2026-06-01T12:00:00+09"}', {"Replica-Actor": "ann"})
    return [index, "/v1/stays?room=1&sort=start", "/v1/stays/erased/_versions"]


def use_level_6():
    """Uses element and folded paths, a unique index with a filter, an emoji property in a schema, and an id that expires after reuse."""
    indexes = [
        create_index("carts", "sku", '{"path":"lines[].sku"}'),
        create_index("carts", "city", '{"path":"to.city"}'),
        create_index("users", "name", '{"path":"name[folded]"}'),
        create_index("users", "email", '{"path":"email","unique":true,"filter":{"left":null}}'),
    ]
    call("PUT", "/v1/users/_schema", r'{"properties":{"tone":{"pattern":"^\\p{Emoji_Modifier}$"}}}')
    call("PUT", "/v1/carts/one", '{"lines":[{"sku":"tea"},{"sku":"jam"}],"to":{"city":"Oslo"}}')
    call("PUT", "/v1/carts/two", '{"lines":[{"sku":"tea"}],"to":{"city":"Bergen"}}')
    call("PUT", "/v1/users/former", '{"name":"Zoe","email":"a@example.org","left":true}')
    call("PUT", "/v1/users/present", '{"name":"Ása","email":"a@example.org"}')
    call("PUT", "/v1/tokens/reused", '{"n":1}')
    before = restore_point()
    call("DELETE", "/v1/tokens/reused")
    call("PUT", "/v1/tokens/reused?expires=1s", '{"n":2}')
    wait_until(lambda: all(found["name"] != "tokens" for found in call("GET", "/v1")["collections"]))
    return [
        *indexes, "/v1/users/_schema", "/v1/carts?lines[].sku=jam", "/v1/carts?sort=to.city", "/v1/users?sort=name[folded]",
        "/v1/tokens", f"/v1/tokens/reused?.at={before}",
    ]


def use_level_7(directory):
    """Revokes an API key, and returns it. Only a node that requires keys can do that, so this starts its own."""
    settings = ["--Cluster:Secret=only-for-this-script"]
    for name, key in API_KEYS.items():
        settings.append(f"--Access:Keys:{name}:Hash={hashlib.sha256(key.encode()).hexdigest()}")
        settings.append(f"--Access:Keys:{name}:Scopes=read,write,monitor,admin")
    with node(directory, *settings):
        call("POST", "/cluster/revocations", '{"name":"leaked"}', {"X-Api-Key": API_KEYS["admin"]})
    return API_KEYS["leaked"]


def use_level_8(directory):
    """Uses an extended id, an erasure by a filter, and a bulk change. Returns the reads that show them, and the change's name."""
    with node(directory, "--Documents:ExtendedIds=true"):
        call("PUT", "/v1/members/ann@example.org", '{"name":"Ann"}')
        call("PUT", "/v1/visits/erased", '{"guest":"eve"}')
        call("PUT", "/v1/visits/erased", '{"guest":"nobody"}')
        call("POST", "/v1/visits/_erase", '{"where":{"guest":"eve"}}')
        call("PUT", "/v1/prices/tea", '{"shop":1,"cents":90}')
        request = send("PATCH", "/v1/prices?shop=1", '{"cents":0}').getheader("Replica-Request")
    return ["/v1/members", "/v1/members/ann@example.org", "/v1/visits/erased/_versions", "/v1/prices/tea"], request


def write(directory):
    """Returns the content of expected.json."""
    with node(directory, *SHORT_LOG):
        status = call("GET", "/cluster")
        with node(directory.with_name("n2")):
            wait_until(lambda: send("PUT", "/cluster/voters/n2").status == 200)
            wait_until(lambda: send("DELETE", "/cluster/voters/n2").status == 200)
        for path, body in DOCUMENTS.items():
            call("PUT", f"/v1/{path}", body)
        create_index("books", "pages", '{"path":"pages"}')
        features = {4: use_level_4, 5: use_level_5, 6: use_level_6}
        reads = [path for level, use in features.items() if level <= status["level"] for path in use()]

    revoked_key = use_level_7(directory) if status["level"] >= 7 else None
    more_reads, bulk_request = use_level_8(directory) if status["level"] >= 8 else ([], None)
    reads += more_reads
    with node(directory, *SHORT_LOG):
        saved_keys = use_keys("saved")
        for number in range(200):
            call("PUT", f"/v1/filler/{number}", json.dumps({"text": "x" * 1000}))
        wait_until(lambda: send("GET", "/v1/payments/_changes?since=" + saved_keys[-1]["position"]).status == 410)

    # With the default window, the node trims no more entries, and so saves no more keys.
    with node(directory):
        order = call("POST", "/v1/orders", '{"item":"hat"}', {"Idempotency-Key": "order-1"})
        documents = {path: send("GET", f"/v1/{path}") for path in DOCUMENTS}
        return {
            "replay": {"key": "order-1", "position": order["version"]},
            "revokedKey": revoked_key,
            "bulkRequest": bulk_request,
            "savedKeys": saved_keys,
            "loggedKeys": use_keys("logged"),
            "documents": {path: {"etag": response.getheader("ETag"), "body": response.text} for path, response in documents.items()},
            "count": sum(collection["count"] for collection in call("GET", "/v1")["collections"]),
            "reads": {path: lasting_part(call("GET", path)) for path in reads},
        }


def lasting_part(response):
    """Leaves out the position of a list, which rises with each start of the node."""
    return {field: value for field, value in response.items() if field != "position"}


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
