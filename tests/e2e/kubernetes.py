"""Prints, for docker-compose, the pods of a Kubernetes manifest: the same names, users, variables, volumes and arguments."""

import json
import re
import shlex
import sys

import yaml  # with docker-compose

NAMESPACE = "shop"
documents = list(yaml.safe_load_all(open(sys.argv[1], encoding="utf-8")))
services = {}


def find(kind, **wanted):
    """The documents of that kind with these members in their spec."""
    return [d for d in documents if d["kind"] == kind and all(d["spec"].get(k) == v for k, v in wanted.items())]


def environment(container, pod):
    """Kubernetes replaces $(NAME) by a variable that stands above."""
    fields = {"metadata.name": pod, "metadata.namespace": NAMESPACE}
    maps = {d["metadata"]["name"]: d["data"] for d in documents if d["kind"] == "ConfigMap"}
    values = {}
    for source in (entry["configMapRef"] for entry in container.get("envFrom", [])):
        values |= maps.get(source["name"], {}) if source.get("optional") else maps[source["name"]]
    for entry in container.get("env", []):
        value = entry["value"] if "value" in entry else fields[entry["valueFrom"]["fieldRef"]["fieldPath"]]
        values[entry["name"]] = re.sub(r"\$\(([^)]+)\)", lambda match: values[match[1]], value)
    return values


def add(pod, name, template, claims=()):
    spec, container = template["spec"], template["spec"]["containers"][0]
    security = spec.get("securityContext", {})
    variables = environment(container, pod)
    dots = next((int(o["value"]) for o in spec.get("dnsConfig", {}).get("options", []) if o["name"] == "ndots"), 5)
    for host in re.findall(r"[\w.-]+\.cluster\.local", " ".join(variables.values())):
        assert host.count(".") >= dots, f"{host} is asked for with each search domain first"
    sources = {v["name"]: "./" + v["secret"]["secretName"] for v in spec.get("volumes", [])} | {c: f"{c}-{pod}" for c in claims}
    services[pod] = {
        "image": container["image"],
        "command": container.get("args", []),
        "environment": variables,
        "labels": {"stop": shlex.join(container.get("lifecycle", {}).get("preStop", {}).get("exec", {}).get("command", ["sleep", "0"]))},
        "networks": {"default": {"aliases": [f"{name}.{NAMESPACE}.svc.cluster.local"]}},
        "group_add": [str(security["fsGroup"])] if "fsGroup" in security else [],
        "cap_drop": container.get("securityContext", {}).get("capabilities", {}).get("drop", []),
        "security_opt": ["no-new-privileges"],
        "volumes": [f"{sources[m['name']]}:{m['mountPath']}{':ro' if m.get('readOnly') else ''}" for m in container.get("volumeMounts", [])],
    }


for item in find("StatefulSet"):
    # Without these, a replica would have no name before it is ready.
    (service,) = [s for s in find("Service", clusterIP="None", publishNotReadyAddresses=True) if s["metadata"]["name"] == item["spec"]["serviceName"]]
    claims = [c["metadata"]["name"] for c in item["spec"]["volumeClaimTemplates"]]
    for i in range(item["spec"]["replicas"]):
        pod = f"{item['metadata']['name']}-{i}"
        add(pod, f"{pod}.{service['metadata']['name']}", item["spec"]["template"], claims)

for item in find("Deployment"):
    (service,) = find("Service", selector=item["spec"]["selector"]["matchLabels"])
    add(item["metadata"]["name"], service["metadata"]["name"], item["spec"]["template"])

volumes = {v.split(":")[0]: None for s in services.values() for v in s["volumes"] if v[0] != "."}
json.dump({"services": services, "volumes": volumes}, sys.stdout, indent=2)
