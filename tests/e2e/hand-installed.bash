#!/usr/bin/env bash
# Nodes that were installed by hand, without a cluster's folder. docs/operate/manual-setup.md has their tasks, but not their setup.
# Source it after lib.bash. Functions that end in _commands, _settings or _environment print text, which a script can filter or send to a machine.

# create_credentials: writes "secret" and "keys.json" into this folder, and prints the key.
create_credentials() {
    (umask 077; openssl rand -hex 32 > secret)
    restreplicas key create operator --scopes read,write,monitor,admin --file keys.json
}

# serve_commands: start n1 in a folder with those two files.
serve_commands() {
    cat <<'END'
export Node__Name=n1 Node__PublicUrl=http://10.0.0.1:8081 Node__PeerUrl=http://10.0.0.1:9081 Node__DataDirectory=data
export Cluster__Voters__n1=http://10.0.0.1:9081 Cluster__Voters__n2=http://10.0.0.2:9081 Cluster__Voters__n3=http://10.0.0.3:9081
export Cluster__SecretFile=secret Access__KeysFile=keys.json Lease__Redis__0=10.0.0.9:6379
restreplicas serve
END
}

# service_commands: install the program, the unit and those two files. They need the clone's relative paths.
service_commands() {
    cat <<'END'
install artifacts/linux-x64/restreplicas /usr/local/bin/
install -m 644 compose/restreplicas.service /etc/systemd/system/
groupadd --system --gid 1654 restreplicas
useradd --system --uid 1654 --gid 1654 restreplicas
install -d -g restreplicas -m 750 /etc/restreplicas
install -g restreplicas -m 640 secret keys.json /etc/restreplicas/
END
}

# service_settings: /etc/restreplicas/appsettings.json of all nodes.
service_settings() {
    cat <<'END'
{
  "Cluster": {
    "Voters": { "n1": "http://10.0.0.1:9081", "n2": "http://10.0.0.2:9081", "n3": "http://10.0.0.3:9081" },
    "SecretFile": "/etc/restreplicas/secret"
  },
  "Access": { "KeysFile": "/etc/restreplicas/keys.json" },
  "Lease": { "Redis": ["10.0.0.9:6379"] }
}
END
}

# service_environment: /etc/restreplicas/environment of n1.
service_environment() {
    cat <<'END'
Node__Name=n1
Node__PublicUrl=http://10.0.0.1:8081
Node__PeerUrl=http://10.0.0.1:9081
END
}

# second_service_commands: install the unit as a template, and create the folder for a second cluster's settings.
second_service_commands() {
    cat <<'END'
install -m 644 compose/restreplicas@.service /etc/systemd/system/
install -d -g restreplicas -m 750 /etc/restreplicas/restreplicas-2
END
}

# second_service_settings: appsettings.json in that folder.
second_service_settings() {
    cat <<'END'
{
  "Cluster": {
    "Name": "restreplicas-2",
    "Voters": { "n1": "http://10.0.0.1:9181", "n2": "http://10.0.0.2:9181", "n3": "http://10.0.0.3:9181" },
    "Neighbours": { "restreplicas": "http://10.0.0.1:8081" },
    "SecretFile": "/etc/restreplicas/secret"
  },
  "Access": { "KeysFile": "/etc/restreplicas/keys.json" },
  "Lease": { "Redis": ["10.0.0.9:6379"] }
}
END
}

# second_service_environment: the environment of n1 in that folder.
second_service_environment() {
    cat <<'END'
Node__Name=n1
Node__PublicUrl=http://10.0.0.1:8181
Node__PeerUrl=http://10.0.0.1:9181
END
}

# as_node N: turns the text for the first machine into that for the Nth, as a filter.
as_node() { sed "s/=n1\b/=n$1/; s/Url=\(https\?\):\/\/10\.0\.0\.1:/Url=\1:\/\/10.0.0.$1:/g"; }

# nodes: starts three, with "secret" and "keys.json" of this folder. Their logs are /tmp/n1/log and so on.
nodes() {
    local i
    for i in 1 2 3; do
        mkdir "/tmp/n$i" && cp -p secret keys.json "/tmp/n$i"
        (cd "/tmp/n$i" && eval "$(serve_commands | as_node "$i")" >log 2>&1) &
    done
    until_true 180 curl -sfo /dev/null http://10.0.0.1:8081/health/ready
}
