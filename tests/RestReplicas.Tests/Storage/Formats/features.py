"""Has a node of a release store what each level can store. For write-directory.py and write-cluster.py."""
import contextlib
import datetime
import hashlib
import http.client
import json
import socket
import sqlite3
import time
import uuid

DOCUMENTS = {
    "books/edda": r'{ "title" : "Edda \u00e9\ud83d\ude00 \"x\"\n",  "pages":300.0, "big":12345678901234567890.10, "far":1E400, "Ⅷ":"ﬁ " }',
    "books/egil": '{"pages":10}',
    "books/wake": "{}",
}
API_KEYS = {name: f"rr_{name}_{'a' * 43}" for name in ("admin", "leaked")}
SHORT_STEPS = "--Documents:MaxScan=100"


class Target:
    """The node that gets the requests."""

    port: int
    api_key: str | None = None
    clock_offset = datetime.timedelta()


def node_time() -> datetime.datetime:
    return datetime.datetime.now(datetime.timezone.utc) + Target.clock_offset


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def send(method, path, body=None, headers=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", Target.port, timeout=90)) as connection:
        key = {"X-Api-Key": Target.api_key} if Target.api_key else {}
        connection.request(method, path, body and body.encode(), {"Content-Type": "application/json", **key, **(headers or {})})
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
    now = node_time()
    time.sleep(1)
    return now.strftime("%Y-%m-%dT%H:%M:%SZ")


def use_keys(name):
    """Stores one payment with a client's key, and one with a relay's key."""
    keys = [name, f"relay:{int(node_time().timestamp() * 1000)}-{uuid.uuid4().hex}"]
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


def key_settings() -> list[str]:
    settings = ["--Cluster:Secret=only-for-this-script"]
    for name, key in API_KEYS.items():
        settings.append(f"--Access:Keys:{name}:Hash={hashlib.sha256(key.encode()).hexdigest()}")
        settings.append(f"--Access:Keys:{name}:Scopes=read,write,monitor,admin")
    return settings


def use_level_7() -> str:
    """Revokes an API key, and returns it. The node needs key_settings."""
    call("POST", "/cluster/revocations", '{"name":"leaked"}', {"X-Api-Key": API_KEYS["admin"]})
    return API_KEYS["leaked"]


def use_level_8() -> tuple[list[str], str]:
    """Uses an extended id, an erasure by a filter, and a bulk change. Returns the reads that show them, and the change's name."""
    call("PUT", "/v1/members/ann@example.org", '{"name":"Ann"}')
    call("PUT", "/v1/visits/erased", '{"guest":"eve"}')
    call("PUT", "/v1/visits/erased", '{"guest":"nobody"}')
    call("POST", "/v1/visits/_erase", '{"where":{"guest":"eve"}}', {"Prefer": "partial"})  # a node may be down
    call("PUT", "/v1/prices/tea", '{"shop":1,"cents":90}')
    request = send("PATCH", "/v1/prices?shop=1", '{"cents":0}').getheader("Replica-Request")
    return ["/v1/members", "/v1/members/ann@example.org", "/v1/visits/erased/_versions", "/v1/prices/tea"], request


def interrupt_bulk_change() -> dict:
    """Lets a bulk change with a key run out of time between two steps. The node needs SHORT_STEPS. Returns how to continue it."""
    puts = [{"op": "put", "collection": "counters", "id": f"c{number:03}", "document": {"n": 0}} for number in range(1000)]
    call("POST", "/v1/_batch", json.dumps({"operations": puts}))
    key, body = "count-1", '{"all":true,"update":{"$inc":{"n":1}}}'
    for milliseconds in range(5, 1000, 5):
        response = json.loads(send("POST", f"/v1/counters/_patch?timeout={milliseconds}", body, {"Idempotency-Key": key}).text)
        if response.get("patched"):
            assert response["next"], "the change was not interrupted"
            return {"key": key, "body": body, "patched": response["patched"], "next": response["next"]}
    raise TimeoutError


def lasting_part(response):
    """Leaves out the position of a list, which rises with each start of the node."""
    return {field: value for field, value in response.items() if field != "position"}
