#!/usr/bin/env bash
# Lets ssh into the machines of hosts.bash. The user 'deployer' may use sudo without a password, and 'careful' with one.
# shellcheck disable=SC2154 # hosts.bash sets $hosts.
[[ -x /usr/sbin/sshd && -x /usr/bin/sudo ]] || { echo "Install the packages openssh-server and sudo." && exit 1; }
password="it's a \$ecret"
ssh-keygen -q -t ed25519 -N '' -f /tmp/user-key
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/test-host-key
install -m 644 /tmp/user-key.pub /etc/ssh/test-users
echo "* $(</etc/ssh/test-host-key.pub)" >/etc/ssh/ssh_known_hosts
printf 'User deployer\nIdentityFile /tmp/user-key\nStrictHostKeyChecking yes\n' >/etc/ssh/ssh_config
printf 'HostKey /etc/ssh/test-host-key\nAuthorizedKeysFile /etc/ssh/test-users\nStrictModes no\n' >/etc/ssh/sshd_config
printf 'Defaults !fqdn\ndeployer ALL=(ALL) NOPASSWD: ALL\ncareful ALL=(ALL) ALL\n' >>/etc/sudoers
echo "127.0.0.1 $HOSTNAME" >>/etc/hosts
for user in deployer careful; do useradd --home-dir / --password "$(openssl passwd -6 "$password")" $user; done

boot_with_ssh() {
    boot "$1"
    printf '[Service]\nRuntimeDirectory=sshd\nExecStart=/usr/sbin/sshd -D -e\n' >"$hosts/$1/etc/systemd/system/sshd.service"
    on "$1" systemctl daemon-reload
    on "$1" systemctl start sshd
    until_true 30 ssh -n "10.0.0.$1" true
}
